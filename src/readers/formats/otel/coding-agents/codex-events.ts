/**
 * The log records and spans of Codex. A span has copies of the log records that were written within it, without their texts.
 *
 * @module
 */

import { firstText, type JsonObject } from "../../../../core/json-values.ts";
import { statusOfOutput } from "../../codex/messages.ts";
import { eventsOf } from "../span-events.ts";
import type { TelemetryRecord } from "../telemetry-record.ts";
import {
  type EventDetails,
  failureKey,
  isFalse,
  numberOf,
  otherEvent,
  toolAttributes,
  unlessRedacted,
} from "./event.ts";

const refusal = /^(?:denied|abort|timed_?out)/i;
/** Codex also logs its requests for the list of models, and others. */
const modelEndpoint = /responses|completions/;

export function codexEventOf(stored: TelemetryRecord): EventDetails {
  const { record, attributes } = stored;
  const spanId = firstText(record["spanId"]);
  if ("event.name" in attributes) return loggedEventOf(attributes, spanId);
  if ("gen_ai.usage.input_tokens" in attributes) {
    const reasoning = {
      "gen_ai.usage.reasoning.output_tokens": attributes["codex.usage.reasoning_output_tokens"],
    };
    return { ...callOf({ ...attributes, ...reasoning }), layer: "span" };
  }
  for (const event of eventsOf(stored)) {
    const copy = loggedEventOf(event.attributes, spanId);
    if (["prompt", "tool", "call"].includes(copy.kind)) return { ...copy, layer: "span" };
  }
  return { ...otherEvent, conventional: { "gen_ai.request.model": attributes["model"] } };
}

function loggedEventOf(attributes: JsonObject, spanId: string | undefined): EventDetails {
  const layer = firstText(attributes["event.name"]);
  switch (layer) {
    case "codex.conversation_starts":
      return { kind: "start", provider: firstText(attributes["provider_name"]) };
    case "codex.user_prompt":
      return { kind: "prompt", key: spanId, layer, text: unlessRedacted(attributes["prompt"]) };
    case "codex.api_request":
    case "codex.websocket_request":
      if (!modelEndpoint.test(firstText(attributes["endpoint"]) ?? "responses")) return otherEvent;
      return (
        failureOf(attributes, layer) ?? { kind: "request", durationMs: numberOf(attributes["duration_ms"]) }
      );
    case "codex.sse_event":
    case "codex.websocket_event":
      if ("input_token_count" in attributes) return { ...callOf(usageOf(attributes)), layer };
      return failureOf(attributes, `${layer} ${firstText(attributes["event.kind"])}`) ?? otherEvent;
    case "codex.agent_response":
      return { kind: "answer", text: unlessRedacted(attributes["response"]) };
    case "codex.tool_decision":
      return refusal.test(firstText(attributes["decision"]) ?? "")
        ? { ...toolOf(attributes), layer, isRejected: true }
        : otherEvent;
    case "codex.tool_result":
      return { ...toolOf(attributes), layer };
    default:
      return otherEvent;
  }
}

/** Neither record of a call has an id. */
function callOf(conventional: JsonObject): EventDetails {
  const counts = ["input", "output"].map((side) => numberOf(conventional[`gen_ai.usage.${side}_tokens`]));
  return { kind: "call", key: counts.join(" "), conventional };
}

function usageOf(attributes: JsonObject): JsonObject {
  const count = (name: string): number | undefined => numberOf(attributes[`${name}_token_count`]);
  return {
    "gen_ai.request.model": attributes["model"],
    "openai.request.service_tier": attributes["service_tier"],
    "gen_ai.usage.input_tokens": count("input"),
    "gen_ai.usage.output_tokens": count("output"),
    "gen_ai.usage.cache_read.input_tokens": count("cached"),
    "gen_ai.usage.cache_creation.input_tokens": count("cache_write"),
    "gen_ai.usage.reasoning.output_tokens": count("reasoning"),
  };
}

function failureOf(attributes: JsonObject, layer: string): EventDetails | undefined {
  const status = numberOf(attributes["http.response.status_code"]) ?? 0;
  const error = firstText(attributes["error.message"]);
  if (error === undefined && status < 400) return undefined;
  return {
    kind: "call",
    key: failureKey,
    layer,
    error: error ?? "",
    durationMs: numberOf(attributes["duration_ms"]),
    conventional: { "gen_ai.request.model": attributes["model"] },
  };
}

/** A command that exits with an error is logged as a success, so the output decides too. */
function toolOf(attributes: JsonObject): EventDetails {
  const { tool_name: name, call_id: id, output, success } = attributes;
  const status = statusOfOutput(output);
  const hasFailed = status === "error" || (status === "ok" && isFalse(success));
  return {
    kind: "tool",
    key: `tool ${firstText(id, name)}`,
    conventional: toolAttributes(name, id),
    durationMs: numberOf(attributes["duration_ms"]),
    input: attributes["arguments"],
    output,
    isRejected: status === "rejected",
    error: hasFailed ? "" : undefined,
  };
}
