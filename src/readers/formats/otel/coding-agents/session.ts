/**
 * Joins the records of a coding agent's session into its prompts, model calls and tool calls, each once.
 *
 * @module
 */

import { firstIndexWhere } from "../../../../core/bisect.ts";
import type { Call } from "../calls.ts";
import type { Span } from "../trace.ts";
import { type AgentEvent, failureKey } from "./event.ts";

export type AgentSpan = Span & { readonly agentEvent: AgentEvent };

/** All that the records tell of one event. */
export interface SessionEvent {
  readonly kind: AgentEvent["kind"];
  /** Log records come before spans: they have the texts. */
  readonly layers: Call<AgentSpan>;
  readonly startNs: bigint;
  /** The service that runs the thread's models. */
  readonly provider: string | undefined;
  /** Of a model's call: its answers and tool calls. */
  readonly outputs: SessionEvent[];
  /** Of an answer or a tool call, unless that call is not stored. */
  call?: SessionEvent | undefined;
}

const parallelToolsMax = 16;

/** Returns the events in the order of their start. */
export function sessionEventsOf(spans: readonly AgentSpan[]): SessionEvent[] {
  const events = joinedRecords(spans).sort((one, other) => Number(one.startNs - other.startNs));
  const calls = events.filter(({ kind, layers }) => kind === "call" && !layers[0].isError);
  const byRequest = new Map(calls.map((call) => [requestIdOf(call), call]));
  const bySpeaker = Map.groupBy(calls, speakerKeyOf);
  const withTools = calls.filter(({ layers }) => layers[0].agentEvent.isSideCall !== true);
  let turnNs = 0n;
  for (const event of events) {
    const { kind, startNs } = event;
    if (kind === "prompt") turnNs = startNs;
    if (kind !== "tool" && kind !== "answer") continue;
    const requestId = requestIdOf(event);
    const candidates = kind === "tool" ? withTools : (bySpeaker.get(speakerKeyOf(event)) ?? []);
    event.call = requestId === undefined ? lastBegun(candidates, turnNs, startNs) : byRequest.get(requestId);
    event.call?.outputs.push(event);
  }
  return events;
}

/** A record joins the latest event with its key, unless that has its layer already. Parallel tools without ids share a key. */
function joinedRecords(spans: readonly AgentSpan[]): SessionEvent[] {
  const events: SessionEvent[] = [];
  const open = new Map<string | undefined, SessionEvent[]>();
  let requestNs: bigint | undefined;
  let provider: string | undefined;
  for (const span of withoutCopies(spans).sort((one, other) => Number(timeOf(one) - timeOf(other)))) {
    const { kind, key } = span.agentEvent;
    if (kind === "start") provider = span.agentEvent.provider;
    if (kind === "request" || kind === "prompt") {
      requestNs = kind === "request" ? span.startNs : undefined;
      open.delete(failureKey);
    }
    if (kind === "start" || kind === "request" || kind === "other") continue;
    const alike = (key === undefined ? undefined : open.get(key)) ?? [];
    const known = alike.findLast(
      (event) => event.kind === kind && event.layers.every((each) => mayJoin(span, each)),
    );
    if (known !== undefined) {
      known.layers.push(span);
      known.layers.sort((one, other) => rankOf(one) - rankOf(other));
      continue;
    }
    const startNs = kind === "call" ? (requestNs ?? span.startNs) : span.startNs;
    if (kind === "call") requestNs = undefined;
    const event: SessionEvent = { kind, layers: [span], startNs, provider, outputs: [] };
    events.push(event);
    open.set(key, kind === "tool" ? [...alike.slice(-parallelToolsMax), event] : [event]);
  }
  return events;
}

/** A decision comes before its tool's result, so without an id a later one is about another call. */
function mayJoin({ callId, agentEvent: { layer } }: AgentSpan, { agentEvent: earlier }: AgentSpan): boolean {
  const isOfNextCall = callId === undefined && layer === "tool_decision" && earlier.layer === "tool_result";
  return layer !== earlier.layer && !isOfNextCall;
}

/** The receiver cannot recognise a log record that is sent again among other neighbours. */
function withoutCopies(spans: readonly AgentSpan[]): AgentSpan[] {
  const identityOf = (span: AgentSpan): unknown => {
    const { loggedCall, endNs, agentEvent } = span;
    return loggedCall === undefined ? span : `${endNs} ${JSON.stringify(agentEvent)}`;
  };
  return Array.from(Map.groupBy(spans, identityOf).values(), (copies) => copies[0] as AgentSpan);
}

/** The span of a prompt lasts for its whole turn. */
function timeOf({ agentEvent, startNs, endNs }: AgentSpan): bigint {
  return agentEvent.kind === "prompt" ? startNs : endNs;
}

/** Of a tool's records, the result has more than the decision, and the span of the call more than those of its phases. A refusal has no tokens. */
function rankOf({ loggedCall, agentEvent: { layer = "" } }: AgentSpan): number {
  if (layer === "api_refusal") return 4;
  return (loggedCall === undefined ? 2 : 0) + Number(/decision$|^tool\./.test(layer));
}

function speakerKeyOf({ layers: [{ agentEvent }] }: SessionEvent): string | undefined {
  return agentEvent.speaker ?? agentEvent.agent;
}

function requestIdOf({ layers }: SessionEvent): string | undefined {
  return layers.find(({ agentEvent }) => agentEvent.requestId !== undefined)?.agentEvent.requestId;
}

function lastBegun(calls: readonly SessionEvent[], fromNs: bigint, toNs: bigint): SessionEvent | undefined {
  const last = calls[firstIndexWhere(calls.length, (at) => (calls[at]?.startNs ?? 0n) > toNs) - 1];
  return last !== undefined && last.startNs >= fromNs ? last : undefined;
}
