// The AI SDK with its own telemetry and resumable streams: one chat in which each answer ends in another way.

import { openai } from "@ai-sdk/openai";
import { OpenTelemetry } from "@ai-sdk/otel";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import { registerTelemetry, streamText } from "ai";
import { createResumableStreamContext } from "../../../src/adapters/ai-sdk/index.ts";
import scenario from "../refunds/scenario.json" with { type: "json" };
import turns from "./turns.json" with { type: "json" };

const provider = new NodeTracerProvider({
  resource: resourceFromAttributes({ "service.name": "shop" }),
  spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
});
provider.register();
registerTelemetry(new OpenTelemetry({ runtimeContext: true, usage: true }));

const writes = [];
const streams = createResumableStreamContext({
  url: process.env.CONVERGE_LEDGER_URL,
  waitUntil: (write) => writes.push(write),
});
const history = [];
for (const { question, ending, text } of turns) {
  history.push({ role: "user", content: question });
  const generation = new AbortController();
  if (ending === "stopped") setTimeout(() => generation.abort(), 4000);
  const result = streamText({
    model: openai.chat(scenario.model),
    instructions: "You help with kitchen appliances.",
    messages: [...history],
    abortSignal: generation.signal,
    runtimeContext: { sessionId: scenario.chat },
    telemetry: { includeRuntimeContext: { sessionId: true } },
  });
  const consumeSseStream = streams.record(scenario.chat, generation);
  await result.toUIMessageStreamResponse({ consumeSseStream }).text();
  await Promise.all(writes);
  if (text !== undefined) history.push({ role: "assistant", content: text });
}
await provider.shutdown();
