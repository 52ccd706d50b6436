/**
 * Compares what clients were told with what the ledger has at the end.
 *
 * @module
 */

import type { Append, FailedCall, FollowedOrder, History, Signed, Stored, Watch } from "./history.ts";
import { prefixRoots } from "./prefix-roots.ts";

export type Kind =
  | "lost"
  | "doubled"
  | "out-of-order"
  | "torn-batch"
  /** An entry that nobody sent, or that was refused. */
  | "unasked"
  /** A server does not know what another one has acknowledged. */
  | "stale-read"
  | "error-at-client"
  | "watch-differs"
  | "watch-reset"
  /** The order over all contexts lacks an entry, repeats one, or has one out of turn. */
  | "order-differs"
  | "invalid-proof"
  | "inconsistent-checkpoint"
  | "new-generation"
  | "damage";

export interface Finding {
  readonly kind: Kind;
  readonly contextId: string;
  readonly detail: string;
}

type Found = Iterable<readonly [Kind, detail: string]>;

/** All that a client may hear of a fault. */
const passing = new Set([
  "UNREACHABLE",
  "DEADLINE_EXCEEDED",
  "STORAGE_RESTARTING",
  "SHUTTING_DOWN",
  "OUTCOME_UNKNOWN",
  "WATCH_RESTARTED",
]);
/** Clients ask only for what they were told exists. */
const missing = new Set([
  "CONTEXT_NOT_FOUND",
  "HISTORY_REPLACED",
  "SEQUENCE_ABOVE_HEAD",
  "SEQUENCE_NOT_IN_TREE",
  "SIZE_OUT_OF_RANGE",
]);

export function check(history: History): Finding[] {
  const findings: Finding[] = [];
  const add = (contextId: string, found: Found): void => {
    for (const [kind, detail] of found) findings.push({ kind, contextId, detail });
  };
  const { stored } = history;
  const appends = Map.groupBy(history.appends, ({ contextId }) => contextId);
  for (const id of new Set([...stored.keys(), ...appends.keys()])) {
    add(id, checkEntries(appends.get(id) ?? [], stored.get(id) ?? []));
    add(id, checkOrder(appends.get(id) ?? [], stored.get(id) ?? []));
  }
  for (const [id, signed] of Map.groupBy(history.checkpoints, ({ contextId }) => contextId))
    add(id, checkCheckpoints(signed, stored.get(id)));
  for (const watch of history.watches)
    add(watch.contextId, checkWatch(watch, stored.get(watch.contextId) ?? []));
  if (history.order !== undefined) add("", checkFollowedOrder(history.order, stored));
  for (const failure of history.failures) add(failure.contextId, checkFailure(failure));
  for (const { contextId, wanted, hash } of history.reads)
    if (hash !== wanted.hash)
      add(contextId, [["stale-read", `entry ${wanted.sequence} was read as ${hash ?? "missing"}`]]);
  for (const { contextId, flaw } of history.proofs)
    if (flaw !== undefined) add(contextId, [["invalid-proof", flaw]]);
  if (history.damage !== undefined) add("", [["damage", history.damage]]);
  return findings;
}

function* checkEntries(appends: readonly Append[], stored: readonly Stored[]): Found {
  const byPayload = Map.groupBy(stored, ({ payload }) => payload);
  const asked = new Set(appends.flatMap(({ payloads, isRefused }) => (isRefused ? [] : payloads)));
  for (const [payload, copies] of byPayload) {
    const where = `${payload} is at ${copies.map(({ sequence }) => sequence).join(" and ")}`;
    if (copies.length > 1) yield ["doubled", where];
    if (!asked.has(payload)) yield ["unasked", where];
  }
  for (const { payloads, answers } of appends) {
    for (const [index, payload] of payloads.entries()) {
      const copies = byPayload.get(payload) ?? [];
      const told = answers.map(({ places }) => places[index]);
      if (
        !told.every((place) =>
          copies.some(({ sequence, hash }) => sequence === place?.sequence && hash === place.hash),
        )
      )
        yield [
          "lost",
          `${payload} was acknowledged at ${told.map((place) => place?.sequence).join(" and ")}`,
        ];
    }
    const starts = new Set(
      payloads.map((payload, index) => (byPayload.get(payload)?.[0]?.sequence ?? Infinity) - index),
    );
    if (starts.size > 1) yield ["torn-batch", `${payloads.join(" ")} do not follow each other`];
  }
}

