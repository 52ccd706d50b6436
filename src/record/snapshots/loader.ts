/**
 * Restoring snapshots: verify and stage in one pass, publish in one transaction.
 *
 * A snapshot is compared with what exists as long as there is something to compare; from the first
 * entry beyond it, rows are staged under a fresh log number that no head names. Publishing makes the
 * context's head name that log, if the head is still the one the load began with.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import { erasureIn, erasureKey, isTombstone } from "../../core/erasure.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Inflate, Zstd } from "../../core/ports.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { type Holder, SharedPool } from "../../core/shared-pool.ts";
import { judgeRows } from "../damage/verification-rows.ts";
import type { ContextState } from "../ledger/context-state.ts";
import { decodeStored, entryDamaged } from "../ledger/data-loss.ts";
import type { LedgerCore } from "../ledger/ledger-core.ts";
import type { Reader } from "../ledger/reader.ts";
import { fromStoreError } from "../ledger/store-failure.ts";
import { type Head, type StoredEntry, StoreError } from "../ledger/store-port.ts";
import {
  checkExpectedRoot,
  createLoadReader,
  type LoadReader,
  parseExpectedRoot,
} from "./format/load-reader.ts";
import type { LoadedEntry } from "./format/snapshot-entry.ts";
import { damagedSnapshot } from "./format/snapshot-error.ts";
import { checkLoadedRecord } from "./loaded-record.ts";
import { LoadPlace } from "./held-loads.ts";
import { publish, type StagedEntry, Staging } from "./staging.ts";

export interface LoadInput {
  readonly contextId: string;
  readonly failIfExists: boolean;
  /** `<entries>:<hexadecimal root>` of either tree profile; empty means none. */
  readonly expectedRoot: string;
  /** Accept a version 1 snapshot, which has no root. */
  readonly allowUnverified: boolean;
  /** False to refuse a snapshot that erases entries which the context has. */
  readonly mayErase?: boolean;
  /** The caller whose share of the server's pools it takes. */
  readonly holder?: Holder | undefined;
}

export interface LoadResult {
  /** Entries in the snapshot. */
  readonly entriesRestored: number;
  /** Entries that were not there before. */
  readonly entriesAdded: number;
  readonly latestSequence: number;
  /** True if the snapshot had no root that its entries could be compared with. */
  readonly unverified: boolean;
  /** The cursor after the newest entry. */
  readonly resumeToken: Uint8Array;
}

export interface LoaderParts extends Pick<
  LedgerCore,
  "store" | "contexts" | "committer" | "clock" | "hasher"
> {
  readonly reader: Reader;
  readonly zstd: Zstd;
  readonly inflate: Inflate;
}

export class Loader {
  readonly #parts: LoaderParts;
  readonly #held = new SharedPool(limits.firstSnapshotLoadsMax);
  readonly #running = new Map<Load, string>();

  constructor(parts: LoaderParts) {
    this.#parts = parts;
  }

