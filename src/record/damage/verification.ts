/**
 * Hashing everything that is stored of a log anew: entries against their hashes, the tree above them against what is
 * stored of it, the whole against what was signed. Holds one page at a time.
 *
 * @module
 */

import type { Hasher } from "../../core/hasher.ts";
import type { Clock } from "../../core/ports.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { DamageList } from "./damage-list.ts";
import { ErasureRecords } from "./erasure-records.ts";
import { checkKeys, isDamage, judgePage, type PageCost, pageCost, readRawPage } from "./verification-page.ts";
import { type Verdict, VerificationSums } from "./verification-rows.ts";
import { checkShort, type ShortContext } from "./verification-short.ts";
import { type FullSubtree, VerificationTree } from "./verification-tree.ts";
import type { ContextTable } from "../ledger/context-state.ts";
import { type MayReadTogether, readTogether } from "./read-together.ts";
import { fromStoreError } from "../ledger/store-failure.ts";
import {
  type Head,
  nodeLogId,
  type SignedHead,
  type Store,
  type StoredContext,
} from "../ledger/store-port.ts";
import { signedHeadOf } from "../proofs/checkpoints.ts";
import { subtreeWidth } from "../proofs/completed-subtrees.ts";
import type { VerifyStep } from "../proofs/integrity.ts";

export interface VerificationParts {
  readonly store: Pick<Store, "head" | "read" | "subtreeRoots" | "signedHead"> & MayReadTogether;
  /** Undefined if only the store knows the heads. */
  readonly contexts: Pick<ContextTable, "peek"> | undefined;
  readonly clock: Pick<Clock, "yield">;
  readonly hasher: Hasher;
  readonly damage: Pick<DamageList, "load" | "verified" | "troubled">;
}

/** A step, with what it cost to read. */
export type MeasuredStep =
  | Exclude<VerifyStep, { kind: "progress" }>
  | (Extract<VerifyStep, { kind: "progress" }> & { readonly cost: PageCost });

/** So many entries in a row that cannot be read are the device rather than the entries. */
const unreadableMax = 256;

export class Verification {
  readonly #parts: VerificationParts;
  readonly #running = new Set<Interruption>();

  constructor(parts: VerificationParts) {
    this.#parts = parts;
  }

