import { othersAlive } from "../rules/view.ts";
import type { StagedExtension } from "./incoming-rows.ts";
import type { DamagedContext, RepairOutcome } from "./repairs.ts";
import { sameEpoch } from "../rules/epoch.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { copiesRequired } from "../../core/write-copies.ts";
import type { ContextReplica } from "./context-replica.ts";
import { askHolding, logFailure, type ReplicationParts, RetriedWork } from "./parts.ts";
import type { ReplicationInside } from "./replication-inside.ts";
import { type RepairTiming, repairTiming, replicationTiming } from "./timing.ts";
import type { PeerRow } from "../rules/peer-messages.ts";
import { delay } from "../../system/tasks/delay.ts";

type RepairKeeperParts = Omit<ReplicationInside, "locations">;

/**
 * Repairs what is found to be damaged on this node, one entry after the other, with what other replicas have: at once when it is
 * found, and again and again while nobody has what is needed.
 */
export class RepairKeeper extends RetriedWork {
  readonly #parts: RepairKeeperParts;
  readonly #timing: RepairTiming;
  readonly #forget: () => void;
  readonly #rewriter: Rewriter;
  /** Contexts in which something is wrong that no tree explains: they are not read again and again. */
  readonly #hopeless = new Set<string>();
  /** Contexts that were rebuilt for what no tree explains, and did not verify since: once is enough to see if that helps. */
  readonly #rewritten = new Set<string>();

