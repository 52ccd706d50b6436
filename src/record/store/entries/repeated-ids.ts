/**
 * Looks for two entries with one id in a staged log: first among those of `heap`, and then among those of `block`.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { sameBytes } from "../../../core/same-bytes.ts";
import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import type { RepeatedId } from "../../ledger/store-port.ts";
import { idsLookedAtMax } from "../facts.ts";
import type { HeapView } from "../heap/heap-view.ts";
import { idHashAt, pointerBytes } from "../heap/pointers.ts";
import { prepareAll, type Statements } from "../statements.ts";
import type { BlockIds } from "./block-ids.ts";
import { idHash, stretchEntries } from "./frame.ts";

/** Methods throw what SQLite throws, and DamageError. */
export class RepeatedIds {
  readonly #heap: HeapView;
  readonly #blockIds: BlockIds;
  readonly #sql: Statements<typeof texts>;

  constructor(db: Database, heap: HeapView, blockIds: BlockIds) {
    this.#heap = heap;
    this.#blockIds = blockIds;
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Looks at a bounded number of ids, from the id `after` on; from the start if that is empty. */
  look(log: number, after: string): RepeatedId {
    const from = after === "" ? 0 : this.#stretchWith(log, encodeUtf8(after));
    if (from === undefined) return this.#blockIds.repeated(log, after);
    let looked = 0;
    for (const { number } of this.#sql.stretches.iterate(log, from) as Iterable<{ number: number }>) {
      const hashes = this.#idHashes(log, number);
      for (const hash of this.#sharedHashes(log, number, hashes)) {
        const id = this.#repeatedWithHash(log, hash);
        if (id !== undefined) return { kind: "found", id: decodeUtf8(id) };
      }
      looked += stretchEntries;
      const last = hashes.findLastIndex((hash) => hash !== null);
      if (looked < idsLookedAtMax || last === -1) continue;
      const id = decodeUtf8(this.#idAt(log, number, last));
      // The empty id would start over.
      if (id !== "") return { kind: "more", after: id };
    }
    return this.#blockIds.repeated(log, "");
  }

  #stretchWith(log: number, wanted: Uint8Array): number | undefined {
    const candidates = this.#idsWithHash(log, idHash(this.#heap.pointers.seed, wanted));
    return candidates.find(({ id }) => sameBytes(id, wanted))?.number;
  }

  /** Returns the hashes of ids that a stretch has twice, or shares with a later one or with `block`. */
  #sharedHashes(log: number, number: number, hashes: readonly (number | null)[]): Set<number> {
    const twice = hashes.filter(
      (hash, index): hash is number => hash !== null && hashes.indexOf(hash) < index,
    );
    const later = this.#sql.inLaterStretches.values(log, number, ...hashes).map(Number);
    const inBlocks = this.#sql.inBlocks.values(log, ...hashes).map(Number);
    return new Set([...twice, ...later, ...inBlocks]);
  }

  #repeatedWithHash(log: number, hash: number): Uint8Array | undefined {
    const seen: Uint8Array[] = [];
    for (const { id } of this.#idsWithHash(log, hash)) {
      if (seen.some((other) => sameBytes(other, id))) return id;
      seen.push(id);
    }
    return seen.find((id) => this.#blockIds.find(log, id, Number.MAX_SAFE_INTEGER, false) !== undefined);
  }

  /** Yields each with the number of its stretch, in the order of the log. */
  *#idsWithHash(log: number, hash: number): Generator<{ id: Uint8Array; number: number }> {
    for (const number of this.#sql.stretchesWith.values(log, hash).map(Number))
      for (const [index, found] of this.#idHashes(log, number).entries())
        if (found === hash) yield { id: this.#idAt(log, number, index), number };
  }

  #idAt(log: number, number: number, index: number): Uint8Array {
    return this.#heap.reader.stagedId(log, stretchEntries * number + index + 1);
  }

  /** Returns one for each pointer of a stretch; null where there is no findable id. */
  #idHashes(log: number, number: number): (number | null)[] {
    const pointers = this.#heap.pointers.stretch(log, number);
    return Array.from(
      { length: stretchEntries },
      (_, index) => (pointers && idHashAt(pointers, pointerBytes * index)) ?? null,
    );
  }
}

const hashParameters = Array.from({ length: stretchEntries }, () => "+?").join(", ");

// A staged log has all its rows of `finder` on level 1.
const texts = {
  stretches: "SELECT number FROM stretch WHERE log = +? AND number >= ? ORDER BY number",
  stretchesWith: "SELECT stretch FROM finder WHERE log = +? AND level = 1 AND hash = +? ORDER BY stretch",
  inLaterStretches: `SELECT hash FROM finder WHERE log = +? AND level = 1 AND stretch > +? AND hash IN (${hashParameters})`,
  inBlocks: `SELECT hash FROM block_id WHERE log = +? AND hash IN (${hashParameters})`,
};
