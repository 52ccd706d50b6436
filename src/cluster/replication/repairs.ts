/**
 * Repairs what is damaged of this node's copies: with rows that others have, as far as it can be proven that they are what
 * was here, and with nodes of trees computed again.
 *
 * @module
 */

import { joinBytes } from "../../core/join-bytes.ts";
import type { PeerRequest } from "../peers/messages.ts";
import { pagesOf } from "./pages.ts";
import { asked } from "./incoming-rows.ts";
import { checkTree } from "./tree-check.ts";
import type { PeerRow } from "../rules/peer-messages.ts";
import type { ClusterWrite } from "../store/tables.ts";
import { assert } from "../../core/assert.ts";
import { isTimeBased } from "../../core/entry-id.ts";
import { type Hash, hashBytes, type Hasher } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import {
  checkKeys,
  isDamage,
  isFromDamage,
  judgePage,
  type RawPage,
  readRawPage,
  unlessDamage,
} from "../../record/damage/verification-page.ts";
import { judgeRows, type Verdict } from "../../record/damage/verification-rows.ts";
import type { ContextState } from "../../record/ledger/context-state.ts";
import { entryDamaged } from "../../record/ledger/data-loss.ts";
import type { LedgerInside } from "../../record/ledger/ledger.ts";
import { fromStoreError } from "../../record/ledger/store-failure.ts";
import {
  type CommitExtras,
  type NewRow,
  nodeLogId,
  type StoredEntry,
} from "../../record/ledger/store-port.ts";
import { subtreeWidth } from "../../record/proofs/completed-subtrees.ts";
import { emptyFrontier } from "../../core/merkle/frontier.ts";

/** Writes to a context that nobody else changes meanwhile. Rejects with LedgerError. */
type Write = (state: ContextState, extras: CommitExtras) => Promise<void>;

/** A context of this node with damage. */
export interface DamagedContext {
  readonly contextId: string;
  /** Of entries, ascending. */
  readonly sequences: readonly number[];
  /** True if something above the entries is wrong. */
  readonly isTroubled: boolean;
}

export type RepairOutcome =
  /** The entry is what it was, and its mark is gone; `isNewLeaf` if the tree had another hash of it. */
  | { readonly kind: "intact"; readonly isWritten: boolean; readonly isNewLeaf: boolean }
  /** Nothing was written: nothing here proves that the entry was this one. */
  | { readonly kind: "unproven" }
  /** Nothing was written: what was offered is no such entry. */
  | { readonly kind: "invalid"; readonly detail: string }
  /** It was written, and is not found as it should be. */
  | { readonly kind: "failed"; readonly detail: string }
  /** Nothing was written: the file is damaged where the entry would be. */
  | { readonly kind: "unwritable" };

/** An entry that is to take the place of a damaged one. */
interface Proven {
  readonly kind: "proven";
  readonly entry: NewRow;
  readonly isNewLeaf: boolean;
  /** By what is left here, and not because somebody vouches for it. */
  readonly isByOwn: boolean;
}

/** Entries of one copy. */
export type RowRange = Omit<PeerRequest<"rows">, "contextId">;

/** All methods throw LedgerError. Those that write leave it to the caller that nobody changes the context meanwhile. */
export class Repairs {
  readonly #parts: LedgerInside;
  readonly #write: Write;
  readonly #uncuttable = new Set<string>();
  #writes = 0;

  constructor(ledger: LedgerInside, write: Write) {
    this.#parts = ledger;
    this.#write = write;
  }

  /** How often something was written: who has read in between may have seen half of it. */
  get writes(): number {
    return this.#writes;
  }

  /** Calls `listener` when damage was found that was not known, until the returned function is called. */
  onFound(listener: () => void): () => void {
    return this.#parts.damage.onFound(listener);
  }

