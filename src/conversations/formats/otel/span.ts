/**
 * The facts of a span, whichever instrumentation wrote it.
 *
 * @module
 */

import { metadataPrefixes, propertyPrefixes } from "../../../core/span-conversation.ts";
import { langfuseSum } from "./langfuse-usage.ts";
import { asObject, firstText, type JsonObject, objectAt } from "../../../core/json-values.ts";
import { fieldsOfSpan, usageOf } from "./span-fields.ts";
import { attributeText, nanosecondsOf, type TelemetryRecord } from "./telemetry-record.ts";
import type { Tokens } from "../../message.ts";
import { tokensOf } from "../message-of.ts";
import { runValue } from "./run-contents.ts";
import { decoded } from "./span-messages.ts";

/** Without contents, so a scan can keep those of a whole trace. */
export interface SpanFacts {
  readonly traceId: string;
  readonly id: string;
  readonly parentId: string;
  /** Tells instrumentations apart: the name of the scope, and the conventions that the span follows. */
  readonly scope: string;
  /** As in `span.kind`. */
  readonly kind: string;
  readonly startNs: bigint;
  readonly endNs: bigint;
  readonly isError: boolean;
  readonly tool: string | undefined;
  readonly model: string | undefined;
  readonly tokens: Tokens | undefined;
  /** The usage that the span of an agent or chain reports. It includes that of the calls below it, if they are traced. */
  readonly ownUsage: Tokens | undefined;
  readonly cost: number | undefined;
  /** The agent that the span itself names. */
  readonly agentName: string | undefined;
  /** The response id of a model call, or the id of a tool call. */
  readonly callId: string | undefined;
}

const cachedTokenNames = [
  "gen_ai.usage.cache_read.input_tokens",
  "gen_ai.usage.cache_read_input_tokens",
  "gen_ai.usage.details.cache_read_tokens",
  "llm.token_count.prompt_details.cache_read",
  "ai.usage.inputTokenDetails.cacheReadTokens",
  "ai.usage.cachedInputTokens",
];
const usageNames = ["langsmith.metadata.usage_metadata", "langfuse.observation.usage_details"];
const conventionNames = ["openinference.span.kind", "ai.operationId", "gen_ai.operation.name"];
const costNames = ["gen_ai.usage.cost", "llm.cost.total", "operation.cost", "litellm.cost.total"];
const responseIdNames = ["gen_ai.response.id", "ai.response.id"];
const toolCallIdNames = [
  "gen_ai.tool.call.id",
  "ai.toolCall.id",
  "tool.id",
  "traceloop.association.properties.lc_tool_call_id",
  "langfuse.observation.metadata.tool_call_id",
];
const userNames = [
  "user.id",
  "enduser.id",
  ...propertyPrefixes.flatMap((prefix) => [`${prefix}user_id`, `${prefix}userId`]),
  "langfuse.user.id",
  ...metadataPrefixes.map((prefix) => `${prefix}user_id`),
  "enduser.pseudo.id",
];

/** `timeNs` stands in for times that the span lacks. */
export function factsOf(span: TelemetryRecord, timeNs: bigint): SpanFacts {
  const { record, attributes } = span;
  const fields = new Map(fieldsOfSpan(span));
  // ADK adds a span for the joined results of parallel calls.
  const isMerged = fields.get("span.tool") === "(merged tools)";
  const kind = isMerged ? "other" : (fields.get("span.kind") ?? "");
  const [input, output] = [fields.get("span.input_tokens"), fields.get("span.output_tokens")];
  const cached =
    amountOf(attributes, cachedTokenNames) ??
    tokensOf(decoded(attributeText(attributes, usageNames)))?.cached ??
    langfuseSum(attributes, "usage", "cached");
  const endNs = nanosecondsOf(record["endTimeUnixNano"]);
  const startNs = nanosecondsOf(record["startTimeUnixNano"]) ?? endNs ?? timeNs;
  return {
    traceId: firstText(record["traceId"]) ?? "",
    id: firstText(record["spanId"]) ?? "",
    parentId: firstText(record["parentSpanId"]) ?? "",
    scope: `${firstText(objectAt(record, "scope")["name"])} ${conventionNames.find((name) => name in attributes)}`,
    kind,
    startNs,
    endNs: endNs ?? startNs,
    isError: fields.get("span.status") === "error",
    tool: fields.get("span.tool"),
    model: fields.get("span.model"),
    tokens:
      (input ?? output) === undefined
        ? undefined
        : { input: Number(input ?? 0), output: Number(output ?? 0), cached },
    ownUsage: kind === "agent" || kind === "chain" ? usageOf(attributes) : undefined,
    agentName: attributeText(attributes, ["gen_ai.agent.name", "agent.name"]),
    cost: amountOf(attributes, costNames) ?? langfuseCost(attributes),
    callId: callIdOf(kind, attributes),
  };
}

export function userOf({ attributes, resourceAttributes }: TelemetryRecord): string | undefined {
  return attributeText(attributes, userNames) ?? attributeText(resourceAttributes, userNames);
}

/** OpenInference and LangSmith have these ids only within the output. */
function callIdOf(kind: string, attributes: JsonObject): string | undefined {
  if (kind !== "tool" && kind !== "llm") return undefined;
  const named = attributeText(attributes, kind === "tool" ? toolCallIdNames : responseIdNames);
  if (named !== undefined) return named;
  const output = asObject(decoded(attributes["output.value"]) ?? runValue(attributes, "output"));
  return kind === "tool"
    ? firstText(objectAt(output, "data")["tool_call_id"])
    : firstText(output["id"], objectAt(output, "llm_output")["id"]);
}

function langfuseCost(attributes: JsonObject): number | undefined {
  const [total, input, output] = (["total", "input", "output"] as const).map((part) =>
    langfuseSum(attributes, "cost", part),
  );
  return total ?? (input === undefined ? output : input + (output ?? 0));
}

function amountOf(attributes: JsonObject, names: readonly string[]): number | undefined {
  const amount = Number(attributeText(attributes, names));
  return amount >= 0 && amount < 1e15 ? amount : undefined;
}
