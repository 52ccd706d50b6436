/**
 * Compares what clients were told with what the ledger has at the end.
 *
 * @module
 */

import { duplicates, foreigners, lost, torn, unfitHashes } from "../trials/check/entries.ts";
import type { Appended, Observed, Seen } from "../trials/check/history.ts";
import { outOfOrder } from "../trials/check/order.ts";
import { changedAcknowledgements } from "../trials/check/permanence.ts";
import { prefixRoots } from "../trials/check/prefix-roots.ts";
import { gapsInCopies, wrongRoots } from "../trials/check/replicas.ts";
import { watchViolations } from "../trials/check/watches.ts";
import type { Append, FailedCall, FollowedOrder, History, Signed } from "./history.ts";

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

/** The rules that also hold for a cluster. */
const sharedRules: readonly (readonly [Kind, (observed: Observed) => readonly string[]])[] = [
  ["lost", lost],
  ["lost", changedAcknowledgements],
  ["doubled", duplicates],
  ["unasked", foreigners],
  ["torn-batch", torn],
  ["out-of-order", gapsInCopies],
  ["out-of-order", outOfOrder],
  ["watch-differs", watchViolations],
  ["damage", unfitHashes],
  ["damage", wrongRoots],
];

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
  for (const id of new Set([...stored.keys(), ...history.appends.map(({ contextId }) => contextId)])) {
    const observed = observedOf(history, id);
    for (const [kind, rule] of sharedRules) for (const detail of rule(observed)) add(id, [[kind, detail]]);
  }
  for (const [id, signed] of Map.groupBy(history.checkpoints, ({ contextId }) => contextId))
    add(id, checkCheckpoints(signed, stored.get(id)?.entries));
  for (const { contextId, events } of history.watches)
    if (events.some(({ kind }) => kind === "reset")) add(contextId, [["watch-reset", "a watch was reset"]]);
  if (history.order !== undefined) add("", checkFollowedOrder(history.order, stored));
  for (const failure of history.failures) add(failure.contextId, checkFailure(failure));
  for (const { contextId, wanted, hash } of history.reads)
    if (hash !== wanted.contentHash)
      add(contextId, [["stale-read", `entry ${wanted.sequence} was read as ${hash ?? "missing"}`]]);
  for (const { contextId, flaw } of history.proofs)
    if (flaw !== undefined) add(contextId, [["invalid-proof", flaw]]);
  if (history.damage !== undefined) add("", [["damage", history.damage]]);
  return findings;
}

/** A reset is a finding of its own kind, which a control may allow. */
function observedOf({ appends, watches, stored }: History, id: string): Observed {
  const own = <Item extends { readonly contextId: string }>(items: Iterable<Item>): Item[] =>
    [...items].filter(({ contextId }) => contextId === id);
  return {
    sent: own(appends).flatMap(entriesOf),
    watches: own(watches),
    finals: own(stored.values()),
    resetsMax: Infinity,
  };
}

/** Returns the entries once for each answer, since all answers must hold. What was refused must not be there. */
function entriesOf({ contextId, payloads, sentMs, answers, isRefused }: Append): Appended[] {
  if (isRefused) return [];
  return (answers.length > 0 ? answers : [[]]).flatMap((answer, nth) =>
    payloads.map((payload, index) => ({
      ...{ contextId, payload, firstSentMs: sentMs, batch: `${payloads[0]}, answer ${nth + 1},` },
      ...(answer[index] && { acknowledged: answer[index] }),
    })),
  );
}

/** Entries of the log of logs cannot be read: its checkpoints are linked by proofs alone. */
function* checkCheckpoints(all: readonly Signed[], stored: readonly Seen[] | undefined): Found {
  const rootAt = stored && prefixRoots(stored);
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

function* checkFollowedOrder({ entries, resets }: FollowedOrder, stored: History["stored"]): Found {
  if (resets > 0) yield ["watch-reset", `the order got another id ${resets} times`];
  const followed = Map.groupBy(entries, ({ contextId }) => contextId);
  for (const [contextId, copy] of stored) {
    const { length } = copy.entries;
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
