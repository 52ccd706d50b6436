/**
 * Copies logs from one store to another. Every commit leaves the target a ledger that the source begins with, so a copy goes on
 * where the heads of the target are.
 *
 * @module
 */

import type { Cause } from "../../core/causes.ts";
import { isTimeBased } from "../../core/entry-id.ts";
import { quote } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import { judgeRows } from "../damage/verification-rows.ts";
import {
  type Head,
  type HeadChange,
  type NewRow,
  nodeLogId,
  type Store,
  type StoredContext,
  type StoredEntry,
  type WholeStore,
} from "../ledger/store-port.ts";
import { completedSubtrees } from "../proofs/completed-subtrees.ts";
import { parseHeadRecord } from "../../core/tlog/records.ts";
import { causesElsewhere, HeldEffects } from "./held-effects.ts";

/** Those of the whole log: right with its last page. */
type Clocks = Omit<Head, "log" | "latest" | "bytes">;

/** Of one read; a commit has less than twice as much. */
const page = { entriesMax: 4096, bytesMax: 4 * 1024 * 1024 };

export function logText(contextId: string): string {
  return contextId === nodeLogId ? "the log of logs" : `context ${quote(contextId)}`;
}

export class LogCopier {
  readonly #damaged: typeof damagedInSource;
  readonly #target: Store;
  readonly #hasher: Hasher;
  #rows: NewRow[] = [];
  #bytes = 0;
  readonly #heads = new Map<string, HeadChange>();
  readonly #held = new HeldEffects<{ readonly clocks: Clocks; head: Head | undefined }>();
  #writing: Promise<void> = Promise.resolve();

  constructor(target: Store, hasher: Hasher, damaged: typeof damagedInSource = damagedInSource) {
    this.#damaged = damaged;
    this.#target = target;
    this.#hasher = hasher;
  }

  /** Adds what follows `has`, the head in the target; yields the number of entries of each page. The log of logs comes last. */
  async *copy(
    source: WholeStore,
    { contextId, head }: StoredContext,
    has: Head | undefined,
  ): AsyncGenerator<number, void> {
    for (let from = has; (from?.latest ?? 0) < head.latest;) {
      const after = from?.latest ?? 0;
      const rows = await source.read({ log: head.log, after, through: head.latest, ...page });
      if (rows.length === 0) throw this.#damaged(contextId, after + 1, "it is missing");
      from = await this.add(contextId, head, from, rows);
      yield rows.length;
    }
  }

  /** Adds a page of rows after `from`, and returns the `from` of the next page. */
  async add(
    contextId: string,
    clocks: Clocks,
    from: Head | undefined,
    rows: readonly StoredEntry[],
  ): Promise<Head> {
    if (contextId === nodeLogId) await this.#release();
    const heldFrom = this.#held.has(contextId)
      ? 0
      : rows.findIndex((row) => causesElsewhere(contextId, row).length > 0);
    if (heldFrom === -1) return await this.#write(contextId, clocks, from, rows);
    const head = heldFrom === 0 ? from : await this.#write(contextId, clocks, from, rows.slice(0, heldFrom));
    this.#held.hold(contextId, { clocks, head }, rows.slice(heldFrom));
    return { ...clocks, log: 0, bytes: 0, latest: (from?.latest ?? 0) + rows.length };
  }

  /** Resolves when everything is on the target's disk. */
  async flush(): Promise<void> {
    await this.#release();
    await this.#send();
    await this.#writing;
  }

  /** The logs of one commit have no order among each other, so an effect begins a new one. */
  async #release(): Promise<void> {
    const isUnsent = ({ contextId, sequence }: Cause): boolean => {
      const change = this.#heads.get(contextId);
      return change !== undefined && sequence > (change.from?.latest ?? 0);
    };
    for (const [{ contextId, ...row }, log] of this.#held.release()) {
      if (causesElsewhere(contextId, row).some(isUnsent)) await this.#send();
      log.head = await this.#write(contextId, log.clocks, log.head, [row]);
    }
  }

  async #write(
    contextId: string,
    { lamport, appendedAtNs, createdAtNs }: Clocks,
    from: Head | undefined,
    rows: readonly StoredEntry[],
  ): Promise<Head> {
    const to = {
      ...(from ?? { log: this.#target.newLog(), latest: 0, bytes: 0 }),
      lamport,
      appendedAtNs,
      createdAtNs,
    };
    const verdicts = judgeRows(contextId, rows, this.#hasher);
    for (const [index, row] of rows.entries()) {
      const { problem, content } = verdicts[index] ?? {};
      to.latest += 1;
      if (row.sequence !== to.latest) throw this.#damaged(contextId, to.latest, "it is missing");
      if (problem !== undefined || content === undefined)
        throw this.#damaged(contextId, to.latest, problem ?? "it cannot be read");
      const isFindable = contextId !== nodeLogId && !isTimeBased(content.id, content.appendedAtNs);
      this.#rows.push({
        ...row,
        log: to.log,
        key: content.key,
        findableId: isFindable ? content.id : undefined,
      });
      this.#bytes += row.wire.length;
      to.bytes += content.bytes;
    }
    this.#heads.set(contextId, { ...(this.#heads.get(contextId) ?? { contextId, from }), to });
    if (this.#rows.length >= page.entriesMax || this.#bytes >= page.bytesMax) await this.#send();
    return to;
  }

  /** The next page is read while this one is written. */
  async #send(): Promise<void> {
    await this.#writing;
    const rows = this.#rows;
    const heads = [...this.#heads.values()];
    const nodeLog = this.#heads.get(nodeLogId)?.to.log;
    const logged = rows.filter(({ log }) => log === nodeLog).map(({ wire }) => parseHeadRecord(wire));
    this.#rows = [];
    this.#bytes = 0;
    this.#heads.clear();
    const subtrees = await completedSubtrees(rows, this.#target, this.#hasher);
    this.#writing = this.#target.commit({ rows, heads, subtrees, logged }).then((outcome) => {
      if (outcome.kind !== "committed" || outcome.moved !== undefined)
        throw new Error("another process writes to the target; stop it, and copy again");
    });
    // The next call learns of a failure.
    this.#writing.catch(() => {});
  }
}

function damagedInSource(contextId: string, sequence: number, problem: string): Error {
  return new Error(
    `entry ${sequence} of ${logText(contextId)} is damaged in the source: ${problem}; restore the source from a backup, and copy again`,
  );
}
