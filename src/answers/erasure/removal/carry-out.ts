/**
 * Erases the parts of plans, and plans again until none is left.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  type ContextErasure,
  ContextErasureSchema,
  type EraseResponse,
} from "../../../gen/converge/ledger/v1/erasure_pb.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import { withOnlyTraces } from "../subject/only-traces.ts";
import { contextsOf, type Part, wholeContextsOf } from "../model/parts.ts";
import { type Chat, partsOf, type Plan } from "../model/chat.ts";
import { planOf } from "../subject/plan.ts";
import { usersIn } from "../model/conversation-users.ts";
import type { Range } from "../model/ranges.ts";
import type { Erasure, ErasurePort } from "../model/port.ts";
import { requireScopes } from "../model/scopes.ts";
import { withRemainingQuotes } from "../shared-ids/refused-traces.ts";
import { withoutOthersTurns } from "../shared-ids/sparing.ts";
import { erasureKey } from "../../../core/erasure.ts";
import { lookUpLanes, mayErase } from "../model/reads.ts";

/** How often a conversation is planned again while it gets new entries. */
const roundsMax = 6;
/** From this round on, a part that has grown since its plan is erased up to its head. */
const firstForcedRound = 2;
/** At most so many are erased at once: chats, contexts of all these together, and ranges of one context. */
const chatsMax = 16;
const contextsMax = 256;
const rangesMax = 256;

export type Erased = AsyncGenerator<ContextErasure, void>;

/** Each plan of a chat leads to the earlier ones, so it is begun only when these are erased. */
export async function* carryOutChats(erasure: Erasure, chats: readonly Chat[]): Erased {
  for (let group of independentGroups(chats))
    while (group.length > 0) {
      const firsts = group.flatMap((plans) => plans.slice(0, 1));
      const stopped = yield* carryOut(erasure, firsts);
      group = group
        .filter((plans) => plans.length > 1 && !plans.some((plan) => stopped.includes(plan)))
        .map((plans) => plans.slice(1));
    }
}

/** Takes plans without a context in common. Returns those that another user's entries have stopped. */
async function* carryOut(erasure: Erasure, plans: readonly Plan[]): AsyncGenerator<ContextErasure, Plan[]> {
  const { port } = erasure;
  // Erased parts are erased again once: the answer says whether all nodes have finished.
  const left = new Map(
    plans.map((plan) => [
      plan,
      plan.parts.filter((part) => !part.isErased || mayErase(port, part.contextId)),
    ]),
  );
  const stopped: Plan[] = [];
  for (let round = 0; round < roundsMax && left.size > 0; round += 1) {
    yield* eraseParts(erasure, [...left.values()], round >= firstForcedRound);
    const replans = Array.from(
      left.keys(),
      (plan) => async () => [plan, await plannedAgain(erasure, plan)] as const,
    );
    for (const [plan, next] of await lookUpLanes.all(replans)) {
      requireScopes(port, next.parts);
      const parts = next.parts.filter(({ isErased }) => !isErased);
      left.set(plan, parts);
      if (parts.length === 0) left.delete(plan);
      else if (await hasNewUser(erasure, plan, next)) {
        port.gaps.add(newUserGap(plan.id));
        left.delete(plan);
        stopped.push(plan);
      }
    }
  }
  for (const { id } of left.keys())
    port.gaps.add(`${id} keeps getting entries; stop its writer, and repeat the erasure`);
  return stopped;
}

function newUserGap(id: string): string {
  return `another user has written to ${id} during its erasure; check it with a dry run`;
}

async function plannedAgain(erasure: Erasure, former: Plan): Promise<Plan> {
  const { id, source, trace, lastTrace, takes, refusedTraces, person, quotingTraces } = former;
  let plan = await planOf(erasure, { id, source, trace, lastTrace, takes, refusedTraces });
  // Otherwise the person's words may be erased unread, and a new user stops the erasure.
  if (person?.isCompared === true) plan = await withoutOthersTurns(erasure, plan, person);
  if (quotingTraces !== undefined) plan = await withRemainingQuotes(erasure, plan, quotingTraces);
  return erasure.request.onlyTraces === true ? await withOnlyTraces(erasure.port, plan) : plan;
}

async function hasNewUser({ port, request }: Erasure, former: Plan, next: Plan): Promise<boolean> {
  const { otherUsers = [], person } = former;
  if (request.user === undefined && person === undefined) return false;
  const users = next.sparedTurns === undefined ? await usersIn(port, next) : (next.otherUsers ?? []);
  return users.some(
    (user) => user !== request.user && !otherUsers.includes(user) && person?.users.has(user) !== true,
  );
}

/** Erases parts outside conversations. If one has changed, `planAgain` gives the rest. Without it, each goes up to its head. */
export async function* carryOutParts(
  erasure: Erasure,
  planned: readonly Part[],
  planAgain?: () => Promise<readonly Part[]>,
): Erased {
  for (let [parts, round] = [planned, 0]; ; round += 1) {
    const isForced = planAgain === undefined || round >= firstForcedRound;
    const left = contextsOf(parts.filter(({ size }) => size !== undefined));
    for await (const erased of eraseParts(erasure, [parts], isForced)) {
      left.delete(erased.contextId);
      yield erased;
    }
    if (isForced || left.size === 0) return;
    const whole = wholeContextsOf(parts);
    const isSharedNow = ({ contextId, ranges }: Part): boolean =>
      ranges !== undefined && whole.has(contextId);
    const next = await planAgain();
    for (const { contextId } of next.filter(isSharedNow)) erasure.port.gaps.add(newUserGap(contextId));
    parts = next.filter((part) => !isSharedNow(part));
    requireScopes(erasure.port, parts);
  }
}

