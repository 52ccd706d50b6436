import { commandLine } from "../../src/core/command-line.ts";
import { serverUrl } from "../shell/server.ts";

/** Returns the lines of a shell that make a program send its traces to this ledger. */
export function otelVariables(needsToken: boolean): string {
  const lines = Object.entries({
    OTEL_SERVICE_NAME: "my-agent",
    OTEL_EXPORTER_OTLP_ENDPOINT: serverUrl,
    OTEL_EXPORTER_OTLP_PROTOCOL: "http/protobuf",
    OTEL_METRICS_EXPORTER: "none",
    OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT: "true",
    OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT: "10000",
  }).map(([name, value]) => commandLine(["export", `${name}=${value}`]));
  if (needsToken)
    lines.push('export OTEL_EXPORTER_OTLP_HEADERS="Authorization=Bearer%20$CONVERGE_LEDGER_TOKEN"');
  return lines.join("\n");
}