  constructor(parts: RepairKeeperParts, timing = repairTiming) {
    super(parts, timing, "a round of repairs failed");
    this.#parts = parts;
    this.#timing = timing;
    this.#rewriter = new Rewriter({ ...parts, signal: this.signal });
    this.#forget = parts.replicas.repairs.onFound(() => {
      this.#hopeless.clear();
      this.wake();
    });
    // Marks of earlier runs.
    this.wake();
  }

  override stop(): void {
    super.stop();
    this.#forget();
  }

  /** Returns true if nothing is left that can be repaired. */
  protected async work(): Promise<boolean> {
    const { replicas, contexts, log } = this.#parts;
    let isDone = true;
    for (const damaged of await replicas.repairs.contexts()) {
      if (this.isStopped) return true;
      const { contextId } = damaged;
      try {
        if (!(await contexts.use(contextId, (replica) => this.#repairCopy(replica, damaged)))) isDone = false;
      } catch (error) {
        logFailure(log, "a context was not repaired", error, { context: contextId });
        isDone = false;
      }
    }
    return isDone;
  }

  async #repairCopy(replica: ContextReplica, { sequences, isTroubled }: DamagedContext): Promise<boolean> {
    let isDone = true;
    let isUnwritable = this.#parts.replicas.repairs.isUncuttable(replica.contextId);
    for (const sequence of sequences) {
      if (this.isStopped) return true;
      const outcome = await this.#repairEntry(replica, sequence);
      if (outcome === "unwritable") isUnwritable = true;
      if (outcome !== "intact") isDone = false;
      await delay(this.#parts.clock, this.#timing.pauseMs);
    }
    // Where the copy is, the file is damaged.
    if (isUnwritable) return await this.#rewriter.rewrite(replica, sequences);
    if (!isTroubled || !isDone) return isDone;
    return await this.#repairTree(replica);
  }

  async #repairEntry(replica: ContextReplica, sequence: number): Promise<RepairOutcome["kind"]> {
    const { counts, log, view, replicas } = this.#parts;
    const { contextId, state } = replica;
    const { outcome, from } = await tryRows(this.#parts, replica, sequence, (row, isVouched) =>
      replica.alone(() => replicas.repairs.repair(state, sequence, row, isVouched)),
    );
    if (outcome.kind !== "intact") {
      counts.repairs.failures += 1;
      log.debug("a damaged entry was not repaired", { context: contextId, sequence, outcome: outcome.kind });
      return outcome.kind;
    }
    if (!outcome.isWritten) return outcome.kind;
    if (outcome.isNewLeaf) await replica.treeChanged();
    counts.repairs.entries += 1;
    const node = from === undefined ? {} : { node: view.nameOf(from) };
    log.info("a damaged entry was repaired", { contextId, sequence, ...node });
    return outcome.kind;
  }

  async #repairTree(replica: ContextReplica): Promise<boolean> {
    const { counts, log, replicas } = this.#parts;
    const { contextId, state, shared } = replica;
    if (this.#hopeless.has(contextId)) return true;
    if (this.#rewriter.isResting(contextId)) return false;
    const { written, damaged } = await replicas.repairs.repairTree(state, (work) => replica.alone(work));
    if (written > 0) {
      await replica.treeChanged();
      counts.repairs.nodes += written;
      log.info("damaged nodes of a tree were computed again", { contextId, nodes: written });
    }
    // They are marked now, and repaired before the tree is looked at again.
    if (damaged > 0) return false;
    const verifies = async (): Promise<boolean> => {
      if (!(await replicas.repairs.verifyAll(state, this.signal))) return this.isStopped;
      this.#rewritten.delete(contextId);
      return true;
    };
    if (await verifies()) return true;
    // It may lie in how the entries are found, in the head, or where the tree would be: rebuilt once, that is seen.
    if (shared !== undefined && !this.#rewritten.has(contextId)) {
      if (!(await this.#rewriter.rewrite(replica, []))) return false;
      this.#rewritten.add(contextId);
      if (await verifies()) return true;
    }
    counts.repairs.failures += 1;
    this.#hopeless.add(contextId);
    return true;
  }
}

interface Offer {
  readonly nodeId: string;
  readonly row: PeerRow;
}

/**
 * Tries what is here, then the other replicas that are alive, one after the other; what is received is one entry of each at
 * most. Resolves with the last outcome, and whose entry it is now, if what was here was not enough. Rejects with LedgerError if this
 * node's storage fails.
 */
async function tryRows(
  parts: ReplicationParts,
  replica: ContextReplica,
  sequence: number,
  attempt: (row: PeerRow | undefined, isVouched: boolean) => Promise<RepairOutcome>,
): Promise<{ readonly outcome: RepairOutcome; readonly from?: string }> {
  const { view, peers, log } = parts;
  const { contextId, terms } = replica;
  // Nothing comes of further tries.
  const isSettled = ({ kind }: RepairOutcome): boolean => kind === "intact" || kind === "unwritable";
  let outcome = await attempt(undefined, false);
  if (isSettled(outcome)) return { outcome };
  const offers: Offer[] = [];
  for (const nodeId of othersAlive(view, terms?.holders ?? [])) {
    try {
      const range = { contextId, after: sequence - 1, through: sequence, bytesMax: 1 };
      const { rows } = await peers.call(nodeId, "rows", range, { timeoutMs: replicationTiming.askMs });
      const [row] = rows;
      if (row === undefined) continue;
      outcome = await attempt(row, false);
      if (isSettled(outcome)) return { outcome, from: nodeId };
      if (outcome.kind === "unproven") offers.push({ nodeId, row });
    } catch (error) {
      logFailure(log, "another replica did not send an entry", error, { node: view.nameOf(nodeId) });
    }
  }
  for (const { nodeId, row } of offers) {
    if (!(await isVouched(parts, replica, sequence, row, offers))) continue;
    outcome = await attempt(row, true);
    if (isSettled(outcome)) return { outcome, from: nodeId };
  }
  return { outcome };
}

/**
 * Returns if it is certain that the history of this node had this entry, though nothing that is left here tells: one who has
 * it follows the same writer, or both had committed it, under rules by which that never changes; or most replicas have it.
 */
async function isVouched(
  parts: ReplicationParts,
  { contextId, terms, committed }: ContextReplica,
  sequence: number,
  { contentHash }: PeerRow,
  offers: readonly Offer[],
): Promise<boolean> {
  if (terms === undefined) return false;
  const isFinal = parts.rules.writeCopies !== "1" && committed >= sequence;
  const answers = offers
    .filter(({ row }) => sameBytes(row.contentHash, contentHash))
    .map(async ({ nodeId }) => await askHolding(parts, nodeId, contextId).catch(() => undefined));
  const having = (await Promise.all(answers)).flatMap((holding) =>
    holding === undefined || holding.leaving || holding.latest < sequence ? [] : [holding],
  );
  if (having.some(({ accepted }) => sameEpoch(accepted, terms.accepted))) return true;
  const votes = having.filter((holding) => holding.committed >= sequence).length;
  return votes >= (isFinal ? 1 : copiesRequired("majority", terms.holders.length));
}

export interface RewriterParts extends Omit<ReplicationInside, "locations" | "contexts"> {
  /** Aborted when nothing is to be written any more. */
  readonly signal: AbortSignal;
}

/** A copy that could not be written is left alone for so long; doubles each time up to the maximum. */
const restMsMin = 60_000;
const restMsMax = 3_600_000;

/**
 * Rebuilds whole copies, at another place of the ledger file: where they were, the file is damaged, so that entries cannot be
 * repaired there, or not be found. Does not try in vain again and again: each costs as much as a load of the whole context.
 */
export class Rewriter {
  readonly #parts: RewriterParts;
  readonly #resting = new Map<string, { readonly untilMs: number; readonly forMs: number }>();

  constructor(parts: RewriterParts) {
    this.#parts = parts;
  }

  /** Whether a copy could not be written lately, so that it is not tried. */
  isResting(contextId: string): boolean {
    const { untilMs = 0 } = this.#resting.get(contextId) ?? {};
    return this.#parts.clock.monotonicMs() < untilMs;
  }

  /**
   * Takes what is intact from here and the rest from other replicas, and puts it in the place of what was there, in one commit.
   * `damaged` are entries that are known to be. Returns false, with everything as it was, if that cannot be done now. Never rejects.
   */
  async rewrite(replica: ContextReplica, damaged: readonly number[]): Promise<boolean> {
    const { counts, log } = this.#parts;
    const { contextId } = replica;
    if (this.isResting(contextId)) return false;
    try {
      for (const sequence of damaged)
        if ((await this.#rowsAfter(replica, sequence - 1, sequence)) === undefined) return this.#failed();
      // A replica that did not answer, or a history that changed meanwhile, says nothing against the next try.
      if (!(await this.#rebuild(replica))) return this.#failed();
      await replica.treeChanged();
    } catch (error) {
      logFailure(log, "a copy was not rebuilt", error, { context: contextId });
      return this.#rest(contextId);
    }
    this.#resting.delete(contextId);
    counts.repairs.copies += 1;
    log.info("a copy was rebuilt, because the ledger file is damaged where it was", { contextId });
    return true;
  }

  #rest(contextId: string): false {
    const forMs = Math.min(restMsMax, 2 * (this.#resting.get(contextId)?.forMs ?? restMsMin / 2));
    this.#resting.set(contextId, { untilMs: this.#parts.clock.monotonicMs() + forMs, forMs });
    return this.#failed();
  }

  #failed(): false {
    this.#parts.counts.repairs.failures += 1;
    return false;
  }

  async #rebuild(replica: ContextReplica): Promise<boolean> {
    const { replicas, signal } = this.#parts;
    const { state, shared } = replica;
    const { cuts } = state;
    if (shared === undefined) return false;
    const staged = replicas.stage(state, { isAnew: true });
    const isSame = (): boolean => state.cuts === cuts && !signal.aborted;
    const copyThrough = (through: number): Promise<boolean> => this.#copy(replica, staged, through, isSame);
    try {
      // What is committed stays what it is; only what follows is copied while nothing may change it.
      do if (!(await copyThrough(replica.committed))) return false;
      while (replica.committed - staged.latest > limits.replicaPageEntries);
      return await replica.alone(async () => {
        shared.pausedBy.add(staged);
        try {
          await shared.idle();
          const { local } = state;
          if (local === undefined || !isSame() || !(await copyThrough(local.latest))) return false;
          await staged.publish({ ...shared.replica, digestItem: undefined });
          await replicas.repairs.rewritten(state, local.log);
          return true;
        } finally {
          shared.pausedBy.delete(staged);
        }
      }, true);
    } finally {
      await staged.discard();
    }
  }

  /** Adds entries up to `through`. Returns false if one of them is not to be had, or the copy is not the same any more. */
  async #copy(
    replica: ContextReplica,
    staged: StagedExtension,
    through: number,
    isSame: () => boolean,
  ): Promise<boolean> {
    while (staged.latest < through) {
      const rows = isSame() ? await this.#rowsAfter(replica, staged.latest, through) : undefined;
      if (rows === undefined || rows.length === 0) return false;
      await staged.add(rows);
      await this.#parts.clock.yield();
    }
    return true;
  }

  /** Returns what is intact here, or the next entry as another replica has it; undefined if nobody does. */
  async #rowsAfter(
    replica: ContextReplica,
    after: number,
    through: number,
  ): Promise<readonly PeerRow[] | undefined> {
    const { repairs } = this.#parts.replicas;
    const { state } = replica;
    try {
      return await repairs.sound(state, { after, through, bytesMax: limits.replicaPageBytes });
    } catch (error) {
      if (!(error instanceof LedgerError) || error.code !== "DATA_LOSS") throw error;
    }
    let found: readonly PeerRow[] | undefined;
    await tryRows(this.#parts, replica, after + 1, async (row, isVouchedFor) => {
      if (row === undefined) return { kind: "unproven" };
      const outcome = await repairs.prove(state, after + 1, row, isVouchedFor);
      if (outcome.kind === "intact") found = [row];
      return outcome;
    });
    return found;
  }
}
