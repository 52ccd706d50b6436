/**
 * The GenAI conventions let one log record tell a whole call of a model, which then needs no span. So do the events of coding agents.
 *
 * @module
 */

import { asObject } from "../../../core/json-values.ts";
import { conversationOf, genAiConversationAttribute } from "./span-conversation.ts";
import { programOf } from "../../../core/telemetry-program.ts";
import { hashMark, segmentStartOf, serviceSegmentOf } from "../../../core/trace-contexts.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import type { Source, Tokens } from "../../message.ts";
import { parseJson } from "../values.ts";
import { agentEventOf } from "./coding-agents/records.ts";
import { furtherCountsOf, hasSide, knownCountsIn } from "./sent-counts.ts";
import { eventOf, messageEventsOf } from "./span-events.ts";
import { modelOf, spanKindOf } from "./span-kind.ts";
import { factsOf } from "./span.ts";
import type { SpanFacts } from "./span-facts.ts";
import { nanosecondsOf, recordIn, type TelemetryRecord } from "./telemetry-record.ts";

/** The tokens in a log record of any kind. `token-layers.ts` finds their call. */
export interface LoggedUsage {
  readonly tokens: Tokens;
  readonly isGuessed: boolean;
  readonly callId: string | undefined;
}

export const detailsEvent = "gen_ai.client.inference.operation.details";

/** Returns the facts of the span that such a record stands for, as a child of the span that it names. */
export function loggedCallOf(log: TelemetryRecord, { sequence, timeNs }: Source): SpanFacts | undefined {
  const { record } = log;
  const isOfAgent = (agentEventOf(log)?.kind ?? "other") !== "other";
  if (!isOfAgent && eventOf(record).name !== detailsEvent && !hasKnownCall(log)) return undefined;
  const facts = factsOf(
    isOfAgent ? log : asCall(log),
    nanosecondsOf(record["timeUnixNano"]) || nanosecondsOf(record["observedTimeUnixNano"]) || timeNs,
  );
  const id = `log ${sequence}`;
  return {
    ...facts,
    kind: isOfAgent ? facts.kind : "llm",
    traceId: facts.traceId || id,
    id,
    parentId: facts.id,
  };
}

export function loggedUsageOf(log: TelemetryRecord): LoggedUsage | undefined {
  const hasCounts =
    hasSide(knownCountsIn(log.attributes)) || furtherCountsOf(log).some(({ counts }) => hasSide(counts));
  // A history may have the usage of earlier answers.
  if (
    !hasCounts ||
    agentEventOf(log) !== undefined ||
    messageEventsOf([eventOf(log.record)], "input").length > 0
  )
    return undefined;
  const { kind, tokens, hasGuessedTokens = false, callId } = factsOf(asCall(log), 0n);
  return kind === "llm" && tokens !== undefined ? { tokens, isGuessed: hasGuessedTokens, callId } : undefined;
}

function hasKnownCall(log: TelemetryRecord): boolean {
  return (
    hasSide(knownCountsIn(log.attributes)) &&
    modelOf(log.attributes) !== undefined &&
    spanKindOf(log) === "llm"
  );
}

/** The body may have the attributes, and the operation need not be named. */
function asCall(log: TelemetryRecord): TelemetryRecord {
  const call = { ...log, attributes: { ...asObject(log.record["body"]), ...log.attributes } };
  if (spanKindOf(call) !== "other") return call;
  return { ...call, attributes: { ...call.attributes, "gen_ai.operation.name": "chat" } };
}

/** True for a log record that makes its context a conversation: such a call without a trace, or any event of a coding agent's session. */
export function isLogOfConversation(
  contextId: string,
  { key, payload }: Pick<Entry, "key" | "payload">,
): boolean {
  const log = key === "log" ? recordIn(parseJson(payload)) : undefined;
  return log !== undefined && (isNamedCall(log) || isInOwnSession(contextId, log));
}

function isNamedCall({ record, attributes, resourceAttributes }: TelemetryRecord): boolean {
  const isNamed = [attributes, resourceAttributes].some((holder) => holder[genAiConversationAttribute]);
  return isNamed && eventOf(record).name === detailsEvent;
}

/** Servers up to 0.5.0 have stored the events of all sessions in the context of the service. */
function isInOwnSession(
  contextId: string,
  { record, attributes, resourceAttributes }: TelemetryRecord,
): boolean {
  if (programOf(record, attributes) === undefined) return false;
  const service = serviceSegmentOf(segmentStartOf(resourceAttributes["service.name"]));
  const session = segmentStartOf(conversationOf(attributes, resourceAttributes));
  const withoutHashes = contextId.replaceAll(new RegExp(`(?<=${hashMark})[\\da-f]{64}`, "g"), "");
  return session !== undefined && withoutHashes.endsWith(`/${service}/${session}`);
}
