/**
 * The settings with which Claude Code and Codex send their own OpenTelemetry.
 *
 * @module
 */

import type { Place } from "./programs.ts";

export interface TelemetryOptions {
  /** Prompts, answers and the arguments of tools are sent. */
  readonly hasText: boolean;
  readonly hasTraces: boolean;
}

export const person = "developer@example.com";

export function claudeTelemetry(url: string, { hasText, hasTraces }: TelemetryOptions): Pick<Place, "env"> {
  return {
    env: {
      CLAUDE_CODE_ENABLE_TELEMETRY: "1",
      OTEL_LOGS_EXPORTER: "otlp",
      OTEL_EXPORTER_OTLP_PROTOCOL: "http/protobuf",
      OTEL_EXPORTER_OTLP_ENDPOINT: url,
      OTEL_RESOURCE_ATTRIBUTES: `enduser.id=${person}`,
      ...(hasText && { OTEL_LOG_USER_PROMPTS: "1", OTEL_LOG_TOOL_DETAILS: "1" }),
      ...(hasTraces && { CLAUDE_CODE_ENHANCED_TELEMETRY_BETA: "1", OTEL_TRACES_EXPORTER: "otlp" }),
      ...(hasText && hasTraces && { OTEL_LOG_TOOL_CONTENT: "1" }),
    },
  };
}

export function codexTelemetry(
  url: string,
  { hasText, hasTraces }: TelemetryOptions,
): Pick<Place, "env" | "otel"> {
  const exporter = (signal: string): string =>
    `{ otlp-http = { endpoint = "${url}/v1/${signal}", protocol = "binary" } }`;
  const traces = hasTraces ? exporter("traces") : '"none"';
  return {
    env: { OTEL_RESOURCE_ATTRIBUTES: `enduser.id=${person}` },
    otel: `{ exporter = ${exporter("logs")}, trace_exporter = ${traces}, metrics_exporter = "none", log_user_prompt = ${hasText}, log_agent_responses = ${hasText} }`,
  };
}
