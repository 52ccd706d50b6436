// TanStack AI with its OpenTelemetry middleware: a guardrail, a subagent, and a history of questions and answers.
// With the option `bare`, a turn is one `chat` with plain tools, and has no span around it.

import { trace } from "@opentelemetry/api";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import { chat, EventType, toolDefinition } from "@tanstack/ai";
import { otelMiddleware } from "@tanstack/ai/middlewares/otel";
import { openaiText } from "@tanstack/ai-openai";
import { z } from "zod";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder, searchPolicy } from "./shop.mjs";

const provider = new NodeTracerProvider({
  resource: resourceFromAttributes({ "service.name": "shop" }),
  spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
});
provider.register();
const tracer = trace.getTracer("shop");
const isBare = process.argv.includes("bare");

// The middleware does not record the thread by itself.
const telemetry = otelMiddleware({
  tracer,
  captureContent: true,
  attributeEnricher: ({ ctx }) => ({ "gen_ai.conversation.id": ctx.threadId, "user.id": scenario.user }),
});

/** The text of the last message. */
async function run(agent, messages, tools = []) {
  const stream = chat({
    adapter: openaiText(scenario.model),
    threadId: scenario.chat,
    systemPrompts: [scenario.prompts[agent]],
    messages,
    tools,
    middleware: [telemetry],
  });
  let text = "";
  let failure;
  for await (const chunk of stream) {
    if (chunk.type === EventType.TEXT_MESSAGE_START) text = "";
    if (chunk.type === EventType.TEXT_MESSAGE_CONTENT) text += chunk.delta;
    if (chunk.type === EventType.RUN_ERROR) failure = new Error(chunk.message);
  }
  if (failure !== undefined) throw failure;
  return text;
}

function tool(name, { execute, ...definition }) {
  return toolDefinition({ name, ...definition }).server(execute);
}

const askExpert = {
  description: "Asks the expert on the policy.",
  inputSchema: z.object({ task: z.string() }),
  execute: ({ task }) =>
    run("expert", [{ role: "user", content: task }], [tool("search_policy", searchPolicy)]),
};
const tools = [
  tool("find_order", findOrder),
  tool("refund_order", refundOrder),
  tool("ask_expert", askExpert),
];
const history = [];

async function turn(question) {
  const message = { role: "user", content: question };
  if (!isBare) await run("judge", [message]);
  history.push(message);
  const answer = await run("support", [...history], isBare ? tools.slice(0, 2) : tools);
  history.push({ role: "assistant", content: answer });
  return answer;
}

await converse((question) =>
  isBare
    ? turn(question)
    : tracer.startActiveSpan("POST /chat", (span) => turn(question).finally(() => span.end())),
);
await provider.shutdown();
