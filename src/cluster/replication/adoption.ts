import { hasReason } from "../rules/failures.ts";
import { commonPrefix, moved, peerDamaged } from "./difference.ts";
import type { Follower } from "./follower.ts";
import { packedHashes } from "./incoming-rows.ts";
import type { LocalCopy } from "./local-copy.ts";
import { fewEntries } from "./timing.ts";
import { compareEpochs, type Epoch, sameEpoch } from "../rules/epoch.ts";
import type { AdoptRequest, PeerRow, Position } from "../rules/peer-messages.ts";
import type { ForkRecord, Replica } from "../store/tables.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { frontierRoot } from "../../core/merkle/frontier.ts";
import { delay } from "../../system/tasks/delay.ts";

/**
 * Takes the history of another node: finds where it parts from this node's, archives what is beyond, and pulls the rest,
 * which counts when all of it is here and has the root that was promised. Cost: O(log n) hashes and what is missing.
 * Holds a turn only while something is written. Throws LedgerError, with the history of this node as it was or shorter; as
 * it was if histories seem to differ because one of them is damaged.
 */
export async function adopt(copy: Follower, from: string, request: AdoptRequest): Promise<void> {
  const { target, epoch } = request;
  const { parts, state, turns } = copy;
  const compared = (own: AdoptRequest["target"]): Promise<number> => commonPrefix(copy, from, target, own);
  const written = (): Replica => {
    const committed = Math.min(target.latest, request.committed);
    return copy.accepted(request.holders, epoch, Math.max(copy.terms?.committed ?? 0, committed));
  };
  // What this node took as the leader until now may be on its way to the disk: it is not the sender's.
  await copy.shared?.idle();
  const own = await copy.position();
  // Within one epoch there is one writer: what is here is the beginning of its history, or goes beyond what it told.
  const accepted = copy.replica?.accepted;
  const isContinued = accepted !== undefined && sameEpoch(accepted, epoch);
  if (isContinued && own.latest > target.latest) return;
  if (isContinued && own.latest === target.latest) {
    if (sameBytes(own.root, target.root)) return;
    // Its history cannot differ, so a copy is damaged: this finds out which.
    await compared(own);
    throw wrongRoot(from, request);
  }
  const common = isContinued ? own.latest : await compared(own);
  if (own.latest > common) {
    const isFork = await turns.run(async () => {
      checkPromise(copy, epoch);
      await copy.shared?.idle();
      return await cut(copy, epoch, common);
    });
    if (isFork) copy.uses.counts.forks += 1;
    copy.uses.archived();
  }
  if (target.latest === common) {
    await turns.run(async () => {
      checkPromise(copy, epoch);
      // Rows of the writer that this node followed until now may have come meanwhile: they are not in that history.
      if (copy.latest !== common) throw moved(copy.contextId);
      await parts.replicas.save(state, written());
    });
    return;
  }
  const first = await pageAfter(copy, from, request, common);
  if (await leadsTo(copy, target, common, first)) {
    // All of it is one commit, which it shares with other contexts.
    await turns
      .run(async () => {
        checkPromise(copy, epoch);
        if (copy.latest !== common) throw moved(copy.contextId);
        await parts.replicas.extend(state, first, written());
      })
      .catch((error: unknown) => rowsRefused(copy, from, error));
    return;
  }
  if (copy.latest !== common) throw moved(copy.contextId);
  const staged = parts.replicas.stage(state);
  try {
    for await (const rows of pages(copy, from, request, common, first))
      await staged.add(rows).catch((error: unknown) => rowsRefused(copy, from, error));
    const { frontier } = staged;
    if (frontier === undefined || !sameBytes(frontierRoot(frontier, "rfc6962", parts.hasher), target.root)) {
      // If what was here before is not the beginning of that history, it is damaged here or there.
      if (common > 0) await compared(own);
      throw wrongRoot(from, request);
    }
    await turns.run(async () => {
      checkPromise(copy, epoch);
      await staged.publish(written());
    });
  } finally {
    await staged.discard();
  }
}

/** Tells if `rows`, after the first `common` entries of this copy, complete the history that ends at `target`. */
async function leadsTo(
  { parts: { hasher, replicas }, state }: LocalCopy,
  target: Position,
  common: number,
  rows: readonly PeerRow[],
): Promise<boolean> {
  if (common + rows.length !== target.latest) return false;
  const frontier = hasher.extend(await replicas.frontier(state, common), packedHashes(rows), "rfc6962");
  return sameBytes(frontierRoot(frontier, "rfc6962", hasher), target.root);
}

const rowsMs = 10_000;
/** How often a page is asked for again whose connection was lost: all that came before it is here, and would be copied again. */
const pageRetriesMax = 5;
const firstRetryMs = 100;