  /** Throws LedgerError, or what `chunks` throws, having changed nothing that anyone can see. */
  async load(input: LoadInput, chunks: AsyncIterable<Uint8Array>): Promise<LoadResult> {
    try {
      const state = await this.#parts.contexts.load(input.contextId);
      using _ = state.pin();
      state.catchUp();
      using place = new LoadPlace(this.#held.open(input.holder));
      const load = new Load(this.#parts, state, input, () => place.take());
      this.#running.set(load, state.id);
      try {
        return await load.run(place.untilCut(chunks));
      } finally {
        this.#running.delete(load);
      }
    } catch (error) {
      throw error instanceof StoreError ? fromStoreError(error) : error;
    }
  }

  /** Deletes what loads have staged whose context, this one or any, has grown: they cannot succeed, and may have what is erased. */
  async abandonOvertaken(contextId: string | undefined): Promise<void> {
    for (const [load, id] of this.#running) if (id === (contextId ?? id)) await load.abandonIfOvertaken();
  }
}

/** One load in progress. */
class Load {
  readonly #parts: LoaderParts;
  readonly #state: ContextState;
  readonly #input: LoadInput;
  /** What the context held when the load began. */
  readonly #base: Head | undefined;
  /** Throws if no more snapshots may be held in memory. */
  readonly #hold: () => void;
  /** True if the snapshot is of another context. */
  #isCopy = false;
  #staging: Staging | undefined;
  /** What the context's head is to be, but for its log. */
  #to: Omit<Head, "log">;
  #differsAt: number | undefined;
  #isPublishing = false;
  #overtaken: LedgerError | undefined;

  constructor(parts: LoaderParts, state: ContextState, input: LoadInput, hold: () => void) {
    this.#parts = parts;
    this.#state = state;
    this.#input = input;
    this.#base = state.local;
    this.#hold = hold;
    const createdAtNs = parts.clock.nowNs();
    this.#to = state.local ?? { latest: 0, lamport: 0n, appendedAtNs: 0n, bytes: 0, createdAtNs };
  }

  async run(chunks: AsyncIterable<Uint8Array>): Promise<LoadResult> {
    const { hasher, zstd, inflate } = this.#parts;
    const { expectedRoot, allowUnverified } = this.#input;
    const expected = expectedRoot === "" ? undefined : parseExpectedRoot(expectedRoot);
    const reader = createLoadReader({ hasher, zstd, inflate, allowUnverified, into: this.#state.id });
    try {
      for await (const chunk of chunks) {
        await this.#takeAll(reader.push(chunk), reader);
        if (reader.isHeld) this.#hold();
      }
      const summary = await this.#takeAll(reader.finish(), reader);
      if (expected !== undefined) checkExpectedRoot(expected, summary);
      if (!summary.hasAllIds) await this.#checkIds();
      const added = await this.#publish();
      const { count, unverified } = summary;
      const latestSequence = this.#state.head?.latest ?? 0;
      const resumeToken = await this.#parts.reader.tokenAt(this.#state, latestSequence);
      return { entriesRestored: count, entriesAdded: added, unverified, latestSequence, resumeToken };
    } finally {
      this.#staging?.discardUnlessPublished().catch(reportError);
    }
  }

  async abandonIfOvertaken(): Promise<void> {
    const { id, head } = await this.#parts.contexts.refresh(this.#state);
    if (this.#isPublishing || (head?.latest ?? 0) <= (this.#base?.latest ?? 0)) return;
    this.#overtaken = headMoved(id);
    await this.#staging?.abandon(this.#overtaken);
  }

  /** Takes every batch, giving others a turn after each, and returns what the reader returns in the end. */
  async #takeAll<Result>(
    batches: Generator<readonly LoadedEntry[], Result, undefined>,
    reader: LoadReader,
  ): Promise<Result> {
    for (;;) {
      const next = batches.next();
      if (next.done === true) return next.value;
      await this.#take(next.value, reader.contextId);
      await this.#parts.clock.yield();
    }
  }

  /** Compares verified entries with what exists, and stages those beyond it. */
  async #take(loaded: readonly LoadedEntry[], sourceId: string): Promise<void> {
    if (this.#differsAt !== undefined || loaded.length === 0) return;
    const existing = this.#base?.latest ?? 0;
    this.#isCopy = sourceId !== this.#state.id;
    const known = loaded.filter(({ sequence }) => sequence <= existing);
    if (known.length > 0) await this.#compare(known);
    if (this.#differsAt !== undefined || loaded.length === known.length) return;
    const added = known.length === 0 ? loaded : loaded.slice(known.length);
    await this.#checkErasures(added);
    this.#staging ??= await this.#beginStaging();
    await this.#staging.add(added);
    this.#to = headAfter(this.#to, added);
  }

  async #compare(known: readonly LoadedEntry[]): Promise<void> {
    let next = 0;
    while (next < known.length) {
      const page = await this.#page((known[next]?.sequence ?? 1) - 1, known.at(-1)?.sequence ?? 0);
      for (const stored of page) {
        const loaded = known[next];
        if (loaded !== undefined && !this.#isSame(loaded, stored)) {
          this.#differsAt = loaded.sequence;
          return;
        }
        next += 1;
      }
    }
  }

  #isSame(loaded: LoadedEntry, stored: StoredEntry): boolean {
    if (sameBytes(loaded.contentHash, stored.contentHash)) return true;
    // An erased entry of another context has the hash that it had there.
    if (!this.#isCopy || !(isTombstone(loaded) || isTombstone(stored))) return false;
    const { appendedAtNs, lamport } = decodeStored(stored);
    return appendedAtNs === loaded.appendedAtNs && lamport === loaded.lamport;
  }

  /** Erasure records that are added are carried out like any other. */
  async #checkErasures(added: readonly LoadedEntry[]): Promise<void> {
    for (const entry of added) {
      const erasure = entry.key === erasureKey ? erasureIn(entry) : undefined;
      if (erasure === undefined) continue;
      checkLoadedRecord(entry, erasure);
      if (erasure.from <= (this.#base?.latest ?? 0) && this.#input.mayErase === false) {
        const text = `entry ${entry.sequence} of the snapshot erases entries that context ${quote(this.#state.id)} has`;
        throw refused("SNAPSHOT_ERASES", text, { field: "snapshot", sequence: entry.sequence });
      }
    }
  }

  /**
   * Refuses a snapshot with more entries than ids are remembered of if two of them have one id. Entries that
   * were compared with existing ones are in the staged log too; if there is none, all of them exist.
   */
  async #checkIds(): Promise<void> {
    if (this.#staging === undefined) return;
    await this.#staging.flush();
    for (let after = ""; ;) {
      const look = await this.#parts.store.repeatedId(this.#staging.log, after);
      if (look.kind === "found") throw idRepeated(look.id);
      if (look.kind === "none") return;
      after = look.after;
      await this.#parts.clock.yield();
    }
  }

  /** Reads a page of what the context has. */
  #page(after: number, through: number): Promise<StoredEntry[]> {
    const bounds = { entriesMax: limits.snapshotTurnEntries, bytesMax: limits.readPageBytes };
    return this.#parts.reader.page(this.#state, { after, through, ...bounds });
  }

  /** Opens a fresh log that begins with the entries the context has. */
  async #beginStaging(): Promise<Staging> {
    if (this.#overtaken !== undefined) throw this.#overtaken;
    const staging = new Staging(this.#parts);
    this.#staging = staging;
    const through = this.#base?.latest ?? 0;
    let after = 0;
    let bytes = 0;
    while (after < through) {
      const entries = this.#existing(await this.#page(after, through));
      await staging.add(entries);
      after += entries.length;
      for (const entry of entries) bytes += entry.bytes;
      await this.#parts.clock.yield();
    }
    // The old head includes erased bytes, which the store subtracts only for the old log.
    this.#to = { ...this.#to, bytes };
    return staging;
  }

  /** Returns entries that the context has, if they are what was appended. */
  #existing(rows: readonly StoredEntry[]): (StagedEntry & { readonly bytes: number })[] {
    const verdicts = judgeRows(this.#state.id, rows, this.#parts.hasher);
    return rows.map((row, index) => {
      const { content, problem } = verdicts[index] ?? {};
      if (content === undefined || problem !== undefined) throw entryDamaged(row.sequence);
      return { ...row, id: content.id, key: content.key, bytes: content.bytes };
    });
  }

  /** Makes the staged entries the context's; returns how many are new. */
  async #publish(): Promise<number> {
    const { failIfExists, contextId } = this.#input;
    if (failIfExists && this.#state.planned !== undefined)
      throw alreadyExists(contextId, this.#state.planned.latest);
    if (this.#differsAt !== undefined) throw differs(contextId, this.#differsAt);
    if (this.#staging === undefined) return 0;
    this.#isPublishing = true;
    await this.#staging.flush();
    const to = { ...this.#to, log: this.#staging.log };
    const { committer } = this.#parts;
    await publish(committer, {
      state: this.#state,
      base: this.#base,
      to,
      refuse: (planned) =>
        failIfExists ? alreadyExists(contextId, planned?.latest ?? 0) : headMoved(contextId),
    });
    this.#staging.published(this.#base?.log);
    return to.latest - (this.#base?.latest ?? 0);
  }
}

/** Returns what a head says after more entries. */
function headAfter<State extends Omit<Head, "log">>(before: State, entries: readonly LoadedEntry[]): State {
  let { latest, lamport, appendedAtNs, bytes } = before;
  for (const entry of entries) {
    latest = entry.sequence;
    bytes += entry.bytes;
    if (entry.lamport > lamport) lamport = entry.lamport;
    if (entry.appendedAtNs > appendedAtNs) appendedAtNs = entry.appendedAtNs;
  }
  return { ...before, latest, lamport, appendedAtNs, bytes };
}

/** Returns the refusal of a snapshot that has two entries with one id. */
export function idRepeated(id: string): LedgerError {
  return damagedSnapshot(`two of its entries have the id ${quote(id)}`);
}

/** Returns the refusal of a load with fail_if_exists. */
export function alreadyExists(contextId: string, latest: number): LedgerError {
  return refused("CONTEXT_EXISTS", `context ${quote(contextId)} has ${latest} entries`, {
    field: "fail_if_exists",
    value: contextId,
    sequence: latest,
  });
}

/** Returns the refusal of a snapshot of another history than the one that exists. */
export function differs(contextId: string, sequence: number): LedgerError {
  return refused(
    "HISTORY_DIFFERS",
    `context ${quote(contextId)} has another entry at sequence ${sequence} than the snapshot`,
    { field: "snapshot", value: sequence, sequence },
  );
}

/** Returns the failure of a load whose context went on meanwhile. */
export function headMoved(contextId: string): LedgerError {
  return new LedgerError("ABORTED", `context ${quote(contextId)} has changed while the snapshot was loaded`, {
    reason: "HEAD_MOVED",
    field: "context_id",
    value: contextId,
    remedy: "load again",
    retryAfterMs: 100,
  });
}
