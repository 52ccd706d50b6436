/**
 * The tokens, tier, cost and finish that a span reports: in its attributes, or in the response that it has.
 *
 * @module
 */

import {
  asList,
  asObject,
  firstText,
  type JsonObject,
  objectAt,
  scalarText,
} from "../../../core/json-values.ts";
import { lastResult } from "../../../core/last-result.ts";
import { attributeValue } from "../../../core/span-conversation.ts";
import type { ExtraCounts, Finish, TokenKind, Tokens } from "../../message.ts";
import { providerOf } from "../providers.ts";
import { estimateIn } from "../response/cost.ts";
import { finishIn, finishNamed } from "../response/finish.ts";
import { billedTokens, readResponse, type ResponseFacts } from "../response/response.ts";
import { tierIn } from "../response/tier.ts";
import { extrasOf, joinedExtras } from "../usage.ts";
import { factName, factText, factValue } from "./attributes.ts";
import { type Fact, namesOf } from "./dialects.ts";
import { langfuseSum } from "./langfuse-usage.ts";
import { parsedRepr, printedValueOf } from "./python-repr.ts";
import { modelOf, spanKindOf } from "./span-kind.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

/** As in {@link Tokens}, but a span may lack any of them. */
export type Usage = Readonly<Record<TokenKind | "total", number | undefined>>;

/** The usage on such a span is the sum of its children's. */
export const enclosingKinds: ReadonlySet<string> = new Set(["agent", "chain", "tool"]);

/** These pass on Bedrock's or Anthropic's count of the input, and no total shows that. */
const scopesWithCacheApart: ReadonlySet<unknown> = new Set([
  "opentelemetry.instrumentation.bedrock",
  "opentelemetry.instrumentation.botocore.bedrock-runtime",
  "openlit.instrumentation.anthropic",
  "openlit.instrumentation.bedrock",
]);

/** Some senders leave the cache out of the input, or reasoning out of the output. The result includes them. */
export function usageOf(span: TelemetryRecord): Usage {
  return wholeUsageOf(span, responseOf(span).tokens);
}

function wholeUsageOf(span: TelemetryRecord, told: Tokens | undefined): Usage {
  const usage = reportedUsageOf(span, told);
  const { input, output, total, cached = 0, cacheWritten = 0, reasoning = 0 } = usage;
  if (input === undefined && output === undefined) return usage;
  const sum = (input ?? 0) + (output ?? 0);
  const leftOut = (part: number, whole = 0): number => (part > whole || total === sum + part ? part : 0);
  const cache = cached + cacheWritten;
  const cacheApart = scopesWithCacheApart.has(objectAt(span.record, "scope")["name"])
    ? cache
    : leftOut(cache, input);
  const reasoningApart = leftOut(reasoning, output);
  return {
    ...usage,
    input: input === undefined ? undefined : input + cacheApart,
    output: output === undefined ? undefined : output + reasoningApart,
    total: Math.max(total ?? 0, sum + cacheApart + reasoningApart),
  };
}

export function tokensOfSpan(span: TelemetryRecord): Tokens | undefined {
  const told = responseOf(span);
  const { input, output, cached, cacheWritten, reasoning } = wholeUsageOf(span, told.tokens);
  if (input === undefined && output === undefined) return undefined;
  const extras = joinedExtras(extrasOfSpan(span), told.tokens?.extras);
  const counts = { input: input ?? 0, output: output ?? 0, cached, cacheWritten, reasoning, extras };
  return billedTokens(counts, { tier: tierOfSpan(span), bill: told.bill }, providerOfSpan(span));
}

/** The bill in a response wins over an attribute, which an instrumentation has calculated. */
export function costOfSpan(span: TelemetryRecord): number | undefined {
  const { bill, estimate } = responseOf(span);
  // The response of a run is that of its last call.
  const isCall = !enclosingKinds.has(spanKindOf(span));
  return isCall ? (bill ?? calculatedCostOf(span) ?? estimate) : calculatedCostOf(span);
}