/** Yields everything after `common`, page by page, beginning with `first`. */
async function* pages(
  copy: LocalCopy,
  from: string,
  request: AdoptRequest,
  common: number,
  first: readonly PeerRow[],
): AsyncGenerator<readonly PeerRow[], void> {
  const { latest } = request.target;
  // If appends wait for the copy, no page is waited for that could be on its way.
  const isAwaited = latest - request.committed > fewEntries;
  let after = common;
  let coming: Promise<readonly PeerRow[]> | undefined = Promise.resolve(first);
  while (after < latest) {
    const rows: readonly PeerRow[] = await (coming ?? pageAfter(copy, from, request, after));
    checkPromise(copy, request.epoch);
    after += rows.length;
    coming = isAwaited && after < latest ? pageAfter(copy, from, request, after) : undefined;
    // Whoever stops before asks for it no more.
    coming?.catch(() => {});
    yield rows;
    await copy.parts.clock.yield();
  }
}

async function pageAfter(
  copy: LocalCopy,
  from: string,
  { target, epoch }: AdoptRequest,
  after: number,
): Promise<readonly PeerRow[]> {
  const { contextId } = copy;
  const { clock, peers, view } = copy.parts;
  const range = { contextId, after, through: target.latest, bytesMax: limits.replicaPageBytes };
  for (let retry = 0; ; retry += 1) {
    try {
      const { rows } = await peers.call(from, "rows", range, { timeoutMs: rowsMs });
      if (rows.length === 0 || rows.length > target.latest - after) throw outOfReach(contextId, from, after);
      return rows;
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      if (error.code === "DATA_LOSS") throw peerDamaged(contextId, from, error.message);
      const isLost = hasReason(error, "PEER_UNREACHABLE", "PEER_LOST");
      if (!isLost || retry === pageRetriesMax || !view.isAlive(from)) throw error;
    }
    await delay(clock, firstRetryMs * 2 ** retry);
    checkPromise(copy, epoch);
  }
}

/** Lets the other node look at an entry that is not what its hash says, so that it finds out about its copy. */
async function rowsRefused({ parts, contextId }: LocalCopy, from: string, error: unknown): Promise<never> {
  if (!(error instanceof LedgerError) || error.facts.reason !== "PEER_ROWS_INVALID") throw error;
  const { sequence = 1 } = error.facts;
  const range = { contextId, after: sequence - 1, through: sequence, bytesMax: 1 };
  await parts.peers.call(from, "rows", range, { timeoutMs: rowsMs }).catch(() => {});
  throw peerDamaged(contextId, from, error.message);
}

/**
 * Archives what this node has beyond `common`, because the history of `winner` stands. Nothing may be queued. Returns if some of
 * that was committed.
 */
export async function cut(copy: LocalCopy, winner: Epoch, common: number): Promise<boolean> {
  const { contextId, replica, latest, state } = copy;
  const { replicas, rules, log } = copy.parts;
  if (replica === undefined || latest <= common) return false;
  // Of what one copy is enough for, everything that is here counts: how far that is may not have been written yet.
  const isFork = Math.max(replica.committed, copy.committed) > common || rules.writeCopies === "1";
  const shorter = { ...replica, committed: Math.min(replica.committed, common), digestItem: undefined };
  const fork = isFork ? await forkRecord(copy, replica.accepted, winner, common) : undefined;
  log.debug("entries were superseded by another history", { context: contextId, after: common });
  if (isFork)
    log.warn("a fork was settled: acknowledged entries were superseded, and appended again", {
      entries: latest - common,
    });
  await replicas.truncate(state, common, { replica: shorter, fork });
  return isFork;
}

async function forkRecord(copy: LocalCopy, loser: Epoch, winner: Epoch, after: number): Promise<ForkRecord> {
  const { contextId, state, parts } = copy;
  const range = { after, through: after + limits.forkHashesMax, bytesMax: Number.MAX_SAFE_INTEGER };
  const rows = await parts.replicas.rows(state, range);
  const count = copy.latest - after;
  return {
    contextId,
    after,
    count,
    hashes: packedHashes(rows),
    winner,
    loser,
    foundAtNs: parts.clock.nowNs(),
  };
}

/** Throws UNAVAILABLE if a later writer was promised in the meantime. */
function checkPromise({ contextId, replica }: LocalCopy, epoch: Epoch): void {
  const promised = replica?.promised;
  if (promised === undefined || compareEpochs(promised, epoch) <= 0) return;
  throw refused("DEPOSED", `another node has taken over context ${quote(contextId)}`, { retryAfterMs: 100 });
}

function outOfReach(contextId: string, from: string, after: number): LedgerError {
  const text = `node ${from} does not have the entries after ${after} of context ${quote(contextId)} any more`;
  return refused("PEER_HISTORY_MOVED", text);
}

function wrongRoot(from: string, { contextId, target }: AdoptRequest): LedgerError {
  const text = `the ${target.latest} entries of context ${quote(contextId)} on node ${from} do not have the root it told`;
  return refused("PEER_ROOT_DIFFERS", text);
}
