/**
 * What an error of a forwarded call says about what was done.
 *
 * @module
 */

import type { RetryBounds } from "../replication/timing.ts";
import { withSameKey } from "../replication/refusals.ts";
import { hasReason, ofContext } from "../rules/failures.ts";
import type { ClusterView } from "../rules/view.ts";
import { backoffMs } from "../../core/backoff.ts";
import { type ErrorFacts, LedgerError, quote } from "../../core/errors.ts";
import type { ClusterParts } from "./cluster-parts.ts";
import { delay } from "../../system/tasks/delay.ts";

/** Reasons of errors that are only given before anything is written: the same append may be sent again. */
const nothingWritten: ReadonlySet<string> = new Set([
  // Replication and the ledger refuse before they plan an entry.
  "NOT_HOME",
  "NO_HOME",
  "NOT_JOINED",
  "TOO_FEW_COPIES",
  "BEING_COPIED",
  "DEPOSED",
  // The commit had no entry of it, or was none.
  "HEAD_MOVED",
  "STORAGE_RESTARTING",
  // This node's part in the cluster does not run.
  "REPLICATION_RESTARTING",
  // Given here.
  "HOME_NOT_READY",
  "HOME_UNREACHABLE",
  "HOME_DISPUTED",
  // Another node takes no more calls just now.
  "PEER_BUSY",
]);

/** Likewise. Another holder takes over as soon as these are known, if there is one that can write. */
const storageFailed: ReadonlySet<string> = new Set(["DISK_FULL", "STORAGE_FAILED"]);

/** Reasons that another attempt does not change. */
const lasting: ReadonlySet<string> = new Set(["MIN_COPIES_NOT_REACHED", "DATA_DIRECTORY_COPIED"]);

/** Reasons for which it may be looked for another home, or for another copy to read. */
const homeless: ReadonlySet<string> = new Set([
  ...["NOT_HOME", "NO_HOME", "NOT_JOINED", "DEPOSED", "PEER_BUSY"],
  ...["HOME_NOT_READY", "HOME_UNREACHABLE", "HOME_DISPUTED"],
]);

/** Tells if an append that failed so may be sent again; one that carries idempotency keys may be after almost anything. */
export function mayAppendAgain(
  error: unknown,
  isIdempotent: boolean,
  parts: { readonly view: Pick<ClusterView, "roster" | "isAlive" | "canWrite"> },
): boolean {
  if (!(error instanceof LedgerError)) return false;
  const { code, facts } = error;
  if (nothingWritten.has(facts.reason)) return true;
  if (storageFailed.has(facts.reason)) {
    const { view } = parts;
    return view.roster().some((nodeId) => view.isAlive(nodeId) && view.canWrite(nodeId));
  }
  return isIdempotent && code === "UNAVAILABLE" && !lasting.has(facts.reason);
}

/** Tells if a read that failed so found nobody who answers for the home. */
export function isHomeless(error: unknown): boolean {
  return error instanceof LedgerError && homeless.has(error.facts.reason);
}

/** Tells if what this node knows of a context's holders, or another node, is out of date. */
export function isMisrouted(error: unknown): boolean {
  return hasReason(error, "NOT_HOME", "HOME_DISPUTED");
}

export function isUnreachable(error: unknown): boolean {
  return hasReason(error, "HOME_UNREACHABLE");
}

/** Returns what a call comes to that `peers` could not bring to a node, or whose answer was lost. */
export function callFailure(error: unknown, { node, writes }: { node: string; writes: boolean }): unknown {
  if (!(error instanceof LedgerError)) return error;
  switch (error.facts.reason) {
    case "PEER_UNREACHABLE":
    case "PEER_STARTING":
      return homeUnreachable(node, error);
    case "PEER_LOST":
    case "PEER_TIMEOUT":
    case "PEER_CANCELLED":
      return writes ? answerLost(node, error) : homeUnreachable(node, error);
    default:
      return error;
  }
}

/** Returns what other nodes are told of an error: what happened between this node and a third one is no concern of theirs. */
export function toldToPeer(error: unknown): unknown {
  const isOfThird = error instanceof LedgerError && callFailure(error, { node: "", writes: true }) !== error;
  return isOfThird ? answerLost("another node", error) : error;
}

/**
 * Returns what an append comes to whose last attempt failed with `error`. If nobody knows what became of an `earlier` one, that
 * counts more than that the last wrote nothing.
 */
export function afterAttempts(earlier: unknown, error: unknown): unknown {
  if (!hasReason(earlier, "OUTCOME_UNKNOWN") || !(error instanceof LedgerError)) return error;
  const mayPass = error.code === "UNAVAILABLE" || error.code === "RESOURCE_EXHAUSTED";
  return mayPass && error.facts.reason !== "MIN_COPIES_NOT_REACHED" ? earlier : error;
}

