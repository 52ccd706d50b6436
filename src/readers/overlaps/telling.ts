/**
 * A conversation as it is compared with others, and the keys by which those that may tell the same events find each other.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { serviceOf } from "../agents.ts";
import { isCodingAgent } from "../formats/coding-agents.ts";
import type { Row } from "../rows/row.ts";
import type { StepRow } from "../rows/step-rows.ts";
import { isStoppedCall } from "../stops.ts";
import { prefixWordsOf } from "../twins/prefixes.ts";
import { isDistinctive, markAt } from "../twins/step-marks.ts";

export interface Telling {
  readonly row: Row;
  /** `lone` is a trace without a conversation id. */
  readonly side: "stored" | "named" | "lone";
  /** The prefix that its spans were sent with. Undefined for a stored conversation. */
  readonly tracePrefix: string | undefined;
  /** The words of its prefix. All keys have them, so no tenant's rows are among the candidates of another. */
  readonly tenant: string;
  readonly service: string;
  readonly hasText: boolean;
  /** The calls of models, by their response ids and by their tokens. */
  readonly calls: ReadonlyMap<string, readonly ToldCall[]>;
}

export interface ToldCall {
  readonly step: StepRow;
  readonly position: number;
  /** The mark of its response id, if that is random. */
  readonly id: number | undefined;
  /** For the comparison by tokens: `inner` may be the span of an SDK or a gateway, and `outer` one without an id around it. */
  readonly layer: "inner" | "outer" | undefined;
  readonly needsOtherService?: true;
}

export interface SoughtKeys {
  /** If one telling seeks a key of another, the other seeks one of its keys too. */
  readonly sought: readonly string[];
  /** The part of `sought` for the comparison by tokens. */
  readonly soughtByTokens: ReadonlySet<string>;
}

/** A framework may store an answer only at the end of its turn. */
export const apartMsMax: number = 5 * 60_000;
/** A key has the period of its call, because a cache gives one id for months. */
const periodMs = 60 * 60_000;
/** All failures of an outage have one name, so the comparison by tokens has short periods. The longer one is for slow calls. */
const layerPeriodsMs = { quick: 4000, slow: 64_000 } as const;
/** Tracers round their times. */
export const roundingMs = 2;
const idPrefix = "id ";

/** Returns undefined for a row that can have no overlaps. A coding agent's traces have the id of its session. */
export function tellingOf(row: Row): Telling | undefined {
  const { id, source, kind, gap } = row;
  if (kind !== "conversation" || source === undefined || gap?.cause === "damaged" || isCodingAgent(source))
    return undefined;
  const side = source !== "otel" ? "stored" : tracePrefixOf(id) === undefined ? "named" : "lone";
  const hasText = hasTextIn(row);
  const calls = new Map<string, ToldCall[]>();
  for (const [position, step] of row.steps.entries()) {
    if (step.kind !== "model") continue;
    const mark = step.marks[markAt.responseId] ?? 0;
    const callId = isDistinctive(mark) ? mark : undefined;
    const call = { step, position, id: callId, layer: layerOf(step, callId, side, hasText) };
    if (callId !== undefined) calls.getOrInsert(idNameOf(callId), []).push(call);
    if (call.layer !== undefined) calls.getOrInsert(usageNameOf(step), []).push(call);
    // A gateway records a failure as fully as its client does, and may itself be the client of another.
    if (!isUnfinished(step) || call.layer === undefined) continue;
    if (call.layer === "outer" || (hasText && !hasResponse(call))) {
      const layer = call.layer === "outer" ? "inner" : "outer";
      calls.get(usageNameOf(step))?.push({ ...call, layer, needsOtherService: true });
    }
  }
  return {
    row,
    side,
    tracePrefix: side === "stored" ? undefined : sentPrefixOf(id),
    tenant: [...prefixWordsOf(row).chosen].sort().join("/"),
    service: side === "stored" ? "" : serviceOf(row),
    hasText,
    calls,
  };
}

/** Returns the prefix that the spans of a traced conversation were sent with. */
export function sentPrefixOf(id: string): string {
  return tracePrefixOf(id) ?? id.replace(/[^/]+\/[^/]+$/, "");
}

/** Tells if a conversation has words of a person or a model. */
export function hasTextIn({ steps }: Pick<Row, "steps">): boolean {
  return steps.some(({ marks }) => Boolean(marks[markAt.text]));
}

