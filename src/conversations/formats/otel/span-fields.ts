/**
 * Fields of stored spans that have one name whichever instrumentation wrote them: OpenTelemetry's GenAI conventions,
 * OpenInference, OpenLLMetry, the AI SDK, LangSmith or Langfuse. They are derived when an entry is read, so old spans have them too.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { lastResult } from "../../../core/last-result.ts";
import { conversationOf } from "../../../core/span-conversation.ts";
import { langfuseSum } from "./langfuse-usage.ts";
import { isJsonObject, type JsonObject, objectAt, scalarText } from "../../../core/json-values.ts";
import { attributeText, nanosecondsOf, type TelemetryRecord, telemetryRecordOf } from "./telemetry-record.ts";

/** The name is that of `FieldFilter.field`. The value is a string as it is; a number, `true`, `false` and `null` as JSON writes them. */
export type Field = readonly [name: string, value: string];

const toolNames = ["gen_ai.tool.name", "tool.name", "ai.toolCall.name", "traceloop.entity.name"];
const modelNames = [
  "gen_ai.response.model",
  "ai.response.model",
  "llm.model_name",
  "embedding.model_name",
  "gen_ai.request.model",
  "ai.model.id",
  "langfuse.observation.model.name",
];
const inputTokenNames = [
  "gen_ai.usage.input_tokens",
  "gen_ai.usage.prompt_tokens",
  "llm.token_count.prompt",
  "ai.usage.inputTokens",
  "ai.usage.promptTokens",
  "ai.usage.tokens",
];
const outputTokenNames = [
  "gen_ai.usage.output_tokens",
  "gen_ai.usage.completion_tokens",
  "llm.token_count.completion",
  "ai.usage.outputTokens",
  "ai.usage.completionTokens",
];
const totalTokenNames = [
  "gen_ai.usage.total_tokens",
  "llm.token_count.total",
  "llm.usage.total_tokens",
  "ai.usage.totalTokens",
];
const tokenNames = { input: inputTokenNames, output: outputTokenNames, total: totalTokenNames };

/** The first of these attributes with a known value tells the kind. */
const kindNames = [
  "ai.operationId",
  "openinference.span.kind",
  "traceloop.span.kind",
  "langsmith.span.kind",
  "gen_ai.operation.name",
  "llm.request.type",
  "langfuse.observation.type",
];
const kindPatterns: readonly (readonly [kind: string, values: RegExp])[] = [
  [
    "llm",
    /^(?:llm|generation|chat|completion|text_completion|generate_content|ai\.\w+\.do(?:generate|stream))$/,
  ],
  ["embedding", /^(?:embeddings?|ai\.\w+\.doembed)$/],
  ["tool", /^(?:tool|execute_tool|ai\.toolcall)$/],
  ["agent", /^(?:agent|invoke_agent|create_agent|ai\.(?:generate|stream)(?:text|object))$/],
  [
    "chain",
    /^(?:chain|prompt|parser|workflow|task|invoke_workflow|agent_step|ai\.embed(?:many)?|ai\.rerank)$/,
  ],
  ["retriever", /^(?:retriever|retrieval)$/],
  ["reranker", /^(?:reranker|rerank|ai\.\w+\.dorerank)$/],
];
/** The usage on such a span is the sum of its children's. */
const enclosingKinds: ReadonlySet<string> = new Set(["agent", "chain", "tool"]);
const errorStatusCode = 2;

const readers: Readonly<Record<string, (span: TelemetryRecord, kind: string) => string | undefined>> = {
  "span.conversation": ({ attributes, resourceAttributes }) => conversationOf(attributes, resourceAttributes),
  "span.service": ({ resourceAttributes }) => attributeText(resourceAttributes, ["service.name"]),
  "span.name": ({ record }) => scalarText(record["name"]),
  "span.kind": (_, kind) => kind,
  "span.status": (span) => (hasFailed(span) ? "error" : "ok"),
  "span.tool": ({ record, attributes }, kind) =>
    kind === "tool" ? (attributeText(attributes, toolNames) ?? scalarText(record["name"])) : undefined,
  "span.model": ({ attributes }) => attributeText(attributes, modelNames),
  "span.input_tokens": ({ attributes }, kind) => tokens(attributes, kind, "input")?.toString(),
  "span.output_tokens": ({ attributes }, kind) => tokens(attributes, kind, "output")?.toString(),
  "span.total_tokens": (span, kind) => totalTokens(span, kind)?.toString(),
  "span.duration_ms": ({ record }) => durationMs(record)?.toString(),
};