/** Erases the lists side by side, each in its order. Nothing runs while the consumer has a result. */
async function* eraseParts(erasure: Erasure, lists: readonly (readonly Part[])[], isForced: boolean): Erased {
  const batchMax = Math.floor(contextsMax / Math.min(chatsMax, lists.length));
  let running = lists.map((parts) => stepsOf(erasure, batchesOf(parts, batchMax), isForced));
  while (running.length > 0) {
    const steps = await inLanes(running, chatsMax, (each) => each.next());
    yield* steps.flatMap(({ value }) => value ?? []);
    running = running.filter((_, at) => steps[at]?.done === false);
  }
}

/** Unless forced, it stops before a part that has changed since the plan: a trace may be shared by now, and a pointer may be new. */
async function* stepsOf(
  erasure: Erasure,
  batches: readonly (readonly Part[])[],
  isForced: boolean,
): AsyncGenerator<ContextErasure[], undefined> {
  const hasChanged = async ({ contextId, size }: Part): Promise<boolean> =>
    size !== undefined && (await erasure.port.stateOf(contextId))?.size !== size;
  for (const batch of batches) {
    const changed = await Promise.all(batch.map(hasChanged));
    if (changed.includes(true) && !isForced) return;
    const [first] = batch;
    if (first?.ranges === undefined)
      yield await inLanes(batch, batch.length, (part) =>
        eraseWhole(erasure, part, changed[batch.indexOf(part)]),
      );
    else
      for (let at = 0; at < first.ranges.length; at += rangesMax)
        yield await eraseRanges(erasure, first.contextId, first.ranges.slice(at, at + rangesMax));
  }
}

/** A pending record cannot wait for the consumer: the stream may break, or another lane fail, before it has the result. */
async function eraseAndRemember(
  { port, request, notePending }: Erasure,
  contextId: string,
  range: Range | "all",
  onlyRecords?: boolean,
): Promise<EraseResponse> {
  const result = await port.erase(contextId, range, request.reason ?? "", onlyRecords);
  if (result.pending.length > 0) await notePending?.({ contextId, sequence: Number(result.recordSequence) });
  return result;
}

async function eraseWhole(erasure: Erasure, part: Part, hasChanged = false): Promise<ContextErasure> {
  const { port } = erasure;
  const { contextId, role, hasPointers, size = 1n } = part;
  // A newer pointer must stay for the next plan.
  let result = await eraseAndRemember(
    erasure,
    contextId,
    hasPointers && hasChanged ? { from: 1n, to: size } : "all",
  );
  // The receiver keeps out the spans after the record, but not those between the erased range and the record.
  if (role === "trace" && result.recordSequence > result.toSequence + 1n)
    result = await eraseAndRemember(erasure, contextId, "all");
  if (role === "trace" && (await hasUnplannedEntries(port, part, result.toSequence)))
    port.gaps.add(`${contextId} got records during its erasure, which are erased too; check whose they were`);
  return create(ContextErasureSchema, { contextId, result });
}

async function eraseRanges(
  erasure: Erasure,
  contextId: string,
  ranges: readonly Range[],
): Promise<ContextErasure[]> {
  const results = await Array.fromAsync(ranges, (range, at) =>
    eraseAndRemember(erasure, contextId, range, at < ranges.length - 1),
  );
  const pending = results.at(-1)?.pending ?? [];
  return results.map((result) => create(ContextErasureSchema, { contextId, result: { ...result, pending } }));
}

/** Cuts the chats into groups in which no two have a context in common. */
function* independentGroups(chats: readonly Chat[]): Generator<(readonly Plan[])[], void> {
  const group: (readonly Plan[])[] = [];
  const taken = new Set<string>();
  for (const chat of chats) {
    const contextIds = contextsOf(partsOf([chat]));
    if (group.length === chatsMax || !contextIds.isDisjointFrom(taken)) {
      yield group.splice(0);
      taken.clear();
    }
    group.push(chat.plans);
    for (const contextId of contextIds) taken.add(contextId);
  }
  yield group;
}

/** Adjacent whole contexts of one role do not lead to each other, so their order is free. */
export function batchesOf(parts: readonly Part[], batchMax: number): Part[][] {
  const isFree = ({ role, ranges, leadsToRest }: Part): boolean =>
    ranges === undefined && leadsToRest !== true && role !== "service";
  const batches: Part[][] = [];
  for (const part of parts) {
    const batch = batches.at(-1) ?? [];
    const [first] = batch;
    if (first?.role === part.role && isFree(first) && isFree(part) && batch.length < batchMax)
      batch.push(part);
    else batches.push([part]);
  }
  return batches;
}

/** Tells if entries beyond the plan are erased. The records of concurrent erasures do not count: a double click makes two. */
async function hasUnplannedEntries(port: ErasurePort, part: Part, erasedTo: bigint): Promise<boolean> {
  const { contextId, size, isErased } = part;
  if (isErased === true || size === undefined || erasedTo <= size) return false;
  const records = await port.sequencesOf(contextId, erasureKey, erasedTo + 1n);
  return records.filter((sequence) => sequence > size).length < erasedTo - size;
}
