/**
 * The log records and spans of Claude Code. Both have the same names for the same facts.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../../core/json-values.ts";
import { claudeNamePrefix } from "../../../../core/telemetry-program.ts";
import { decoded } from "../attributes.ts";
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

const mainSource = /^(?:sdk$|main$|repl_main_thread)/;
const subagentSource = /^(?:agent[:.]|subagent$)/;

export function claudeEventOf(stored: TelemetryRecord): EventDetails {
  const { record, attributes } = stored;
  const layer = firstText(record["name"], record["body"])?.slice(claudeNamePrefix.length);
  const durationMs = numberOf(attributes["duration_ms"]);
  const requestId = firstText(attributes["request_id"]);
  switch (layer) {
    case "user_prompt":
    case "interaction":
      return {
        kind: "prompt",
        key: firstText(record["spanId"]),
        layer,
        text: unlessRedacted(attributes["prompt"] ?? attributes["user_prompt"]),
        isCommand: "command_name" in attributes,
      };
    case "api_request":
    case "api_error":
    case "llm_request": {
      const hasFailed = layer === "api_error" || isFalse(attributes["success"]);
      return { ...callOf(attributes, hasFailed), ...speakerOf(attributes), layer, requestId, durationMs };
    }
    case "api_refusal": {
      const conventional = {
        "gen_ai.request.model": attributes["model"],
        "gen_ai.response.stop_reason": "refusal",
      };
      // Only the id joins it with the record of its call.
      return requestId === undefined
        ? otherEvent
        : { kind: "call", key: requestId, conventional, ...speakerOf(attributes), layer, requestId };
    }
    case "assistant_response":
      return {
        kind: "answer",
        requestId,
        text: unlessRedacted(attributes["response"]),
        ...speakerOf(attributes),
      };
    case "tool_decision":
    case "tool.blocked_on_user":
      return attributes["decision"] === "reject" ? { ...toolOf(stored), layer, requestId } : otherEvent;
    case "tool.execution":
      return isFalse(attributes["success"]) ? { ...toolOf(stored), layer } : otherEvent;
    case "tool_result":
    case "tool":
      return { ...toolOf(stored), layer, requestId, durationMs };
    case "compaction":
      return isFalse(attributes["success"]) ? otherEvent : { kind: "compaction" };
    default:
      return otherEvent;
  }
}

function callOf(attributes: JsonObject, hasFailed: boolean): EventDetails {
  const model = attributes["model"];
  if (hasFailed) {
    const error = firstText(attributes["error"]) ?? "";
    return { kind: "call", key: failureKey, error, conventional: { "gen_ai.request.model": model } };
  }
  const count = (name: string): number => numberOf(attributes[`${name}_tokens`]) ?? 0;
  const [cached, written, output] = [count("cache_read"), count("cache_creation"), count("output")];
  const input = count("input") + cached + written;
  return {
    kind: "call",
    // Gateways and older versions give no id.
    key: firstText(attributes["request_id"]) ?? `${input} ${output}`,
    conventional: {
      "gen_ai.request.model": model,
      "gen_ai.provider.name": cloudOf(attributes["anthropic.provider"]),
      "gen_ai.usage.input_tokens": input,
      "gen_ai.usage.output_tokens": output,
      "gen_ai.usage.cache_read.input_tokens": cached,
      "gen_ai.usage.cache_creation.input_tokens": written,
      "gen_ai.usage.details.ephemeral_1h_input_tokens": count("cache_creation_1h"),
      "gen_ai.response.stop_reason": attributes["stop_reason"],
      "anthropic.usage.speed": attributes["speed"],
      "gen_ai.usage.cost": numberOf(attributes["cost_usd"]),
    },
  };
}

function cloudOf(provider: unknown): string {
  return provider === "bedrock" || provider === "vertex" ? provider : "anthropic";
}

/** Any other source is a call beside the chat, such as `compact` or that for a title. */
function speakerOf(attributes: JsonObject): Pick<EventDetails, "agent" | "speaker" | "isSideCall"> {
  const source = firstText(attributes["query_source"], attributes["query_source_safe"]);
  if (source === undefined) return "agent_id" in attributes ? { agent: "subagent" } : {};
  if (mainSource.test(source)) return {};
  if (!subagentSource.test(source)) return { agent: source, isSideCall: true };
  const kind = source.replace(/^agent[:.](?:\w+[:.])?/, "");
  return {
    agent: firstText(attributes["agent.name"]) ?? kind,
    speaker: firstText(attributes["agent_id"]) ?? kind,
  };
}

function toolOf(stored: TelemetryRecord): EventDetails {
  const { tool_name: name, tool_use_id: id, tool_input, tool_parameters, ...rest } = stored.attributes;
  const isRejected = (rest["decision"] ?? rest["decision_type"]) === "reject";
  const hasFailed = isFalse(rest["success"]) && !isRejected;
  const { output, content, diff } =
    eventsOf(stored).find((event) => event.name === "tool.output")?.attributes ?? {};
  const tool = name === "mcp_tool" ? (mcpToolOf(tool_parameters) ?? name) : name;
  return {
    kind: "tool",
    key: `tool ${firstText(id, tool)}`,
    conventional: toolAttributes(tool, id),
    input: tool_input ?? tool_parameters ?? rest["full_command"] ?? rest["file_path"],
    output: output ?? content ?? diff,
    isRejected,
    error: hasFailed ? (firstText(rest["error"]) ?? "") : undefined,
  };
}

/** Log records give all tools of MCP servers one name. Returns the name that the model, the spans and the transcript use. */
function mcpToolOf(parameters: unknown): string | undefined {
  const { mcp_server_name: server, mcp_tool_name: tool } = asObject(decoded(parameters));
  return typeof server === "string" && typeof tool === "string" ? `mcp__${server}__${tool}` : undefined;
}
