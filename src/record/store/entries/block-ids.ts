/**
 * Finds entries of blocks by id. `block_id` has only short hashes, so each hit is compared with the id in its block.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { sameBytes } from "../../../core/same-bytes.ts";
import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import type { NewRow, RepeatedId, StoredEntry } from "../../ledger/store-port.ts";
import { idsLookedAtMax } from "../facts.ts";
import { DamageError, unlessDamaged } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { FrameCursor, idHash } from "./frame.ts";
import { blockColumns, type BlockRow, idSeedOf, toBlock } from "./stored-block.ts";

/** Methods throw what SQLite throws, and DamageError. */
export class BlockIds {
  readonly #sql: Statements<typeof texts>;
  readonly #db: Database;
  #knownSeed: number | undefined;

  constructor(db: Database) {
    this.#db = db;
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Returns the first entry through `latest` with this id; with `isErased`, the first tombstone. */
  find(log: number, id: Uint8Array, latest: number, isErased: boolean): StoredEntry | undefined {
    const hash = idHash(this.#seed, id);
    for (const [sequence] of this.#sql.sequences.values(log, hash, latest) as [number][]) {
      const listed = this.#listed(log, hash, sequence);
      const { cursor } = listed;
      if (!sameBytes(listed.id, id) || (isErased && cursor.key().length > 0)) continue;
      return { sequence, contentHash: cursor.contentHash(), wire: cursor.wire() };
    }
    return undefined;
  }

  hasTombstones(log: number): boolean {
    return this.#sql.anyTombstone.get(log) !== null;
  }

  /** Goes through the ids in the order of their hashes. */
  repeated(log: number, after: string): RepeatedId {
    const from = after === "" ? -(2 ** 31) : idHash(this.#seed, encodeUtf8(after));
    const rows = this.#sql.from.values(log, from, idsLookedAtMax) as [hash: number, sequence: number][];
    const idOf = (row: [number, number]): string => decodeUtf8(this.#listed(log, ...row).id);
    const seen = new Set<string>();
    for (const [index, row] of rows.entries()) {
      if (row[0] !== rows[index - 1]?.[0] && row[0] !== rows[index + 1]?.[0]) continue;
      const id = idOf(row);
      if (seen.has(id)) return { kind: "found", id };
      seen.add(id);
    }
    // The empty id would start over.
    const last = rows.length < idsLookedAtMax ? undefined : rows.findLast((row) => idOf(row) !== "");
    return last === undefined ? { kind: "none" } : { kind: "more", after: idOf(last) };
  }

  /** Returns at most `limit` sequences of entries that are not listed under their own id. Reads the whole log. */
  misplaced(log: number, limit: number): number[] {
    const sequences: number[] = [];
    for (const row of this.#sql.blocks.iterate(log, 0) as Iterable<BlockRow>) {
      // Reading the entries reports such a block.
      const cursor = unlessDamaged(() => FrameCursor.checked(toBlock(log, row)));
      while (cursor?.next()) {
        const id = cursor.id();
        if (id === undefined) continue;
        const isOwn = cursor.key().length === 0 || hasOwnId(cursor, row.wires);
        if (isOwn && this.#sql.isListed.get(log, idHash(this.#seed, id), cursor.sequence) !== null) continue;
        if (sequences.push(cursor.sequence) === limit) return sequences;
      }
    }
    return sequences;
  }

  /** Tells if an entry has a findable id that it is not listed under. */
  isMisplaced({ log, sequence, findableId }: NewRow): boolean {
    if (findableId === undefined) return false;
    return this.#sql.isListed.get(log, idHash(this.#seed, encodeUtf8(findableId)), sequence) === null;
  }

  /** Read late, so that damage there does not keep a file from being verified. */
  get #seed(): number {
    return (this.#knownSeed ??= idSeedOf(this.#db));
  }

  /** Throws if the entry has no id with this hash: to pass over it could store a retry twice. */
  #listed(log: number, hash: number, sequence: number): { cursor: FrameCursor; id: Uint8Array } {
    const row = this.#sql.blocks.get(log, sequence) as BlockRow | null;
    const cursor = row === null ? undefined : FrameCursor.checked(toBlock(log, row));
    while (cursor?.next()) {
      const id = cursor.sequence === sequence ? cursor.id() : undefined;
      if (id !== undefined && idHash(this.#seed, id) === hash) return { cursor, id };
    }
    throw new DamageError(`entry ${sequence} does not have the id that it is listed under`);
  }
}

/** Tells if the findable id of an entry is the one that its wire begins with: a tag, the length as one byte or two, the text. */
export function hasOwnId(cursor: FrameCursor, wires: Uint8Array): boolean {
  const id = cursor.id();
  if (id === undefined) return false;
  const at = cursor.wireStart + (id.length < 128 ? 2 : 3);
  return sameBytes(wires.subarray(at, at + id.length), id);
}

const texts = {
  sequences: "SELECT sequence FROM block_id WHERE log = +? AND hash = +? AND sequence <= ? ORDER BY sequence",
  isListed: "SELECT 1 FROM block_id WHERE log = ? AND hash = ? AND sequence = ?",
  from: "SELECT hash, sequence FROM block_id WHERE log = +? AND hash >= ? ORDER BY hash LIMIT +?",
  blocks: `SELECT ${blockColumns} FROM block WHERE log = +? AND last >= ? ORDER BY last`,
  anyTombstone: "SELECT 1 FROM block_key WHERE log = ? AND key = x'' LIMIT 1",
};