  /** Entries were taken out of a context, or of any: what is found of it may be half of one history and half of another. */
  interrupt(contextId?: string): void {
    for (const run of this.#running) if (run.contextId === (contextId ?? run.contextId)) run.isCut = true;
  }

  /**
   * Verifies one log as it is now; entries appended meanwhile are not in it. Marks entries that are damaged, and takes
   * the marks off others. Begins anew if a load replaces the log, or another history stands; ends without a result when `signal` fires. Throws
   * LedgerError.
   */
  async *verify(contextId: string, signal: AbortSignal | undefined): AsyncGenerator<VerifyStep, void> {
    try {
      yield* this.steps(contextId, signal);
    } catch (error) {
      throw fromStoreError(error);
    }
  }

  /** Like `verify`, and throws StoreError. */
  async *steps(contextId: string, signal: AbortSignal | undefined): AsyncGenerator<MeasuredStep, void> {
    const { store, damage } = this.#parts;
    await damage.load();
    let isOver = false;
    while (!isOver) {
      const interruption = { contextId, isCut: false };
      this.#running.add(interruption);
      try {
        // Signed before, so that it cannot be ahead of the head.
        const signed = await signedHeadOf(store, contextId, this.#parts.hasher);
        const heads = await this.#headsOf(contextId);
        const run = new LogVerification(this.#parts, contextId, heads, signed);
        const isCurrent = async (): Promise<boolean> => {
          const { head } = await this.#headsOf(contextId);
          const hasShrunk = (head?.latest ?? 0) < (heads.head?.latest ?? 0);
          return head?.log === heads.head?.log && !hasShrunk && !interruption.isCut;
        };
        isOver = yield* run.steps(signal, isCurrent);
      } finally {
        this.#running.delete(interruption);
      }
    }
  }

  /**
   * Checks contexts of one page each, without the set-up of `steps`. Returns the cost of each that is intact, and undefined for each
   * that needs `steps`. Marks nothing. Throws StoreError, but not for damage.
   */
  async screen(listed: readonly StoredContext[]): Promise<(PageCost | undefined)[]> {
    const { store, contexts } = this.#parts;
    // Asked at once, so that a database answers with one statement.
    const [signedHeads = []] = await readTogether(store, [
      () => Promise.allSettled(listed.map(({ contextId }) => store.signedHead(contextId))),
    ]);
    const readable = listed.flatMap(({ contextId, head }, index): ShortContext[] => {
      const signed = signedHeads[index];
      if (signed?.status !== "fulfilled") return [];
      return [{ contextId, head: contexts?.peek(contextId)?.local ?? head, signed: signed.value }];
    });
    const costs = await checkShort(this.#parts, readable);
    return listed.map(({ contextId }) => costs.get(contextId));
  }

  /** Does not put the context in memory: a walk over all contexts would drive out those in use. */
  async #headsOf(contextId: string): Promise<Heads> {
    const state = this.#parts.contexts?.peek(contextId);
    if (state !== undefined) {
      const { head, local, shared } = state;
      return { head, local, isFollower: shared !== undefined && shared.holders > 1 && !shared.isWritable };
    }
    const local = await this.#parts.store.head(contextId);
    return { head: local, local };
  }
}

/** How far entries may be seen, and how far there are any. */
interface Heads {
  readonly head: Head | undefined;
  readonly local: Head | undefined;
  /** Such a copy gets erased entries before the record of their erasure. */
  readonly isFollower?: boolean;
}

/** Tells a running verification that the entries are not those any more that it began with. */
interface Interruption {
  readonly contextId: string;
  isCut: boolean;
}

/** Returns a verification of a store without a ledger: what is found is told to the caller, and kept nowhere. */
export function bareVerification(store: VerificationParts["store"], hasher: Hasher): Verification {
  const nothing = async (): Promise<void> => {};
  const damage = { load: nothing, verified: nothing, troubled: () => {} };
  const clock = { yield: () => new Promise<void>((resolve) => setImmediate(resolve)) };
  return new Verification({ store, contexts: undefined, clock, hasher, damage });
}

/** The verification of one log, up to the head it has at the beginning. */
class LogVerification {
  readonly #contextId: string;
  readonly #parts: VerificationParts;
  readonly #heads: Heads;
  readonly #signed: SignedHead | undefined;
  /** Of the stored hashes, as the stored nodes and the signed root are. */
  readonly #tree: VerificationTree;
  /** Of the hashes of what was read, from the first difference on. */
  #actual: VerificationTree | undefined;
  readonly #sums = new VerificationSums();
  readonly #records: ErasureRecords | undefined;
  #lastDamaged = 0;
  #unreadable = 0;
  #damaged = 0;
  /** The first thing found to be wrong above the entries. */
  #trouble: string | undefined;

  constructor(parts: VerificationParts, contextId: string, heads: Heads, signed: SignedHead | undefined) {
    this.#parts = parts;
    this.#contextId = contextId;
    this.#heads = heads;
    this.#signed = signed;
    this.#records =
      heads.isFollower === true ? undefined : new ErasureRecords(parts.store, heads.head?.log ?? 0);
    this.#tree = new VerificationTree(parts.hasher);
  }

  /** Returns false if that is no more what the context has, as `isCurrent` tells. */
  async *steps(
    signal: AbortSignal | undefined,
    isCurrent: () => Promise<boolean>,
  ): AsyncGenerator<MeasuredStep, boolean> {
    const { clock, damage } = this.#parts;
    const { log, latest } = this.#heads.head ?? { log: 0, latest: 0 };
    let after = 0;
    while (after < latest) {
      if (signal?.aborted === true) return true;
      const page = await this.#verifyPage({ log, after, through: latest }, isCurrent);
      if (page === undefined) return false;
      after = page.through;
      yield* page.steps;
      await clock.yield();
    }
    const headProblems = this.#headProblems();
    if (headProblems.length > 0 && !(await isCurrent())) return false;
    for (const detail of headProblems) yield this.#found(0, detail);
    // What stands above damaged entries was not looked at.
    if (this.#trouble !== undefined || this.#lastDamaged === 0)
      damage.troubled(this.#contextId, this.#trouble);
    const root = (this.#actual ?? this.#tree).root();
    yield { kind: "result", head: { size: latest, root }, damaged: this.#damaged };
    return true;
  }

  /** Returns undefined if the log is no longer current. Not a generator, which would keep the rows while its caller waits. */
  async #verifyPage(
    range: { readonly log: number; readonly after: number; readonly through: number },
    isCurrent: () => Promise<boolean>,
  ): Promise<{ readonly through: number; readonly steps: readonly MeasuredStep[] } | undefined> {
    const { store, hasher, damage } = this.#parts;
    const { log, after } = range;
    const page = await readRawPage(store, range);
    const rowVerdicts = judgePage(this.#contextId, page, after, hasher);
    const keys = await checkKeys(store, log, rowVerdicts);
    // The rows of a replaced log are deleted only after the head has moved.
    if (!(await isCurrent())) return undefined;
    const verdicts = rowVerdicts.map((verdict) => ({
      ...verdict,
      problem: verdict.problem ?? keys.misplaced.get(verdict.sequence),
    }));
    const damaged = verdicts.flatMap(({ sequence, problem }) =>
      problem === undefined ? [] : [{ sequence, detail: problem }],
    );
    const intact = verdicts.filter(({ problem }) => problem === undefined).map(({ sequence }) => sequence);
    await damage.verified(this.#contextId, log, { damaged, intact });
    const steps = damaged.map((each) => this.#found(each.sequence, each.detail));
    if (keys.unreadable !== undefined) steps.push(this.#found(0, keys.unreadable));
    this.#countUnreadable(verdicts, page.unreadable);
    const treeProblems = await this.#grow(verdicts, log);
    const unrecorded = await this.#records?.firstUnrecorded(verdicts);
    if (unrecorded !== undefined)
      treeProblems.push(`entry ${unrecorded} is erased, and no entry records that`);
    if (treeProblems.length > 0 && !(await isCurrent())) return undefined;
    for (const detail of treeProblems) steps.push(this.#found(0, detail));
    const cost = pageCost(page, after, keys);
    steps.push({ kind: "progress", verified: page.through, total: range.through, cost });
    return { through: page.through, steps };
  }

  #found(sequence: number, detail: string): MeasuredStep {
    this.#damaged += 1;
    if (sequence === 0) this.#trouble ??= detail;
    return { kind: "damage", sequence, detail };
  }

  /** Throws the error of the store if it cannot read anything any more. */
  #countUnreadable(verdicts: readonly Verdict[], unreadable: ReadonlyMap<number, Error>): void {
    for (const { sequence } of verdicts) {
      const error = unreadable.get(sequence);
      this.#unreadable = error === undefined ? 0 : this.#unreadable + 1;
      if (error !== undefined && this.#unreadable >= unreadableMax) throw error;
    }
  }

  /**
   * Adds leaves, and returns what is wrong with the signed root and with the subtrees that they complete over intact leaves. What is
   * not stored of the tree is computed by those who need it.
   */
  async #grow(verdicts: readonly Verdict[], log: number): Promise<string[]> {
    const subtrees: FullSubtree[] = [];
    let rootProblem: string | undefined;
    for (const { sequence, stored, actual, problem, content } of verdicts) {
      if (problem !== undefined) this.#lastDamaged = sequence;
      if (problem !== undefined && !sameBytes(stored, actual)) this.#actual ??= this.#tree.copy();
      this.#actual?.add(actual);
      for (const subtree of this.#tree.add(stored)) {
        const firstSequence = subtree.index * subtreeWidth ** subtree.level + 1;
        if (this.#lastDamaged < firstSequence) subtrees.push(subtree);
      }
      if (content !== undefined) this.#sums.add(content);
      const { size, root } = this.#signed ?? {};
      if (sequence !== size || root === undefined || this.#lastDamaged > 0) continue;
      if (!sameBytes(this.#tree.root(), root))
        rootProblem = `the first ${size} entries do not have the root that was signed for them`;
    }
    const problems: string[] = [];
    for (const { level, index, root } of subtrees) {
      const name = `the tree's node ${index} on level ${level}`;
      try {
        const stored = await this.#parts.store.subtreeRoots(log, level, index, 1);
        if (stored.length > 0 && !sameBytes(stored, root))
          problems.push(`${name} is not that of its entries`);
      } catch (error) {
        if (!isDamage(error)) throw error;
        problems.push(`${name} cannot be read: ${error.message}`);
      }
    }
    if (rootProblem !== undefined) problems.push(rootProblem);
    return problems;
  }

  #headProblems(): string[] {
    const problems: string[] = [];
    const { head, local } = this.#heads;
    const { size } = this.#signed ?? { size: 0 };
    // After a restart it may not be known yet that what was signed is committed.
    const latest = Math.max(head?.latest ?? 0, local?.latest ?? 0);
    if (size > latest) problems.push(`size ${size} was signed, and there are ${latest} entries`);
    if (head === undefined || this.#lastDamaged > 0 || this.#contextId === nodeLogId) return problems;
    // What the head says is of all entries, seen or not.
    if (head.latest < latest) return problems;
    const problem = this.#sums.problemOf(head);
    return problem === undefined ? problems : [...problems, problem];
  }
}