  /** Returns what is known to be damaged, the log of logs excepted: no other node has that. */
  async contexts(): Promise<readonly DamagedContext[]> {
    const { damage } = this.#parts;
    return await asked(async () => {
      await damage.load();
      const sequences = new Map<string, readonly number[]>();
      const owners = await this.#ownersOf(damage.byLog.filter(({ contextId }) => contextId === undefined));
      for (const each of damage.byLog) {
        const contextId = each.contextId ?? owners.get(each.log);
        if (contextId !== undefined && contextId !== nodeLogId) sequences.set(contextId, each.sequences);
      }
      const troubled = damage.troubledContexts.filter((contextId) => contextId !== nodeLogId);
      return [...new Set([...sequences.keys(), ...troubled])].map((contextId) => ({
        contextId,
        sequences: sequences.get(contextId) ?? [],
        isTroubled: troubled.includes(contextId),
      }));
    });
  }

  /**
   * Reads entries of this node's copy, seen or not, for somebody who relies on them: each was hashed again. Ends before the
   * first that is damaged, which is marked; throws DATA_LOSS if it would begin with one.
   */
  async sound(state: ContextState, { after, through, bytesMax }: RowRange): Promise<readonly StoredEntry[]> {
    const { damage, hasher } = this.#parts;
    const { log, latest } = state.local ?? { log: 0, latest: 0 };
    const last = Math.min(through, latest);
    if (after >= last) return [];
    return await asked(async () => {
      const page = await this.#page({ log, after, through: last, bytesMax });
      if (state.local?.log !== log) return [];
      const wrong = judgePage(state.id, page, after, hasher).filter(({ problem }) => problem !== undefined);
      const [first] = wrong;
      if (first === undefined) return page.rows;
      await damage.verified(state.id, log, { damaged: wrong.map(foundOf), intact: [] });
      const rows = page.rows.filter(({ sequence }) => sequence < first.sequence);
      if (rows.length === 0) throw entryDamaged(first.sequence);
      return rows;
    });
  }

  /** Takes note that a stored node of the tree is not what it was. */
  treeDamaged(state: ContextState, detail: string): void {
    this.#parts.proofs.trees.forget(state.local?.log ?? 0);
    this.#parts.damage.troubled(state.id, detail);
  }

  /** Notes that a truncation has met damage. The entries may all be intact: SQLite also reads the pages beside a deleted row. */
  cannotCut(state: ContextState): void {
    this.#uncuttable.add(state.id);
    this.treeDamaged(state, "superseded entries cannot be taken out, because the file is damaged there");
  }

  /** Tells if a copy must be written to another place before it can be truncated. */
  isUncuttable(contextId: string): boolean {
    return this.#uncuttable.has(contextId);
  }

