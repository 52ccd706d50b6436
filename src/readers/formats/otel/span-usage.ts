/**
 * The tokens, tier, cost and finish that a span reports: in its attributes, or in the response that it has.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import {
  asList,
  asObject,
  firstText,
  type JsonObject,
  objectAt,
  scalarText,
} from "../../../core/json-values.ts";
import { lastResult } from "../../../core/last-result.ts";
import { attributeValue } from "./span-conversation.ts";
import type { ExtraCounts, Finish, Tokens } from "../../message.ts";
import { providerOf } from "../providers.ts";
import { estimateIn } from "../response/cost.ts";
import { finishIn, finishNamed } from "../response/finish.ts";
import { billedTokens, readResponse, type ResponseFacts } from "../response/response.ts";
import { tierIn } from "../response/tier.ts";
import { extrasOf, joinedExtras } from "../usage.ts";
import { factName, factText, factValue } from "./attributes.ts";
import { type Fact, namesOf } from "./dialects.ts";
import { langfuseCostOf, langfuseCountsOf } from "./langfuse-usage.ts";
import { parsedRepr, printedValueOf } from "./python-repr.ts";
import {
  countIn,
  type Counts,
  countsInResponse,
  furtherCountsOf,
  knownCountsIn,
  noCounts,
} from "./sent-counts.ts";
import { modelOf, spanKindOf } from "./span-kind.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";
import { isUnknownModelCall } from "./unknown-dialect.ts";
import { type WholeUsage, wholeUsageOf } from "./whole-usage.ts";

/** The usage on such a span is the sum of its children's. */
export const enclosingKinds: ReadonlySet<string> = new Set(["agent", "chain", "tool"]);

/** These pass on Bedrock's count of the input, and no total shows that. */
const scopesWithCacheApart: ReadonlySet<unknown> = new Set([
  "opentelemetry.instrumentation.bedrock",
  "opentelemetry.instrumentation.botocore.bedrock-runtime",
  "openlit.instrumentation.bedrock",
]);

function hasCacheApart({ record, attributes }: TelemetryRecord): boolean {
  const scope = objectAt(record, "scope")["name"];
  // Up to 1.45.0, OpenLIT passes on Anthropic's count too. Its spans name no version, but later ones have a currency.
  return scope === "openlit.instrumentation.anthropic"
    ? "gen_ai.usage.cost" in attributes && !("gen_ai.usage.cost.currency" in attributes)
    : scopesWithCacheApart.has(scope);
}

/** OpenLLMetry for JavaScript does so for OpenAI's completions, but not for its Responses API. */
export function mayEstimateTokens({ record, attributes }: TelemetryRecord): boolean {
  const isOwn = objectAt(record, "scope")["name"] === "@traceloop/instrumentation-openai";
  return isOwn && factText(attributes, "responseId")?.startsWith("resp_") !== true;
}

/** Some senders leave the cache out of the input, or reasoning out of the output. The result includes them. */
export const usageOf: (span: TelemetryRecord) => WholeUsage = lastResult((span: TelemetryRecord) => {
  const { attributes } = span;
  const kind = spanKindOf(span);
  const told = responseOf(span).tokens;
  const main = [knownCountsIn(attributes), langfuseCountsOf(attributes), countsOfTokens(told)];
  // Away from a call, an application also measures its documents and histories in tokens.
  const isCall = kind === "llm" || kind === "embedding" || isUnknownModelCall(span);
  const further = isCall ? furtherCountsOf(span) : [];
  if (kind === "llm" && told === undefined) further.push(countsInResponse(factValue(attributes, "output")));
  const usage = wholeUsageOf(main, further, hasCacheApart(span));
  const hasOnlyTotal = kind === "embedding" && usage.input === undefined && usage.total !== undefined;
  return hasOnlyTotal ? { ...usage, input: usage.total } : usage;
});

export function tokensOfSpan(span: TelemetryRecord): Tokens | undefined {
  const told = responseOf(span);
  const usage = usageOf(span);
  const { input, output, cached, cacheWritten, reasoning } = usage;
  if (input === undefined && output === undefined) return undefined;
  const extras = joinedExtras(extrasOfSpan(span, usage), told.tokens?.extras);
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
  const input = amountOf(attributes, "inputCost") ?? langfuseCostOf(attributes, "input");
  const output = amountOf(attributes, "outputCost") ?? langfuseCostOf(attributes, "output");
  const calculated = amountOf(attributes, "cost");
  // OpenLIT writes 0 for a model that its own list lacks.
  if (calculated === 0 && scalarText(objectAt(record, "scope")["name"])?.startsWith("openlit."))
    return undefined;
  const total =
    calculated ??
    langfuseCostOf(attributes, "total") ??
    estimateIn({ cost: asObject(factValue(attributes, "costs"))["total_cost"] });
  return total ?? (input === undefined ? output : input + (output ?? 0));
}

function extrasOfSpan({ attributes }: TelemetryRecord, counts: Counts): ExtraCounts | undefined {
  return extrasOf({ ...counts, webSearches: countIn(factText(attributes, "webSearches")) });
}

/** One attribute may name the framework, and another the provider. */
function providerOfSpan({ attributes, resourceAttributes }: TelemetryRecord): string | undefined {
  const caller = resourceAttributes["service.name"];
  const host = factText(attributes, "address");
  let provider = providerOf({ address: host && `${host}:${scalarText(attributes["server.port"]) ?? ""}` });
  for (const attribute of namesOf("provider"))
    if (attribute in attributes)
      provider ??= providerOf({
        name: attributeValue(attributes, attribute),
        model: modelOf(attributes),
        caller,
      });
  return provider;
}

const responseOf = lastResult((span: TelemetryRecord): ResponseFacts => {
  const { attributes } = span;
  const usage = printedValueOf(factValue(attributes, "usage"));
  if (spanKindOf(span) !== "llm") return readResponse({ usage });
  const providerMetadata = factValue(attributes, "providerMetadata");
  const response = factValue(attributes, "output");
  const message = answerInInput(attributes, response);
  return readResponse({ usage, response, message, providerMetadata }, parsedRepr);
});

/** An application may record the bare words of an answer, and its history when that has the whole message already. */
function answerInInput(attributes: JsonObject, words: unknown): JsonObject | undefined {
  const input = typeof words === "string" ? attributes[factName(attributes, "input") ?? ""] : undefined;
  // Most spans are spared the parsing.
  if (typeof input !== "string" || !input.includes('"usage"')) return undefined;
  const value = factValue(attributes, "input");
  const last = asObject(asList(asObject(value)["messages"] ?? value).at(-1));
  return last["role"] === "assistant" && last["content"] === words ? last : undefined;
}

function countsOfTokens(tokens: Tokens | undefined): Counts {
  if (tokens === undefined) return noCounts;
  const { input, output, cached, cacheWritten, reasoning } = tokens;
  return { input, output, ...defined({ cached, cacheWritten, reasoning }) };
}

function amountOf(attributes: JsonObject, fact: Fact): number | undefined {
  const amount = Number(factText(attributes, fact));
  return amount >= 0 && amount < 1e15 ? amount : undefined;
}
