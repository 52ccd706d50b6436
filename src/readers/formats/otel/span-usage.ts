/**
 * The tokens and the cost that a span reports.
 *
 * @module
 */

import { asObject, type JsonObject, objectAt, scalarText } from "../../../core/json-values.ts";
import type { ExtraCounts, TokenKind, Tokens } from "../../message.ts";
import { providerOf } from "../providers.ts";
import { extrasOf, tokensOf } from "../usage.ts";
import { factText, factValue } from "./attributes.ts";
import { type Fact, namesOf } from "./dialects.ts";
import { langfuseSum } from "./langfuse-usage.ts";
import { parsedRepr } from "./python-repr.ts";
import { modelOf, spanKindOf } from "./span-kind.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

/** As in {@link Tokens}, but a span may lack any of them. */
export type Usage = Readonly<Record<TokenKind | "total", number | undefined>>;

/** The usage on such a span is the sum of its children's. */
export const enclosingKinds: ReadonlySet<string> = new Set(["agent", "chain", "tool"]);

/** OpenLLMetry passes on Bedrock's count of the input, and its total does not show that. */
const scopeWithCacheApart = "opentelemetry.instrumentation.bedrock";

/** The members in which frameworks keep a provider's response, or its usage. */
const responseWrappers = "llm_output raw response replies message meta metadata response_metadata".split(" ");
const responseDepthMax = 5;

/** Some senders leave the cache out of the input, or reasoning out of the output. The result includes them. */
export function usageOf(span: TelemetryRecord): Usage {
  return wholeUsageOf(span, toldTokensOf(span));
}

function wholeUsageOf(span: TelemetryRecord, told: Tokens | undefined): Usage {
  const usage = reportedUsageOf(span, told);
  const { input, output, total, cached = 0, cacheWritten = 0, reasoning = 0 } = usage;
  if (input === undefined && output === undefined) return usage;
  const sum = (input ?? 0) + (output ?? 0);
  const leftOut = (part: number, whole = 0): number => (part > whole || total === sum + part ? part : 0);
  const cache = cached + cacheWritten;
  const cacheApart =
    objectAt(span.record, "scope")["name"] === scopeWithCacheApart ? cache : leftOut(cache, input);
  const reasoningApart = leftOut(reasoning, output);
  return {
    ...usage,
    input: input === undefined ? undefined : input + cacheApart,
    output: output === undefined ? undefined : output + reasoningApart,
    total: Math.max(total ?? 0, sum + cacheApart + reasoningApart),
  };
}

export function tokensOfSpan(span: TelemetryRecord): Tokens | undefined {
  const told = toldTokensOf(span);
  const { input, output, cached, cacheWritten, reasoning } = wholeUsageOf(span, told);
  if (input === undefined && output === undefined) return undefined;
  const extras = extrasOfSpan(span) ?? told?.extras;
  const provider = providerOfSpan(span);
  return { input: input ?? 0, output: output ?? 0, cached, cacheWritten, reasoning, extras, provider };
}

export function costOfSpan({ attributes }: TelemetryRecord): number | undefined {
  const input = amountOf(attributes, "inputCost") ?? langfuseSum(attributes, "cost", "input");
  const output = amountOf(attributes, "outputCost") ?? langfuseSum(attributes, "cost", "output");
  const total = amountOf(attributes, "cost") ?? langfuseSum(attributes, "cost", "total");
  return total ?? (input === undefined ? output : input + (output ?? 0));
}

function extrasOfSpan({ attributes }: TelemetryRecord): ExtraCounts | undefined {
  return extrasOf({
    writtenForAnHour: countOf(attributes, "hourCacheTokens"),
    audioInput: countOf(attributes, "audioInputTokens"),
    audioCached: countOf(attributes, "audioCachedTokens"),
    audioOutput: countOf(attributes, "audioOutputTokens"),
    webSearches: countOf(attributes, "webSearches"),
  });
}

/** One attribute may name the framework, and another the provider. */
function providerOfSpan({ attributes }: TelemetryRecord): string | undefined {
  const host = factText(attributes, "address");
  let provider = providerOf({ address: host && `${host}:${scalarText(attributes["server.port"]) ?? ""}` });
  for (const attribute of namesOf("provider"))
    if (attribute in attributes)
      provider ??= providerOf({ name: attributes[attribute], model: modelOf(attributes) });
  return provider;
}

/** Returns the counts of a usage object or a response that the span has. */
function toldTokensOf(span: TelemetryRecord): Tokens | undefined {
  return tokensOf(factValue(span.attributes, "usage")) ?? responseTokensOf(span);
}

function reportedUsageOf({ attributes }: TelemetryRecord, told: Tokens | undefined): Usage {
  const count = (part: keyof Usage, fact: Fact): number | undefined =>
    countOf(attributes, fact) ?? langfuseSum(attributes, "usage", part);
  return {
    input: count("input", "inputTokens") ?? told?.input,
    output: count("output", "outputTokens") ?? told?.output,
    total: count("total", "totalTokens"),
    cached: count("cached", "cachedTokens") ?? told?.cached,
    cacheWritten: count("cacheWritten", "cacheWrittenTokens") ?? told?.cacheWritten,
    reasoning: count("reasoning", "reasoningTokens") ?? told?.reasoning,
  };
}

function responseTokensOf(span: TelemetryRecord): Tokens | undefined {
  return spanKindOf(span) === "llm" ? tokensWithin(factValue(span.attributes, "output"), 0) : undefined;
}

/** Each of several choices has the usage of the whole call. */
function tokensWithin(value: unknown, depth: number): Tokens | undefined {
  const response = parsedRepr(value);
  if (typeof response !== "object" || depth === responseDepthMax) return undefined;
  if (Array.isArray(response)) return tokensWithin(response[0], depth + 1);
  const members = asObject(response);
  const { usage, usage_metadata, usageMetadata, token_usage } = members;
  // A framework's own count has fewer details than the provider's response.
  let tokens = tokensOf(parsedRepr(usage ?? usage_metadata ?? usageMetadata));
  for (const name of responseWrappers) tokens ??= tokensWithin(members[name], depth + 1);
  return tokens ?? tokensOf(token_usage);
}

function countOf(attributes: JsonObject, fact: Fact): number | undefined {
  for (const name of namesOf(fact)) {
    const value = attributes[name];
    if (value !== undefined && /^\d{1,15}$/.test(scalarText(value) ?? "")) return Number(value);
  }
  return undefined;
}

function amountOf(attributes: JsonObject, fact: Fact): number | undefined {
  const amount = Number(factText(attributes, fact));
  return amount >= 0 && amount < 1e15 ? amount : undefined;
}
