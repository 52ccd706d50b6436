// The AI SDK with its own telemetry: a guardrail, a subagent that embeds its query, and a history without old tool calls.

import { openai } from "@ai-sdk/openai";
import { OpenTelemetry } from "@ai-sdk/otel";
import { trace } from "@opentelemetry/api";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import { embed, generateText, pruneMessages, registerTelemetry, stepCountIs, tool } from "ai";
import { z } from "zod";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder, searchPolicy } from "./shop.mjs";

const provider = new NodeTracerProvider({
  resource: resourceFromAttributes({ "service.name": "shop" }),
  spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
});
provider.register();
registerTelemetry(new OpenTelemetry({ runtimeContext: true, usage: true }));

function generate(functionId, options) {
  return generateText({
    model: openai(scenario.model),
    instructions: scenario.prompts[functionId],
    stopWhen: stepCountIs(5),
    runtimeContext: { sessionId: scenario.chat, userId: scenario.user },
    telemetry: { functionId, includeRuntimeContext: { sessionId: true, userId: true } },
    ...options,
  });
}

const search = tool({
  ...searchPolicy,
  async execute({ query }) {
    await embed({ model: openai.embedding("text-embedding-3-small"), value: query });
    return await searchPolicy.execute();
  },
});
const askExpert = tool({
  inputSchema: z.object({ task: z.string() }),
  execute: async ({ task }) =>
    (await generate("expert", { prompt: task, tools: { search_policy: search } })).text,
});
const tools = { find_order: tool(findOrder), refund_order: tool(refundOrder), ask_expert: askExpert };
const history = [];

async function turn(question) {
  await generate("judge", { prompt: question });
  history.push({ role: "user", content: question });
  const messages = pruneMessages({ messages: history, toolCalls: "before-last-4-messages" });
  const { text, responseMessages } = await generate("support", { messages, tools });
  history.push(...responseMessages);
  return text;
}

await converse((question) =>
  trace.getTracer("shop").startActiveSpan("POST /chat", (span) => turn(question).finally(() => span.end())),
);
await provider.shutdown();
