// The chat of the scenario `orders` with the AI SDK.

import { createOpenAI } from "@ai-sdk/openai";
import { LegacyOpenTelemetry, OpenTelemetry } from "@ai-sdk/otel";
import { context, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { embed, generateText, registerTelemetry, stepCountIs, tool } from "ai";
import { z } from "zod";

const provider = new TracerProvider({
  resource: resourceFromAttributes({ "service.name": "shop" }),
  spanProcessors: [new BatchSpanProcessor({ exporter: new OTLPTraceExporter() })],
});
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
trace.setGlobalTracerProvider(provider);
if (process.argv.includes("current")) registerTelemetry(new OpenTelemetry({ runtimeContext: true }));
if (process.argv.includes("legacy")) registerTelemetry(new LegacyOpenTelemetry());

const openai = createOpenAI();
const named = {
  runtimeContext: { sessionId: "chat-7", userId: "user-42" },
  telemetry: { includeRuntimeContext: { sessionId: true, userId: true } },
};
const inputSchema = z.object({ order: z.number() });
const tools = {
  find_order: tool({
    inputSchema,
    async execute() {
      await embed({ model: openai.embedding("embed-1"), value: "order 7", ...named });
      return "lost on Monday";
    },
  }),
  refund_order: tool({ inputSchema, execute: () => Promise.reject(new Error("the gateway timed out")) }),
};
const messages = [];
for (const content of ["Where is order 7?", "Yes.", "Yes."]) {
  messages.push({ role: "user", content });
  const result = await generateText({
    model: openai.chat("small-1"),
    instructions: "You help with orders.",
    messages,
    tools,
    stopWhen: stepCountIs(5),
    ...named,
  });
  messages.push(...result.responseMessages);
}
await provider.shutdown();