/** Sequences have no gaps, and no entry stands before one that was acknowledged before it was sent. */
function* checkOrder(appends: readonly Append[], stored: readonly Stored[]): Found {
  const appendOf = new Map(appends.flatMap((append) => append.payloads.map((payload) => [payload, append])));
  let before = 0;
  let lastSentMs = 0;
  for (const { sequence, hash, payload } of stored) {
    if (sequence !== before + 1) yield ["out-of-order", `entry ${sequence} follows ${before}`];
    const { answers = [], sentMs = 0 } = appendOf.get(payload) ?? {};
    if (answers.some(({ atMs, places }) => atMs < lastSentMs && places.some((place) => place.hash === hash)))
      yield ["out-of-order", `${payload} at ${sequence} follows an entry that was sent after its answer`];
    before = sequence;
    lastSentMs = Math.max(lastSentMs, sentMs);
  }
}

/** Entries of the log of logs cannot be read: its checkpoints are linked by proofs alone. */
function* checkCheckpoints(all: readonly Signed[], stored: readonly Stored[] | undefined): Found {
  const rootAt = stored && prefixRoots(stored.map(({ hash }) => hash));
  for (const [origin, signed] of Map.groupBy(all, (one) => one.origin)) {
    const isCurrent = origin === all.at(-1)?.origin;
    if (!isCurrent) yield ["new-generation", `${origin} has ended`];
    let before: Signed | undefined;
    let hasLeftHistory = false;
    for (const one of signed) {
      const { size, root } = one;
      const fits = rootAt === undefined || rootAt(size) === root;
      if (before !== undefined && size <= before.size && root !== before.root)
        yield ["inconsistent-checkpoint", `${origin} of size ${size} follows another of size ${before.size}`];
      // A generation that has ended may have signed what was lost, but not what took its place.
      else if (isCurrent ? !fits : fits && hasLeftHistory)
        yield ["inconsistent-checkpoint", `${origin} of size ${size} is of another history`];
      hasLeftHistory ||= !fits;
      before = one;
    }
  }
}

function* checkWatch({ entries, resets }: Watch, stored: readonly Stored[]): Found {
  if (resets > 0) yield ["watch-reset", `a watch was reset ${resets} times`];
  const wrong = entries.findIndex(
    ({ sequence, hash }, i) => sequence !== stored[i]?.sequence || hash !== stored[i].hash,
  );
  if (wrong >= 0) yield ["watch-differs", `entry ${wrong + 1} of a watch is not the stored one`];
  else if (entries.length < stored.length)
    yield ["watch-differs", `a watch has ${entries.length} of ${stored.length} entries`];
}

function* checkFollowedOrder({ entries, resets }: FollowedOrder, stored: History["stored"]): Found {
  if (resets > 0) yield ["watch-reset", `the order got another id ${resets} times`];
  const followed = Map.groupBy(entries, ({ contextId }) => contextId);
  for (const [contextId, { length }] of stored) {
    const own = followed.get(contextId) ?? [];
    const wrong = own.findIndex(({ sequence }, index) => sequence !== index + 1);
    if (wrong >= 0) yield ["order-differs", `entry ${own[wrong]?.sequence} of ${contextId} follows ${wrong}`];
    else if (own.length !== length)
      yield ["order-differs", `the order has ${own.length} of ${length} entries of ${contextId}`];
  }
}

function* checkFailure({ reason, message }: FailedCall): Found {
  if (!passing.has(reason))
    yield [missing.has(reason) ? "stale-read" : "error-at-client", `${reason}: ${message}`];
}