  /**
   * Puts an entry right with what another node has, or, without a row, with what is left of it here. A row must have the hash that is
   * stored here for the entry, or that the bytes stored here have, or the one that leads to the stored node above it; unless somebody
   * vouches for it.
   */
  async repair(
    state: ContextState,
    sequence: number,
    offered: PeerRow | undefined,
    isVouched: boolean,
  ): Promise<RepairOutcome> {
    const { damage } = this.#parts;
    return await asked(async () => {
      const found = await this.#judge(state, sequence, offered, isVouched);
      if (found.kind !== "proven") return found;
      const { entry, isNewLeaf, isByOwn } = found;
      const { log } = entry;
      const repair: ClusterWrite = { kind: "repair", row: entry };
      const write = (): Promise<boolean> => this.#tryWrite(state, { also: [repair] });
      if (!(await this.#parts.repairOrder.repair(state, write))) return { kind: "unwritable" };
      const after = await this.#examine(state, log, sequence);
      if (after.verdict.problem !== undefined) return { kind: "failed", detail: after.verdict.problem };
      // The node above it, if there is one, is not that of its entries.
      const hasNodeAbove = Math.ceil(sequence / subtreeWidth) * subtreeWidth <= (state.local?.latest ?? 0);
      if (isNewLeaf && !isByOwn && hasNodeAbove)
        this.treeDamaged(state, `the tree's node above entry ${sequence} is not that of its entries`);
      await damage.verified(state.id, log, { damaged: [], intact: [sequence] });
      return { kind: "intact", isWritten: true, isNewLeaf };
    });
  }

  /** Tells whether a row is what a damaged entry was, as {@link repair} does, and writes nothing. */
  async prove(
    state: ContextState,
    sequence: number,
    row: PeerRow,
    isVouched: boolean,
  ): Promise<RepairOutcome> {
    return await asked(async () => {
      const found = await this.#judge(state, sequence, row, isVouched);
      // What is intact here need not be this row.
      if (found.kind === "intact") return { kind: "unproven" };
      return found.kind === "proven"
        ? { kind: "intact", isWritten: false, isNewLeaf: found.isNewLeaf }
        : found;
    });
  }

  /** All entries of a context are intact, and in another log than before. Resolves when its marks are gone. */
  async rewritten(state: ContextState, formerLog: number): Promise<void> {
    const { damage, proofs } = this.#parts;
    this.#writes += 1;
    this.#uncuttable.delete(state.id);
    proofs.trees.forget(formerLog);
    state.tree = undefined;
    damage.troubled(state.id, undefined);
    await damage.forget(formerLog);
  }

  /**
   * Rewrites nodes of the tree that are not those of the entries below, if these are sound. Returns how many nodes were written,
   * none if the file is damaged there, and how many entries were found to be damaged, which must be repaired first.
   */
  async repairTree(
    state: ContextState,
    alone: <T>(work: () => Promise<T>) => Promise<T>,
  ): Promise<{ readonly written: number; readonly damaged: number }> {
    const { local } = state;
    if (local === undefined) return { written: 0, damaged: 0 };
    const { log, latest: size } = local;
    return await asked(async () => {
      const { subtrees, damaged } = await checkTree(this.#parts, { contextId: state.id, log, size });
      if (damaged.length > 0)
        await this.#parts.damage.verified(state.id, log, { damaged: damaged.map(foundOf), intact: [] });
      if (subtrees.length === 0) return { written: 0, damaged: damaged.length };
      const written = await alone(async () => {
        if (state.local?.log !== log || state.local.latest < size) return 0;
        return (await this.#tryWrite(state, { subtrees })) ? subtrees.length : 0;
      });
      return { written, damaged: damaged.length };
    });
  }

  /** Verifies a whole context; returns if nothing above its entries is wrong any more. */
  async verifyAll(state: ContextState, signal: AbortSignal): Promise<boolean> {
    const { verification, damage } = this.#parts;
    try {
      for await (const _ of verification.steps(state.id, signal));
    } catch (error) {
      if (!isDamage(error)) throw fromStoreError(error);
      return false;
    }
    return damage.troubleOf(state.id) === undefined;
  }

  /** Finds out if an entry is damaged, and if what is offered is what it was; what is left here, if nothing is offered. */
  async #judge(
    state: ContextState,
    sequence: number,
    offered: PeerRow | undefined,
    isVouched: boolean,
  ): Promise<RepairOutcome | Proven> {
    const { hasher, damage } = this.#parts;
    const { log, latest } = state.local ?? { log: 0, latest: 0 };
    if (sequence > latest) return { kind: "intact", isWritten: false, isNewLeaf: false };
    const { row: own, verdict } = await this.#examine(state, log, sequence);
    if (verdict.problem === undefined) {
      await damage.verified(state.id, log, { damaged: [], intact: [sequence] });
      return { kind: "intact", isWritten: false, isNewLeaf: false };
    }
    const row = offered ?? own;
    if (row === undefined || !(row.wire instanceof Uint8Array)) return { kind: "unproven" };
    const { content, problem, stored: leaf } = judgeBytes(state.id, { ...row, sequence }, hasher);
    if (content === undefined || problem !== undefined) {
      if (offered === undefined) return { kind: "unproven" };
      return { kind: "invalid", detail: problem ?? "it cannot be read" };
    }
    const isOwn = verdict.content !== undefined && sameBytes(leaf, verdict.actual);
    const isByOwn =
      sameBytes(leaf, verdict.stored) ||
      // What lies here alone proves nothing about itself: its hash may be right and its bytes wrong.
      (offered !== undefined && isOwn) ||
      (await this.#leadsToNode(log, sequence, leaf).catch(unlessDamage)) === true;
    if (!isByOwn && !isVouched) return { kind: "unproven" };
    const { id, key, appendedAtNs } = content;
    const findableId = isTimeBased(id, appendedAtNs) ? undefined : id;
    const entry = { sequence, log, key, findableId, contentHash: leaf, wire: row.wire };
    return { kind: "proven", entry, isNewLeaf: !sameBytes(leaf, verdict.stored), isByOwn };
  }

  /** Writes, unless the file is damaged where that would be; returns if it could. */
  async #tryWrite(state: ContextState, extras: CommitExtras): Promise<boolean> {
    try {
      await this.#write(state, extras);
    } catch (error) {
      if (isFromDamage(error)) return false;
      // It may have been written all the same, which no head shows.
      this.#parts.proofs.trees.forget(state.local?.log ?? 0);
      state.tree = undefined;
      throw error;
    }
    this.#writes += 1;
    return true;
  }

  /** Returns an entry as it is stored, if it can be read, and what is wrong with it. */
  async #examine(
    { id }: ContextState,
    log: number,
    sequence: number,
  ): Promise<{ readonly row: StoredEntry | undefined; readonly verdict: Verdict }> {
    const { store, hasher } = this.#parts;
    const page = await readRawPage(store, { log, after: sequence - 1, through: sequence });
    const [verdict] = judgePage(id, page, sequence - 1, hasher);
    const [row] = page.rows;
    if (verdict === undefined) throw entryDamaged(sequence);
    if (verdict.problem !== undefined) return { row, verdict };
    const { misplaced, unreadable } = await checkKeys(store, log, [verdict]);
    return { row, verdict: { ...verdict, problem: misplaced.get(sequence) ?? unreadable } };
  }

  /** Returns if a hash, among those that are stored of its neighbours, has the stored node above it. */
  async #leadsToNode(log: number, sequence: number, leaf: Hash): Promise<boolean> {
    const { store, hasher } = this.#parts;
    const tile = Math.floor((sequence - 1) / subtreeWidth);
    const first = tile * subtreeWidth + 1;
    const through = first + subtreeWidth - 1;
    const stored = await store.subtreeRoots(log, 1, tile, 1);
    if (stored.length === 0) return false;
    const before = await store.contentHashes(log, first, sequence - first);
    const behind = await store.contentHashes(log, sequence + 1, through - sequence);
    const leaves = joinBytes([before, leaf, behind]);
    if (leaves.length !== hashBytes * subtreeWidth) return false;
    return sameBytes(hasher.extend(emptyFrontier, leaves, "rfc6962").subtrees, stored);
  }

  async #page(range: RowRange & { readonly log: number }): Promise<RawPage> {
    const { store } = this.#parts;
    const rows = await store.read({ ...range, entriesMax: limits.replicaPageEntries }).catch(unlessDamage);
    if (rows === undefined) return await readRawPage(store, range);
    return { rows, through: rows.at(-1)?.sequence ?? range.after + 1, unreadable: new Map() };
  }

