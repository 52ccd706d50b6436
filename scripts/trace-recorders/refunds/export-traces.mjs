// OpenTelemetry's SDK, set up as its quick start has it.

import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import scenario from "./scenario.json" with { type: "json" };

export const ids = { "session.id": scenario.chat, "user.id": scenario.user };

export function exportTraces() {
  const provider = new NodeTracerProvider({
    resource: resourceFromAttributes({ "service.name": "shop" }),
    spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
  });
  provider.register();
  return provider;
}

/** Runs each turn in a span that names the chat and the user. */
export function traced(provider, turn) {
  return (question) =>
    provider
      .getTracer("shop")
      .startActiveSpan("turn", { attributes: ids }, (span) => turn(question).finally(() => span.end()));
}
