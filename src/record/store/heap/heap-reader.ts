/**
 * Reads entries and their hashes from the table `heap`, by their pointers.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { hashBytes } from "../../../core/hasher.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { StoredEntry } from "../../ledger/store-port.ts";
import { blank } from "../blank-entries.ts";
import { hasOwnId } from "../entries/block-ids.ts";
import { entriesOf, withBlanks } from "../entries/block-reader.ts";
import { type Block, FrameCursor, idHash } from "../entries/frame.ts";
import { blockBytesMax } from "../entries/packed-blocks.ts";
import { type BlockRow, toBlock } from "../entries/stored-block.ts";
import { DamageError, unlessDamaged } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { contentSize, heapColumns, type HeapRow } from "./heap-rows.ts";
import { isShared, type WiresReader } from "./heap-wires.ts";
import type { LogPointers, LogState, SpanRange } from "./log-pointers.ts";
import type { PackedEntry, PackedRange } from "./packed-entries.ts";
import { idHashAt, keyHash, keyHashAt, pointerBytes, type PointerSpan, positionAt } from "./pointers.ts";
import type { Tail } from "./tail.ts";
import { TailIds } from "./tail-ids.ts";

/** Returns the decompressed block at a position, which must have this sequence. */
type BlockAt = (position: number, sequence: number) => Block;

/** Methods take the state of the log, and throw what SQLite throws, and DamageError. */
export class HeapReader {
  readonly #pointers: LogPointers;
  readonly #tailIds: TailIds;
  readonly #wires: WiresReader;
  readonly #sql: Statements<typeof texts>;

  constructor(db: Database, tail: Tail, pointers: LogPointers, wires: WiresReader) {
    this.#wires = wires;
    this.#pointers = pointers;
    this.#tailIds = new TailIds(tail);
    this.#sql = prepareAll(db, texts, "numbers");
  }

  read(state: LogState | undefined, range: PackedRange): StoredEntry[] {
    const { log, entriesMax, lengthsOnly = false } = range;
    const page: StoredEntry[] = [];
    if (entriesMax <= 0 || range.after >= range.through) return page;
    const key = range.key === undefined ? undefined : encodeUtf8(range.key);
    const statement =
      key === undefined
        ? this.#sql[lengthsOnly ? "lengths" : "entries"]
        : this.#sql[lengthsOnly ? "blockLengths" : "block"];
    let bytesLeft = lengthsOnly ? Infinity : range.bytesMax;
    for (const [position, sequence] of this.blocks(state, range, key)) {
      const row = rowAt(statement, position, log, sequence);
      if (key !== undefined && row.key instanceof Uint8Array && !sameBytes(row.key, key)) continue;
      const entries =
        (range.leavesPacked === true ? packedEntry(row) : undefined) ??
        entriesOf(
          lengthsOnly ? withBlanks(row) : this.#plainRow(row, position, range.forErasure),
          range,
          key,
          entriesMax - page.length,
        );
      const tellsEnd = range.forErasure === true && isLong(row);
      for (const entry of entries) {
        page.push(tellsEnd ? { ...entry, blockEnd: row.last } : entry);
        bytesLeft -= entry.wire.length;
        if (bytesLeft <= 0 || page.length >= entriesMax) return page;
      }
    }
    return page;
  }

