import { LedgerError } from "../../core/errors.ts";
import type { Clock } from "../../core/ports.ts";
import { moveHead } from "../ledger/commit-unit.ts";
import type { Committer } from "../ledger/committer.ts";
import type { ContextState } from "../ledger/context-state.ts";
import { type CommitExtras, type Head, type NewRow, type Store, StoreError } from "../ledger/store-port.ts";
import type { LoadedEntry } from "./format/snapshot-entry.ts";

/** Rows of one staging commit, at most. Whole subtrees, whose roots need no earlier rows. */
const stageEntriesMax = 4096;
const stageBytesMax = 4 * 1024 * 1024;
/** How long a load waits for room in the queue before it gives up. */
const roomMsMax = 30_000;
const roomRetryMs = 10;
/** For an hour; what is left then is deleted after the next start. */
const discardTriesMax = 3600;
const discardRetryMs = 1000;

/** `id` only if the entry must be found by it. */
export type StagedEntry = Pick<LoadedEntry, "sequence" | "key" | "contentHash" | "wire"> & {
  readonly id: string | undefined;
};

/** A log in the making: rows that no head names yet, written through the ordinary commits. */
export class Staging {
  readonly #store: Store;
  readonly #committer: Committer;
  readonly #clock: Clock;
  /** The log that the rows are of. */
  readonly log: number;
  #rows: NewRow[] = [];
  #rowBytes = 0;
  #writing: Promise<void> = Promise.resolve();
  #begun = false;
  #published = false;
  #abandoned: Error | undefined;

  /** Continues `log` after its newest row, if one is given; else begins a log of its own. */
  constructor(parts: { store: Store; committer: Committer; clock: Clock }, log?: number) {
    this.#store = parts.store;
    this.#committer = parts.committer;
    this.#clock = parts.clock;
    this.log = log ?? parts.store.newLog();
  }

  /** Adds the next entries; waits while the commit before the one they complete is under way. */
  async add(entries: readonly StagedEntry[]): Promise<void> {
    for (const { sequence, id, key, contentHash, wire } of entries) {
      this.#rows.push({ log: this.log, sequence, key, contentHash, wire, findableId: id || undefined });
      this.#rowBytes += wire.length;
      if (this.#rows.length >= stageEntriesMax || this.#rowBytes >= stageBytesMax) await this.#write();
    }
  }

  /** Resolves when all rows are on disk. */
  async flush(): Promise<void> {
    await this.#write();
    await this.#writing;
  }

  /** A head names this log now; the one it took the place of is deleted in the background. */
  published(replacedLog: number | undefined): void {
    this.#published = true;
    if (replacedLog !== undefined) this.#discard(replacedLog).catch(reportError);
  }

  /** Resolves when rows that were not published are deleted: until then the log takes no others in their place. */
  async discardUnlessPublished(): Promise<void> {
    if (this.#published || !this.#begun) return;
    await this.#writing.catch(() => {});
    await this.#discard(this.log);
  }

  /** Deletes the rows now; whoever adds more gets `error`. */
  async abandon(error: Error): Promise<void> {
    this.#abandoned = error;
    await this.discardUnlessPublished();
  }

  /** Hands the collected rows to the committer once those before are on disk. */
  async #write(): Promise<void> {
    await this.#writing;
    if (this.#abandoned !== undefined) throw this.#abandoned;
    if (this.#rows.length === 0) return;
    const rows = this.#rows;
    const bytes = this.#rowBytes;
    this.#rows = [];
    this.#rowBytes = 0;
    this.#begun = true;
    this.#writing = this.#stage(rows, bytes);
    // A failure is reported to the next call; until then it is not an unhandled rejection.
    this.#writing.catch(() => {});
  }

  async #stage(rows: readonly NewRow[], bytes: number): Promise<void> {
    const giveUpMs = this.#clock.monotonicMs() + roomMsMax;
    for (;;) {
      try {
        return await this.#committer.write({ entries: rows.length, bytes, plan: () => ({ rows }) });
      } catch (error) {
        const full = error instanceof LedgerError && error.facts.reason === "OVERLOADED";
        if (!full || this.#clock.monotonicMs() >= giveUpMs) throw error;
      }
      await new Promise<void>((resolve) => this.#clock.after(roomRetryMs, resolve));
    }
  }

  /**
   * Deletes all rows of a log that no head names. A disk that is full may not even have room for that, so it is
   * tried again; a store that was closed finds such rows itself when it is opened.
   */
  async #discard(log: number): Promise<void> {
    for (let tries = 0; tries < discardTriesMax; tries += 1) {
      try {
        while (await this.#store.discard(log, 0)) await this.#clock.yield();
        return;
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        if (error.failure !== "full" && error.failure !== "io") return;
      }
      await new Promise<void>((resolve) => this.#clock.after(discardRetryMs, resolve));
    }
  }
}

export interface PublishParts {
  readonly state: ContextState;
  readonly base: Head | undefined;
  readonly to: Head;
  /** Set if other nodes decide what the context has: what is written with it. It is answered when it is on this node's disk. */
  readonly fromOthers?: CommitExtras;
  /** Returns the error for a context whose head has moved to `planned`. */
  readonly refuse: (planned: Head | undefined) => LedgerError;
}

/**
 * Makes a context's head name a staged log, if the head is still the one the log was built on. A load that has come this far is
 * not refused for want of room. Rejects with LedgerError.
 */
export async function publish(committer: Committer, parts: PublishParts): Promise<void> {
  const { state, to, fromOthers, refuse } = parts;
  const settled = Promise.withResolvers<void>();
  try {
    await committer.write({
      state,
      extras: fromOthers ?? {},
      isHistory: true,
      // The list of what is damaged may be damaged itself.
      isAlone: (fromOthers?.damage ?? []).length > 0,
      answeredAt: fromOthers === undefined ? to.latest : undefined,
      plan() {
        if (fromOthers === undefined) state.shared?.checkWritable();
        moveHead(state, parts, refuse);
        state.publishing = settled.promise;
        return { to };
      },
    });
  } finally {
    if (state.publishing === settled.promise) state.publishing = undefined;
    settled.resolve();
  }
}
