/**
 * The facts of a span, whichever instrumentation wrote it.
 *
 * @module
 */

import { asObject, firstText, type JsonObject, objectAt } from "../../../core/json-values.ts";
import { idText } from "../message-of.ts";
import { decodedAttribute, factList, factText, factValue } from "./attributes.ts";
import { personOf } from "./coding-agents/person.ts";
import { agentFactsOf } from "./coding-agents/records.ts";
import { namesOf, runUserNames } from "./dialects.ts";
import { resultIn, toolResultIn } from "./run-contents.ts";
import { loopPartOf } from "./running-totals.ts";
import { projectAttribute } from "./span-conversation.ts";
import { toolOf } from "./span-fields.ts";
import { eventsOf } from "./span-events.ts";
import { isFetch, modelOf, namesKind, requestedModelOf, spanKindOf } from "./span-kind.ts";
import { hasFailed, hasStatus, isWaiting, returnedErrorOf } from "./span-status.ts";
import {
  costOfSpan,
  enclosingKinds,
  finishOfSpan,
  mayEstimateTokens,
  tokensOfSpan,
  usageOf,
} from "./span-usage.ts";
import { asksForApproval, isRefusal } from "./stock-texts.ts";
import { withStreamHalf } from "./stream-halves.ts";
import { nanosecondsOf, type TelemetryRecord } from "./telemetry-record.ts";
import { trafficOf } from "./traffic.ts";
import { guessOf, isUnknownModelCall } from "./unknown-dialect.ts";
import type { SpanFacts } from "./span-facts.ts";

const conventionNames = ["openinference.span.kind", "ai.operationId", "gen_ai.operation.name"];

/** `timeNs` stands in for times that the span lacks. */
export function factsOf(span: TelemetryRecord, timeNs: bigint): SpanFacts {
  return agentFactsOf(span, timeNs, factsInDialects) ?? factsInDialects(span, timeNs);
}

function factsInDialects(span: TelemetryRecord, timeNs: bigint): SpanFacts {
  const { record, attributes } = span;
  const tool = toolOf(span, spanKindOf(span));
  // ADK adds a span for the joined results of parallel calls.
  const kind = tool === "(merged tools)" ? "other" : spanKindOf(span);
  const isError =
    kind === "tool" ? hasToolFailed(span) : hasFailed(span) || returnedErrorOf(span) !== undefined;
  const counted = isFetch(attributes) ? undefined : tokensOfSpan(span);
  // A gateway reports 0 tokens for a failure, where its client reports none.
  const tokens = isError && counted?.input === 0 && counted.output === 0 ? undefined : counted;
  const endNs = nanosecondsOf(record["endTimeUnixNano"]);
  const startNs = nanosecondsOf(record["startTimeUnixNano"]) ?? endNs ?? timeNs;
  const model = modelOf(attributes);
  const requestedModel = kind === "llm" ? requestedModelOf(attributes) : undefined;
  const loopPart = loopPartOf(attributes);
  const facts: SpanFacts = {
    traceId: firstText(record["traceId"]) ?? "",
    id: firstText(record["spanId"]) ?? "",
    parentId: firstText(record["parentSpanId"]) ?? "",
    scope: `${firstText(objectAt(record, "scope")["name"])} ${conventionNames.find((name) => name in attributes)}`,
    kind,
    isGuessed: false,
    startNs,
    endNs: endNs ?? startNs,
    isError,
    isInterrupted: isWaiting(span),
    tool,
    model,
    ...(requestedModel !== undefined && requestedModel !== model && { requestedModel }),
    tokens: enclosingKinds.has(kind) ? undefined : tokens,
    ...(usageOf(span).isGuessed && { hasGuessedTokens: true }),
    ...(kind === "llm" && mayEstimateTokens(span) && { mayEstimateTokens: true }),
    ownUsage: kind === "agent" || kind === "chain" ? tokens : undefined,
    cost: costOfSpan(span),
    finish: finishOfSpan(span),
    agentName: factText(attributes, "agent"),
    project: firstText(span.resourceAttributes[projectAttribute]),
    callId: callIdOf(kind, attributes),
    ...(loopPart && { loopPart }),
    ...(isStreamed(attributes) && { isStreamed: true }),
  };
  if (isUnknownModelCall(span)) return asGuessedCall(facts, attributes);
  const traffic = kind === "other" ? trafficOf(span) : undefined;
  if (kind !== "llm") return traffic === undefined ? facts : { ...facts, traffic };
  const hasEnding = hasStatus(span) || (tokens ?? facts.finish ?? facts.callId) !== undefined;
  if (isFetch(attributes)) return { ...facts, isFetch: true };
  const impliedBy = (counted ?? facts.callId) === undefined ? evidenceOf(span, facts) : undefined;
  const marked = impliedBy === undefined ? facts : { ...facts, impliedBy };
  return withStreamHalf(hasEnding ? marked : { ...marked, hasNoEnding: true }, span);
}