  /** Returns whose logs these are. A look through all contexts, for what was marked before this process began. */
  async #ownersOf(logs: readonly { readonly log: number }[]): Promise<ReadonlyMap<number, string>> {
    const { store, clock } = this.#parts;
    const sought = new Set(logs.map(({ log }) => log));
    const owners = new Map<number, string>();
    if (sought.size === 0) return owners;
    const list = (startAfter: string, limit: number): ReturnType<typeof store.list> =>
      store.list({ prefix: "", startAfter, limit });
    for await (const page of pagesOf({ clock }, list)) {
      for (const { contextId, head } of page) if (sought.has(head.log)) owners.set(head.log, contextId);
      if (owners.size === sought.size) break;
    }
    return owners;
  }
}

function foundOf({ sequence, problem }: Verdict): { sequence: number; detail: string } {
  return { sequence, detail: problem ?? "" };
}

/** Judges an entry by the hash that its bytes have, whatever is stored beside it. */
function judgeBytes(contextId: string, row: StoredEntry, hasher: Hasher): Verdict {
  const judge = (one: StoredEntry): Verdict => {
    const [verdict] = judgeRows(contextId, [one], hasher);
    assert(verdict !== undefined, "each row is judged");
    return verdict;
  };
  return judge({ ...row, contentHash: judge(row).actual.slice() });
}