  /** Returns the packed hashes from `first` on, up to the first that is missing. */
  contentHashes(state: LogState | undefined, log: number, first: number, count: number): Uint8Array {
    const pieces: Uint8Array[] = [];
    let next = first;
    for (const [position, sequence] of this.blocks(state, {
      log,
      after: first - 1,
      through: first + count - 1,
    })) {
      if (sequence !== next) break;
      const row = rowAt(this.#sql.hashes, position, log, sequence);
      if (!(row.hashes instanceof Uint8Array) || row.hashes.length !== row.count * hashBytes) break;
      pieces.push(row.hashes.subarray((next - (row.last - row.count + 1)) * hashBytes));
      next = row.last + 1;
    }
    return Bun.concatArrayBuffers(pieces, count * hashBytes, true);
  }

  /** Returns a search for the first entry with an id. It keeps the last block that it has read, so it must not outlive the snapshot. */
  finder(state: LogState): (id: Uint8Array) => StoredEntry | undefined {
    let kept: { readonly position: number; readonly row: BlockRow } | undefined;
    const blockAt: BlockAt = (position, sequence) => {
      if (kept?.position !== position || !hasSequence(kept.row, sequence))
        kept = { position, row: this.#plainBlock(position, state.log, sequence) };
      return toBlock(state.log, kept.row);
    };
    return (id) => this.#find(state, id, blockAt);
  }

  #find(state: LogState, id: Uint8Array, blockAt: BlockAt): StoredEntry | undefined {
    const hash = idHash(this.#pointers.seed, id);
    const { log, stored } = state;
    const spans =
      stored === 0 ? [] : [...this.#pointers.storedSpans(state, { log, after: 0, through: stored }, hash)];
    for (const span of spans.concat(this.#tailIds.spansWith(state, hash))) {
      const entry = this.#findIn(span, id, hash, blockAt);
      if (entry !== undefined) return entry;
    }
    return undefined;
  }

  /** Returns at most `limit` sequences of entries that are not found by their own id. Reads the whole log. */
  misplaced(state: LogState | undefined, log: number, limit: number): number[] {
    const sequences: number[] = [];
    const whole = { log, after: 0, through: Number.MAX_SAFE_INTEGER };
    // Reading the entries reports damaged pointers and blocks.
    unlessDamaged(() => {
      for (const [position, sequence] of this.blocks(state, whole)) {
        const row = unlessDamaged(() => this.#plainBlock(position, log, sequence));
        const cursor = row && unlessDamaged(() => FrameCursor.checked(toBlock(log, row)));
        while (state !== undefined && row !== undefined && cursor?.next()) {
          const id = cursor.id();
          if (id === undefined || (hasOwnId(cursor, row.wires) && this.#isListed(state, cursor.sequence, id)))
            continue;
          if (sequences.push(cursor.sequence) === limit) return;
        }
      }
    });
    return sequences;
  }

  /** Returns the findable id of an entry of a log that no head names. */
  stagedId(log: number, sequence: number): Uint8Array {
    for (const [position] of this.blocks(undefined, { log, after: sequence - 1, through: sequence })) {
      const row = this.#plainBlock(position, log, sequence);
      const cursor = FrameCursor.checked(toBlock(log, row));
      while (cursor.next() && cursor.sequence < sequence);
      const id = cursor.id();
      if (id !== undefined) return id;
    }
    throw new DamageError(`entry ${sequence} does not have the id that it is listed under`);
  }

  /** Yields the sequences in a range of the entries with a key, and rarely of others. */
  *sequencesOfKey(state: LogState | undefined, range: SpanRange, key: Uint8Array): Generator<number> {
    const hash = keyHash(this.#pointers.seed, key);
    for (const { bytes, at, first, count } of this.#pointers.spans(state, range, hash))
      for (let index = Math.max(0, range.after + 1 - first); index < count; index += 1)
        if (keyHashAt(bytes, at + pointerBytes * index) === hash) yield first + index;
  }

  /** Yields the position of each block with entries of a range, and the first such sequence. With `key`, blocks of other keys are rare. */
  *blocks(
    state: LogState | undefined,
    range: SpanRange,
    key?: Uint8Array,
  ): Generator<[position: number, sequence: number]> {
    const hash = key && keyHash(this.#pointers.seed, key);
    let before = 0;
    for (const { bytes, at, first, count } of this.#pointers.spans(state, range, hash)) {
      const from = Math.max(0, range.after + 1 - first);
      const to = Math.min(count - 1, range.through - first);
      for (let step = from; step <= to; step += 1) {
        const index = range.newestFirst === true ? to + from - step : step;
        if (hash !== undefined && keyHashAt(bytes, at + pointerBytes * index) !== hash) continue;
        const position = positionAt(bytes, at + pointerBytes * index);
        if (position === 0 || position === before) continue;
        before = position;
        yield [position, first + index];
      }
    }
  }

  #plainBlock(position: number, log: number, sequence: number): BlockRow {
    return this.#plainRow(rowAt(this.#sql.block, position, log, sequence), position);
  }

  #plainRow(row: HeapRow, position: number, forErasure = false): BlockRow {
    if (row.plainBytes === null) return row;
    const { last, count, key, frame, hashes } = row;
    const wires = forErasure ? this.#wires.plainOrZeros(row, position) : this.#wires.plain(row, position);
    return { last, count, key, frame, hashes, wires };
  }

  #isListed(state: LogState, sequence: number, id: Uint8Array): boolean {
    const hash = idHash(this.#pointers.seed, id);
    for (const { bytes, at, first } of this.#pointers.spans(
      state,
      { log: state.log, after: sequence - 1, through: sequence },
      hash,
    ))
      if (idHashAt(bytes, at + pointerBytes * (sequence - first)) === hash) return true;
    return false;
  }

  #findIn(span: PointerSpan, id: Uint8Array, hash: number, blockAt: BlockAt): StoredEntry | undefined {
    const { bytes, at, first, count } = span;
    for (let index = 0; index < count; index += 1) {
      if (idHashAt(bytes, at + pointerBytes * index) !== hash) continue;
      const sequence = first + index;
      const cursor = FrameCursor.checked(blockAt(positionAt(bytes, at + pointerBytes * index), sequence));
      while (cursor.next() && cursor.sequence < sequence);
      const found = cursor.id();
      // To pass over the entry could store a retry twice.
      if (found === undefined || idHash(this.#pointers.seed, found) !== hash)
        throw new DamageError(`entry ${sequence} does not have the id that it is listed under`);
      if (sameBytes(found, id)) return { sequence, contentHash: cursor.contentHash(), wire: cursor.wire() };
    }
    return undefined;
  }
}

function hasSequence({ last, count }: BlockRow, sequence: number): boolean {
  return sequence > last - count && sequence <= last;
}

function rowAt(statement: Statement, position: number, log: number, sequence: number): HeapRow {
  const row = statement.get(position) as HeapRow | null;
  if (row?.log === log && hasSequence(row, sequence)) return row;
  throw new DamageError(`the block of entry ${sequence} is missing or malformed`);
}

/** Returns the entry of a compressed block that has only one and needs no frame. */
function packedEntry(row: HeapRow): [PackedEntry] | undefined {
  const { last, frame, hashes, wires, plainBytes } = row;
  if (isShared(row)) return undefined;
  if (frame !== null || !(wires instanceof Uint8Array) || plainBytes !== contentSize(wires)) return undefined;
  return [{ sequence: last, contentHash: hashes, wire: blank(plainBytes), packed: wires }];
}

function isLong({ count, plainBytes, wires }: HeapRow): boolean {
  return count > 1 && (plainBytes ?? wires.length) > blockBytesMax;
}

const select = (columns: string): string => `SELECT ${columns} FROM heap WHERE position = ?`;
// Each BLOB costs an allocation, and an entry that is alone needs no frame.
const frame = `iif(count = 1 AND length(hashes) = ${hashBytes}, NULL, frame) AS frame`;
const lengths = "length(hashes) AS hashes, coalesce(plain_bytes, length(wires)) AS wires";
const texts = {
  block: select(heapColumns),
  entries: select(
    `log, last, count, plain_bytes AS plainBytes, iif(count = 1, NULL, key) AS key, ${frame}, hashes, wires`,
  ),
  lengths: select(`log, last, count, key, ${frame}, ${lengths}`),
  // With every frame, as `block`: verification learns from it whether a read by key succeeds.
  blockLengths: select(`log, last, count, key, frame, ${lengths}`),
  hashes: select("log, last, count, hashes"),
};