/** Returns what it is to a client that its entry was written, and that something went wrong then. */
export function afterAppend(error: unknown): unknown {
  if (!(error instanceof LedgerError)) return error;
  if (["MIN_COPIES_NOT_REACHED", "OUTCOME_UNKNOWN"].includes(error.facts.reason)) return error;
  const text = `the entry is written, but it is not known on how many nodes: ${error.message}`;
  return unavailable(text, { reason: "OUTCOME_UNKNOWN", remedy: withSameKey }, error);
}

/** Returns what a failed takeover is to those who wait for it: nothing of theirs was written. */
export function beforeAppend(contextId: string, error: unknown): unknown {
  if (!(error instanceof LedgerError)) return error;
  if (nothingWritten.has(error.facts.reason) || storageFailed.has(error.facts.reason)) return error;
  const text = `the leader of context ${quote(contextId)} is not ready: ${error.message}`;
  return unavailable(text, { reason: "HOME_NOT_READY", ...ofContext(contextId) }, error);
}

function homeUnreachable(node: string, cause: LedgerError): LedgerError {
  const facts = { reason: "HOME_UNREACHABLE", value: node, remedy: "try again" };
  return unavailable(`node ${node} is not reached`, facts, cause);
}

function answerLost(node: string, cause: LedgerError): LedgerError {
  const text = `the connection to node ${node} was lost before it answered; the entry may or may not have been written`;
  return unavailable(text, { reason: "OUTCOME_UNKNOWN", value: node, remedy: withSameKey }, cause);
}

/** Every node that a call came to takes another one for the home. `views` says who takes whom. */
export function disputed(contextId: string, views: string): LedgerError {
  const facts = { reason: "HOME_DISPUTED", field: "context_id", value: views.slice(0, 512) };
  const text = `the nodes disagree about the leader of context ${quote(contextId)}: ${views}`;
  return unavailable(text, { ...facts, remedy: "try again" });
}

/** Resolves with what `local` says at the home; that there is no such entry is not sure unless the copy `isCurrent`. */
export async function asHome<Output>(
  isCurrent: boolean,
  local: () => Output | Promise<Output>,
): Promise<Output> {
  return await Promise.try(local).catch((error: unknown) => {
    throw hasReason(error, "SEQUENCE_ABOVE_HEAD") && !isCurrent ? notCurrent(error) : error;
  });
}

/** Returns UNAVAILABLE: an entry that this node does not show may have been acknowledged. */
export function notCurrent(cause: unknown): LedgerError {
  const text = "this node does not know yet what is committed of the context";
  return unavailable(text, { reason: "HOME_NOT_READY", remedy: "try again", retryAfterMs: 500 }, cause);
}

/** Returns UNAVAILABLE. A node that is stopping or was paused may be behind without knowing it, even as the leader. */
export function shorterThanKnown(contextId: string): LedgerError {
  const text = `context ${quote(contextId)} has fewer entries than were listed: the replica that answered is behind, or the history was replaced`;
  const remedy = "try again; if that fails too, start again from the beginning";
  return unavailable(text, { reason: "HOME_NOT_READY", ...ofContext(contextId), remedy });
}

function unavailable(text: string, facts: ErrorFacts, cause?: unknown): LedgerError {
  return new LedgerError("UNAVAILABLE", text, { retryAfterMs: 200, ...facts }, { cause });
}

interface Patience {
  /** Nothing is tried again after so long. */
  readonly forMs: number;
  readonly mayRepeat: (error: unknown) => boolean;
  /** Prepares the next attempt after an error, such as by asking who leads a context now. */
  readonly prepare: (error: unknown) => Promise<void>;
}

/** Resolves with what the first attempt that succeeds does; rejects with the last error. Waits between attempts, longer each time. */
export async function askAgain<Answer>(
  { clock, random, timing }: Pick<ClusterParts, "clock" | "random"> & { readonly timing: RetryBounds },
  ask: () => Promise<Answer>,
  { forMs, mayRepeat, prepare }: Patience,
): Promise<Answer> {
  const giveUpMs = clock.monotonicMs() + forMs;
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await ask();
    } catch (error) {
      if (!mayRepeat(error)) throw error;
      const backoff = { firstMs: timing.retryMsMin, maxMs: timing.retryMsMax };
      const waitMs = backoffMs(backoff, attempt + 1, random);
      if (clock.monotonicMs() + waitMs >= giveUpMs) throw error;
      await delay(clock, waitMs);
      await prepare(error);
    }
  }
}