export function finishOfSpan(span: TelemetryRecord): Finish | undefined {
  if (spanKindOf(span) !== "llm") return undefined;
  const { attributes } = span;
  const named = responseOf(span).finish ?? finishNamed(factValue(attributes, "finish"));
  const text = attributes[factName(attributes, "outputMessages") ?? ""];
  if (firstText(attributes["gen_ai.completion.0.refusal"]) !== undefined) return "refused";
  // Most spans are spared the parsing.
  if (named !== undefined && typeof text === "string" && !text.includes("refusal")) return named;
  const listed = finishIn([asObject(asList(factValue(attributes, "outputMessages"))[0])]);
  return listed === "refused" ? listed : (named ?? listed);
}

/** A provider may serve a call at another tier than the requested one, so the request counts only if nothing else tells it. */
function tierOfSpan(span: TelemetryRecord): string | undefined {
  const { attributes } = span;
  const served = { service_tier: factText(attributes, "tier"), speed: factText(attributes, "speed") };
  return responseOf(span).tier ?? tierIn([served]) ?? requestedTierOf(attributes);
}

function requestedTierOf(attributes: JsonObject): string | undefined {
  const parameters = attributes[factName(attributes, "parameters") ?? ""];
  // Most spans are spared the parsing.
  const mayNameTier = typeof parameters === "string" && /service_?tier|speed/i.test(parameters);
  const requested = mayNameTier ? asObject(factValue(attributes, "parameters")) : {};
  return tierIn([{ service_tier: factText(attributes, "requestedTier") }, requested]);
}

function calculatedCostOf({ record, attributes }: TelemetryRecord): number | undefined {
  const input = amountOf(attributes, "inputCost") ?? langfuseSum(attributes, "cost", "input");
  const output = amountOf(attributes, "outputCost") ?? langfuseSum(attributes, "cost", "output");
  const calculated = amountOf(attributes, "cost");
  // OpenLIT writes 0 for a model that its own list lacks.
  if (calculated === 0 && scalarText(objectAt(record, "scope")["name"])?.startsWith("openlit."))
    return undefined;
  const total =
    calculated ??
    langfuseSum(attributes, "cost", "total") ??
    estimateIn({ cost: asObject(factValue(attributes, "costs"))["total_cost"] });
  return total ?? (input === undefined ? output : input + (output ?? 0));
}

function extrasOfSpan({ attributes }: TelemetryRecord): ExtraCounts | undefined {
  return extrasOf({
    writtenForAnHour: countOf(attributes, "hourCacheTokens"),
    audioInput: countOf(attributes, "audioInputTokens"),
    audioCached: countOf(attributes, "audioCachedTokens"),
    audioOutput: countOf(attributes, "audioOutputTokens"),
    imageInput: countOf(attributes, "imageInputTokens"),
    imageCached: countOf(attributes, "imageCachedTokens"),
    imageOutput: countOf(attributes, "imageOutputTokens"),
    videoInput: countOf(attributes, "videoInputTokens"),
    videoCached: countOf(attributes, "videoCachedTokens"),
    videoOutput: countOf(attributes, "videoOutputTokens"),
    webSearches: countOf(attributes, "webSearches"),
  });
}

/** One attribute may name the framework, and another the provider. */
function providerOfSpan({ attributes }: TelemetryRecord): string | undefined {
  const host = factText(attributes, "address");
  let provider = providerOf({ address: host && `${host}:${scalarText(attributes["server.port"]) ?? ""}` });
  for (const attribute of namesOf("provider"))
    if (attribute in attributes)
      provider ??= providerOf({ name: attributeValue(attributes, attribute), model: modelOf(attributes) });
  return provider;
}

const responseOf = lastResult((span: TelemetryRecord): ResponseFacts => {
  const { attributes } = span;
  const usage = printedValueOf(factValue(attributes, "usage"));
  if (spanKindOf(span) !== "llm") return readResponse({ usage });
  const providerMetadata = factValue(attributes, "providerMetadata");
  return readResponse({ usage, response: factValue(attributes, "output"), providerMetadata }, parsedRepr);
});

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
