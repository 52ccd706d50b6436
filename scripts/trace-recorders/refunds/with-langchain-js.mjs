// LangChain.js: `createAgent` with a summariser and a guardrail as middleware. The option names the tracer.

import { awaitAllCallbacks } from "@langchain/core/callbacks/promises";
import { Document } from "@langchain/core/documents";
import { BaseRetriever } from "@langchain/core/retrievers";
import { MemorySaver } from "@langchain/langgraph";
import { ChatOpenAI } from "@langchain/openai";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import { createAgent, createMiddleware, summarizationMiddleware, tool, toolRetryMiddleware } from "langchain";
import { z } from "zod";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder, searchPolicy } from "./shop.mjs";

const config = { configurable: { thread_id: scenario.chat }, metadata: { user_id: scenario.user } };

function providerWith(processor) {
  const provider = new NodeTracerProvider({
    resource: resourceFromAttributes({ "service.name": "shop" }),
    spanProcessors: [processor],
  });
  provider.register();
  return provider;
}

const tracers = {
  async langfuse() {
    const { CallbackHandler } = await import("@langfuse/langchain");
    const { LangfuseSpanProcessor } = await import("@langfuse/otel");
    config.callbacks = [new CallbackHandler({ sessionId: scenario.chat, userId: scenario.user })];
    return providerWith(new LangfuseSpanProcessor());
  },
  async openinference() {
    const { LangChainInstrumentation } = await import("@arizeai/openinference-instrumentation-langchain");
    const provider = providerWith(new BatchSpanProcessor(new OTLPTraceExporter()));
    new LangChainInstrumentation().manuallyInstrument(await import("@langchain/core/callbacks/manager"));
    return provider;
  },
};
const provider = await tracers[process.argv[2]]();

class PolicyRetriever extends BaseRetriever {
  lc_namespace = ["shop"];

  _getRelevantDocuments() {
    const metadata = { source: "policy.md" };
    return Promise.resolve(scenario.policies.map((pageContent) => new Document({ pageContent, metadata })));
  }
}

function toolOf(name, { description, inputSchema, execute }) {
  return tool(execute, { name, description, schema: inputSchema });
}

async function answerOf(agent, content, options) {
  const { messages } = await agent.invoke({ messages: [{ role: "user", content }] }, options);
  return messages.at(-1).text;
}

const model = new ChatOpenAI({ model: scenario.model });
const search = toolOf("search_policy", {
  ...searchPolicy,
  async execute({ query }) {
    const documents = await new PolicyRetriever().invoke(query);
    return documents.map(({ pageContent }) => pageContent).join("\n");
  },
});
const expert = createAgent({ model, tools: [search], systemPrompt: scenario.prompts.expert, name: "expert" });
const askExpert = toolOf("ask_expert", {
  description: "Asks the expert on the policy.",
  inputSchema: z.object({ task: z.string() }),
  execute: ({ task }) => answerOf(expert, task),
});
const guardrail = createMiddleware({
  name: "guardrail",
  async beforeAgent({ messages }) {
    await model.invoke([
      ["system", scenario.prompts.judge],
      ["user", messages.at(-1).text],
    ]);
  },
});
const support = createAgent({
  model,
  tools: [toolOf("find_order", findOrder), toolOf("refund_order", refundOrder), askExpert],
  systemPrompt: scenario.prompts.support,
  middleware: [
    guardrail,
    summarizationMiddleware({ model, trigger: { messages: 9 }, keep: { messages: 3 } }),
    toolRetryMiddleware({ maxRetries: 0 }),
  ],
  checkpointer: new MemorySaver(),
});

await converse((question) => answerOf(support, question, config));
await awaitAllCallbacks();
await provider.shutdown();