function evidenceOf(span: TelemetryRecord, { isError }: SpanFacts): SpanFacts["impliedBy"] {
  if (!namesKind(span.attributes)) return hasContents(span) ? "contents" : "model";
  return isError || hasContents(span) ? undefined : "kind";
}

function hasContents(span: TelemetryRecord): boolean {
  const { attributes } = span;
  const facts = ["input", "output", "inputMessages", "outputMessages"] as const;
  return (
    facts.some((fact) => factList(attributes, fact) !== undefined) ||
    eventsOf(span).some(({ name }) => name.startsWith("gen_ai."))
  );
}

function isStreamed(attributes: JsonObject): boolean {
  return (
    attributes["ai.operationId"] === "ai.streamText.doStream" ||
    "gen_ai.client.operation.time_to_first_chunk" in attributes
  );
}

export function userOf(stored: TelemetryRecord): string | undefined {
  const { attributes, resourceAttributes } = stored;
  const userIn = (holder: JsonObject): string | undefined =>
    factText(holder, "user") ?? factText(holder, "pseudonym");
  return (
    personOf(stored) ?? userIn(attributes) ?? userIn(resourceAttributes) ?? userInRunMetadata(attributes)
  );
}

/** Returns the user whom a span has passed on to the provider, unless it names one of its own. */
export function requestUserOf(span: TelemetryRecord): string | undefined {
  const user = factText(span.attributes, "requestUser") ?? userAtMlflowGateway(span.attributes);
  return user === undefined || user === "None" || userOf(span) !== undefined ? undefined : user;
}

/** The input of the gateway's span is the request. That of other spans has the arguments of any function. */
function userAtMlflowGateway(attributes: JsonObject): string | undefined {
  if (!("endpoint_id" in attributes && "endpoint_name" in attributes)) return undefined;
  return idText(asObject(decodedAttribute(attributes, "mlflow.spanInputs"))["user"]);
}

function userInRunMetadata(attributes: JsonObject): string | undefined {
  for (const attribute of namesOf("runMetadata")) {
    const stored = attributes[attribute];
    // Most spans are spared the parsing.
    if (stored === undefined || (typeof stored === "string" && !stored.includes("user"))) continue;
    const metadata = asObject(decodedAttribute(attributes, attribute));
    const user = firstText(...runUserNames.map((name) => idText(metadata[name])));
    if (user !== undefined) return user;
  }
  return undefined;
}

function asGuessedCall(facts: SpanFacts, attributes: JsonObject): SpanFacts {
  const model = facts.model ?? firstText(attributes[guessOf(attributes).model ?? ""]);
  return { ...facts, kind: "llm", isGuessed: true, model };
}

/** A framework may catch an error and mark only the result, or report a refusal as an error. */
function hasToolFailed(span: TelemetryRecord): boolean {
  const { value, isError } = toolResultIn(outputOf(span.attributes));
  return (isError || hasFailed(span)) && !isRefusal(value) && !asksForApproval(value);
}

/** OpenInference and LangSmith have these ids only within the output. */
function callIdOf(kind: string, attributes: JsonObject): string | undefined {
  if (kind !== "tool" && kind !== "llm") return undefined;
  const named = factText(attributes, kind === "tool" ? "toolCallId" : "responseId");
  if (named !== undefined) return named;
  const output = asObject(outputOf(attributes));
  return kind === "tool"
    ? firstText(asObject(output["data"] ?? output["kwargs"] ?? output)["tool_call_id"], output["tool_id"])
    : firstText(output["id"], objectAt(output, "llm_output")["id"]);
}

function outputOf(attributes: JsonObject): unknown {
  return resultIn(factValue(attributes, "output"), attributes);
}
