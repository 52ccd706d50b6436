/**
 * An application may trace the calls that its coding agent logs too. This finds the log records that no span tells of.
 *
 * @module
 */

import { firstIndexWhere } from "../../../../core/bisect.ts";
import type { Caveat } from "../../../caveat.ts";
import type { Span } from "../trace.ts";
import { doubtfulCopies } from "./caveats.ts";
import { type AgentSpan, type SessionEvent, sessionEventsOf } from "./session.ts";

export interface DividedSpans {
  readonly traced: readonly Span[];
  /** The agent's log records that are no copies of spans. */
  readonly logged: readonly AgentSpan[];
  readonly caveats: readonly Caveat[];
}

/** If no span tells of a model's call, the log records take the place of such spans. */
export function withoutLoggedCopies(spans: readonly Span[]): DividedSpans {
  const records = spans.filter(isLogged);
  const traced = spans.filter((span) => !isLogged(span));
  const tracedCalls = traced.filter(({ kind }) => kind === "llm");
  if (records.length === 0 || tracedCalls.length === 0) return { traced: spans, logged: [], caveats: [] };
  const events = sessionEventsOf(records);
  const unmatched = unmatchedCalls(events, tracedCalls);
  const isDuringSpan = overlapTestOf(tracedCalls);
  // One span may have the sum of several calls.
  const own = new Set(unmatched.filter(({ layers: [call] }) => !isDuringSpan(call)));
  const isDoubtful = unmatched.some((call) => !own.has(call) && call.layers[0].tokens !== undefined);
  const kept = turnsOf(events).flatMap((turn) => {
    const calls = turn.filter(({ kind }) => kind === "call");
    const isUntraced = calls.length > 0 && calls.every((call) => own.has(call));
    return isUntraced ? turn : turn.filter((event) => own.has(event.call ?? event));
  });
  const settings = records.filter(({ agentEvent: { kind } }) => kind === "start" || kind === "request");
  const logged = kept.length === 0 ? [] : [...settings, ...kept.flatMap(({ layers }) => layers)];
  return { traced, logged, caveats: isDoubtful ? [doubtfulCopies] : [] };
}

function isLogged(span: Span): span is AgentSpan {
  return span.agentEvent !== undefined && span.loggedCall !== undefined;
}

/** A span matches one call: by the id of the request, or else by the model and the tokens. */
function unmatchedCalls(events: readonly SessionEvent[], spans: readonly Span[]): SessionEvent[] {
  const idOf = ({ agentEvent, callId }: Span): string | undefined => agentEvent?.requestId ?? callId;
  const usageOf = (span: Span): string => `${modelOf(span)} ${span.tokens?.input} ${span.tokens?.output}`;
  const calls = events.filter(({ kind }) => kind === "call");
  const loggedIds = new Set(calls.flatMap(({ layers: [call] }) => idOf(call) ?? []));
  const sharedIds = new Set(spans.map(idOf).filter((id) => id !== undefined && loggedIds.has(id)));
  const byUsage = Map.groupBy(
    spans.filter((span) => !sharedIds.has(idOf(span))),
    usageOf,
  );
  return calls.filter(
    ({ layers: [call] }) => !sharedIds.has(idOf(call)) && byUsage.get(usageOf(call))?.pop() === undefined,
  );
}

/** The test is true for a call that overlaps a span with its model, or with none. */
function overlapTestOf(spans: readonly Span[]): (call: Span) => boolean {
  const periods = new Map<string | undefined, { startNs: bigint; latestEndNs: bigint }[]>();
  for (const span of spans.toSorted((one, other) => Number(one.startNs - other.startNs))) {
    const ofModel = periods.get(modelOf(span)) ?? [];
    periods.set(modelOf(span), ofModel);
    const before = ofModel.at(-1)?.latestEndNs ?? 0n;
    ofModel.push({ startNs: span.startNs, latestEndNs: span.endNs > before ? span.endNs : before });
  }
  return (call) =>
    [modelOf(call), undefined].some((model) => {
      const ofModel = periods.get(model) ?? [];
      const begun = firstIndexWhere(ofModel.length, (at) => (ofModel[at]?.startNs ?? 0n) > call.endNs);
      return (ofModel[begun - 1]?.latestEndNs ?? -1n) >= call.startNs;
    });
}

/** Without the provider and the date, which only some tracers write. */
function modelOf({ model }: Span): string | undefined {
  return model?.slice(model.lastIndexOf("/") + 1).replace(/-\d{4}-?\d\d-?\d\d$/, "");
}

function turnsOf(events: readonly SessionEvent[]): SessionEvent[][] {
  const turns: SessionEvent[][] = [[]];
  for (const event of events)
    if (event.kind === "prompt") turns.push([event]);
    else turns.at(-1)?.push(event);
  return turns;
}