export function heldKeysOf({ row, side, tenant, calls }: Telling): string[] {
  const held = new Set<string>();
  for (const [name, named] of calls)
    for (const call of named)
      if (isNamedById(call, name))
        held.add(
          eventKeyOf(tenant, side === "stored" ? "stored" : "traced", name, periodOf(call.step.timeMs)),
        );
      else for (const key of layerKeysOf(tenant, call, "held")) held.add(key);
  const { lastAnswer, repeated = [] } = row.history ?? {};
  if (lastAnswer !== undefined) held.add(eventKeyOf(tenant, "answer", lastAnswer));
  for (const { mark } of repeated) held.add(eventKeyOf(tenant, "history", mark));
  return [...held];
}

export function soughtKeysOf({ row, side, tenant, calls }: Telling): SoughtKeys {
  const [sought, soughtByTokens] = [new Set<string>(), new Set<string>()];
  // A stored conversation and a traced one with an id are joined by their names.
  const otherSides = side === "lone" ? ["traced", "stored"] : ["traced"];
  for (const [name, named] of calls)
    for (const call of named)
      if (isNamedById(call, name)) {
        const [first, last] = [
          periodOf(call.step.timeMs - apartMsMax),
          periodOf(call.step.timeMs + apartMsMax),
        ];
        for (const other of otherSides)
          for (let period = first; period <= last; period++)
            sought.add(eventKeyOf(tenant, other, name, period));
      } else for (const key of layerKeysOf(tenant, call, "sought")) soughtByTokens.add(key);
  const { lastAnswer, repeated = [] } = row.history ?? {};
  if (lastAnswer !== undefined) sought.add(eventKeyOf(tenant, "history", lastAnswer));
  for (const { mark } of repeated) sought.add(eventKeyOf(tenant, "answer", mark));
  return { sought: [...sought, ...soughtByTokens], soughtByTokens };
}

function isNamedById({ id }: ToldCall, name: string): boolean {
  return id !== undefined && name.startsWith(idPrefix);
}

function periodOf(timeMs: number): number {
  return Math.floor(timeMs / periodMs);
}

function eventKeyOf(tenant: string, kind: string, name: string | number, period?: number): string {
  return `${tenant} ${kind} ${name} ${period ?? ""}`;
}

/** An inner call has the periods of its end, and an outer call all in which one of its inner calls may end. */
export function layerKeysOf(tenant: string, { step, layer }: ToldCall, use: "held" | "sought"): string[] {
  const name = `${tenant} ${(layer === "inner") === (use === "held") ? "inner" : "outer"} ${usageNameOf(step)}`;
  const keysOf = (lengthMs: number, fromMs: number, toMs: number): string[] => {
    const [first, last] = [Math.floor(fromMs / lengthMs), Math.floor(toMs / lengthMs)];
    return Array.from({ length: last - first + 1 }, (_, nth) => `${name} ${lengthMs} ${first + nth}`);
  };
  const { timeMs, durationMs = 0 } = step;
  const { quick, slow } = layerPeriodsMs;
  if (layer === "inner") return [quick, slow].flatMap((lengthMs) => keysOf(lengthMs, timeMs, timeMs));
  const reachMs = Math.min(durationMs + 2 * roundingMs, apartMsMax);
  return keysOf(reachMs <= 4 * quick ? quick : slow, timeMs - reachMs, timeMs + roundingMs);
}

function layerOf(
  step: StepRow,
  id: number | undefined,
  side: Telling["side"],
  hasText: boolean,
): ToldCall["layer"] {
  const isComparable = (step.tokens?.input ?? 0) > 0 || isUnfinished(step);
  if (side === "stored" || step.durationMs === undefined || !isComparable) return undefined;
  if (side === "lone" && (id !== undefined || !hasText)) return "inner";
  return id === undefined || !hasResponse({ id, step }) ? "outer" : undefined;
}

/** An SDK tries again after a failure, so an outer call may have many inner calls that got no response. Their id may be the request's. */
export function hasResponse({ id, step }: Pick<ToldCall, "id" | "step">): boolean {
  return !isUnfinished(step) || (id !== undefined && step.tokens !== undefined);
}

function idNameOf(id: number): string {
  return idPrefix + id;
}

export function usageNameOf(step: StepRow): string {
  return isUnfinished(step) ? "failed" : `tokens ${step.tokens?.input} ${step.tokens?.output}`;
}

/** A call that its client has stopped is a failure to the gateway. */
export function isUnfinished(step: StepRow): boolean {
  return step.status === "error" || isStoppedCall(step);
}