export const spanFieldNames: readonly string[] = Object.keys(readers);

export function isNumericSpanField(name: string): boolean {
  return /^span\.\w+_(?:tokens|ms)$/.test(name);
}

export const spanFieldsOf: (entry: Entry) => readonly Field[] = lastResult((entry: Entry): Field[] => {
  const span = entry.key === "span" ? telemetryRecordOf(entry) : undefined;
  return span === undefined ? [] : fieldsOfSpan(span);
});

/** The console shows the same values as searches and counts. */
export function fieldsOfSpan(span: TelemetryRecord): Field[] {
  const kind = spanKindOf(span.attributes);
  return Object.entries(readers).flatMap(([name, read]): Field[] => {
    const value = read(span, kind);
    return value === undefined ? [] : [[name, value]];
  });
}

export function spanKindOf(attributes: JsonObject): string {
  const values = kindNames.flatMap((name) => attributeText(attributes, [name])?.toLowerCase() ?? []);
  for (const value of values) {
    const known = kindPatterns.find(([, pattern]) => pattern.test(value));
    if (known !== undefined) return known[0];
  }
  return values.length === 0 && attributeText(attributes, modelNames) !== undefined ? "llm" : "other";
}

/** LangSmith records an exception when a graph waits for input, or hands over to its parent. */
function hasFailed({ record, attributes }: TelemetryRecord): boolean {
  if (attributes["langfuse.observation.level"] === "ERROR") return true;
  if (objectAt(record, "status")["code"] !== errorStatusCode) return false;
  const event = [record["events"]].flat().findLast(isJsonObject) ?? {};
  const thrown = scalarText(objectAt(event, "attributes")["exception.message"]) ?? "";
  return !/^(?:GraphInterrupt|ParentCommand)\(/.test(thrown);
}

function tokens(attributes: JsonObject, kind: string, part: keyof typeof tokenNames): number | undefined {
  if (enclosingKinds.has(kind)) return undefined;
  const count = [...tokenNames[part].map((name) => attributes[name]), langfuseSum(attributes, "usage", part)]
    .map((value) => scalarText(value) ?? "")
    .find((text) => /^\d{1,15}$/.test(text));
  return count === undefined ? undefined : Number(count);
}

export function usageOf(attributes: JsonObject): { input: number; output: number } | undefined {
  const [input, output] = [tokens(attributes, "llm", "input"), tokens(attributes, "llm", "output")];
  return (input ?? output) === undefined ? undefined : { input: input ?? 0, output: output ?? 0 };
}

/** Tells whether a span has a model's messages under names of no known instrumentation. */
export function isUnknownModelCall({ attributes }: TelemetryRecord): boolean {
  const hasMessages = (value: unknown): boolean => /"role":/.test(scalarText(value) ?? "");
  return spanKindOf(attributes) === "other" && Object.values(attributes).some(hasMessages);
}

function totalTokens({ attributes }: TelemetryRecord, kind: string): number | undefined {
  const [input, output] = [tokens(attributes, kind, "input"), tokens(attributes, kind, "output")];
  const sum = input === undefined && output === undefined ? undefined : (input ?? 0) + (output ?? 0);
  return tokens(attributes, kind, "total") ?? sum;
}

/** To the microsecond. */
function durationMs(record: JsonObject): number | undefined {
  const [start, end] = [nanosecondsOf(record["startTimeUnixNano"]), nanosecondsOf(record["endTimeUnixNano"])];
  if (start === undefined || end === undefined || end < start) return undefined;
  return Number((end - start) / 1000n) / 1000;
}
