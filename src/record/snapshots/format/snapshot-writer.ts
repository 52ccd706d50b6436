import { assert } from "../../../core/assert.ts";
import { ByteWriter } from "../../../core/byte-writer.ts";
import { entryOf, hasChecksum, isTombstone } from "../../../core/erasure.ts";
import { recordHeader } from "../../../core/entry.ts";
import { copyOfHash, hashBytes, type Hasher, type HashStream } from "../../../core/hasher.ts";
import { limits } from "../../../core/limits.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import type { StoredEntry } from "../../ledger/store-port.ts";
import { copyBytes, keyOf, readU64 } from "./record-wire.ts";
import {
  blockTag,
  endTag,
  erasedHeader,
  snapshotMagic,
  type SnapshotSummary,
  snapshotVersion,
} from "./snapshot-format.ts";
import { LegacyLeaves, SnapshotTally } from "./snapshot-tally.ts";
import { WireScan } from "./wire-scan.ts";

/** Bytes that are ready to be sent. */
type Chunks = readonly Uint8Array[];

interface SnapshotWriterOptions {
  readonly contextId: string;
  readonly createdAtNs: bigint;
  readonly hasher: Hasher;
  /** Returns what is thrown for a stored entry whose bytes are not those of its hash. */
  readonly damaged: (sequence: number) => Error;
}

/**
 * Writes a version 3 snapshot in one pass. Stored entries are copied into blocks, record after record, and hashed again: what is no
 * longer what was appended does not get into a snapshot. Bytes are copied once, and nothing is decoded. Blocks are compressed by the
 * caller, wherever it likes, and come back in their order; the writer itself holds one.
 */
export class SnapshotWriter {
  readonly #tally: SnapshotTally;
  /** Of all bytes of the snapshot. */
  readonly #digest: HashStream;
  readonly #options: SnapshotWriterOptions;
  /** What every record begins with: the header and the context id. */
  readonly #prefix: Uint8Array;
  readonly #scan = new WireScan();
  readonly #seedLeaves: LegacyLeaves;
  #block = new Uint8Array(0);
  #view = new DataView(this.#block.buffer);
  #at = 0;
  #next = 1;
  /** Of the entry before. */
  #key: Uint8Array = new Uint8Array(0);

  constructor(options: SnapshotWriterOptions) {
    this.#options = options;
    this.#digest = options.hasher.stream();
    this.#tally = new SnapshotTally(options.hasher);
    this.#prefix = new ByteWriter().raw(recordHeader).text(options.contextId).copy();
    this.#seedLeaves = new LegacyLeaves(options.contextId, options.hasher);
  }

  /** Returns the first bytes. */
  begin(): Chunks {
    const { contextId, createdAtNs } = this.#options;
    const header = new ByteWriter().raw(snapshotMagic).u32(snapshotVersion).text(contextId).u64(createdAtNs);
    return this.#digested(header.view());
  }

  /** Takes the next block as one zstd frame. */
  compressed(frame: Uint8Array, plainBytes: number): Chunks {
    return this.#digested(new ByteWriter(16).u8(blockTag).u32(frame.length).u32(plainBytes).view(), frame);
  }

  /** Returns the last bytes and what they say, once all blocks came back. The Lamport time is the largest of the entries. */
  finish(): { readonly chunks: Chunks; readonly summary: SnapshotSummary } {
    const { contextId, createdAtNs } = this.#options;
    const { count, lamport } = this.#tally;
    const root = this.#tally.root();
    const seedRoot = this.#tally.seedRoot();
    const end = new ByteWriter().u8(endTag).u64(count).u64(count).u64(lamport).raw(seedRoot).raw(root);
    const chunks = this.#digested(end.view());
    const digest = this.#digest.digest();
    const counts = { count, latestSequence: count, lamport };
    return {
      chunks: [...chunks, digest],
      summary: { contextId, createdAtNs, ...counts, root, seedRoot, digest },
    };
  }

  #digested(...chunks: Uint8Array[]): Chunks {
    for (const chunk of chunks) this.#digest.update(chunk);
    return chunks;
  }

  /** Takes the next entries, from sequence 1 on, and returns the blocks that they complete, not compressed, as arrays of their own. */
  add(rows: readonly StoredEntry[]): Uint8Array[] {
    const full: Uint8Array[] = [];
    const [written, leaves]: [StoredEntry[], Uint8Array[]] = [[], []];
    for (const row of rows) {
      assert(row.sequence === this.#next, "entries of a snapshot ascend from 1 without gaps");
      this.#next += 1;
      const isErased = isTombstone(row);
      if (!isErased) this.#read(row);
      const bytes = isErased ? 4 + erasedHeader.length + hashBytes + row.wire.length : this.#entryBytes();
      if (this.#at > 0 && this.#at + bytes > limits.snapshotBlockBytes) full.push(this.#take());
      if (isErased) this.#writeErased(row, bytes);
      else {
        leaves.push(this.#write(row));
        written.push(row);
      }
      if (this.#at >= limits.snapshotBlockBytes) full.push(this.#take());
    }
    const hashes = this.#options.hasher.sha256Many(leaves);
    const changed = written.find(
      ({ contentHash }, index) => !sameBytes(copyOfHash(hashes, index), contentHash),
    );
    if (changed !== undefined) throw this.#options.damaged(changed.sequence);
    return full;
  }

  /** Returns the last block, not compressed, if there is anything in it. */
  rest(): Uint8Array[] {
    return this.#at === 0 ? [] : [this.#take()];
  }

  #read({ sequence, wire }: StoredEntry): void {
    try {
      this.#scan.scan(wire);
    } catch (error) {
      throw error instanceof RangeError ? this.#options.damaged(sequence) : error;
    }
    const isTooLong =
      this.#recordBytes() > limits.recordBytesMax || wire.length - this.#scan.payloadBytes > overhangBytesMax;
    if (isTooLong) throw this.#options.damaged(sequence);
  }

  #recordBytes(): number {
    const { idBytes, keyBytes, metadataCount, metadataTextBytes } = this.#scan;
    const texts = 4 + idBytes + 4 + keyBytes + 8 * metadataCount + metadataTextBytes;
    return this.#prefix.length + texts + numbersBytes + hashBytes;
  }

  #entryBytes(): number {
    return 4 + this.#recordBytes() + this.#scan.payloadBytes;
  }

  /** Writes the entry that was read, and returns what is hashed of it. */
  #write({ wire, contentHash }: StoredEntry): Uint8Array {
    const scan = this.#scan;
    const start = this.#at + 4;
    const end = start + this.#recordBytes();
    this.#reserve(end + wire.length);
    const block = this.#block;
    const view = this.#view;
    // The whole encoding, so that the payload comes to where it belongs. What else of it there is now is written
    // over: before, because a record is longer than the fields in front of the payload, and behind by what follows.
    if (scan.payloadBytes > 0) block.set(wire, end - scan.payloadAt);
    block.set(this.#prefix, start);
    let at = start + this.#prefix.length;
    view.setUint32(at, scan.idBytes);
    at = copyBytes(block, at + 4, wire, scan.idAt, scan.idBytes);
    view.setUint32(at, scan.keyBytes);
    const keyAt = at + 4;
    at = copyBytes(block, keyAt, wire, scan.keyAt, scan.keyBytes);
    view.setUint32(at, scan.sequenceHigh);
    view.setUint32(at + 4, scan.sequenceLow);
    view.setUint32(at + 8, scan.timeHigh);
    view.setUint32(at + 12, scan.timeLow);
    view.setUint32(at + 16, scan.lamportHigh);
    view.setUint32(at + 20, scan.lamportLow);
    view.setUint32(at + 24, scan.metadataCount);
    const lamport = readU64(block, at + 16);
    at = scan.writeMetadata(block, view, at + 28);
    view.setUint32(at, 0);
    view.setUint32(at + 4, scan.payloadBytes);
    const payload = block.subarray(end, end + scan.payloadBytes);
    this.#at = end + scan.payloadBytes;
    block.set(this.#options.hasher.sha256(payload), end - hashBytes);
    // The zero byte that is hashed in front of a record stands where the last byte of its length will be.
    block[start - 1] = 0;
    const leaf = block.slice(start - 1, end);
    view.setUint32(start - 4, end - start);
    this.#key = keyOf(this.#key, block, keyAt, scan.keyBytes);
    this.#tally.add(contentHash, this.#seedLeaves.of(this.#key, payload, scan), lamport);
    return leaf;
  }

  #writeErased(row: StoredEntry, bytes: number): void {
    const entry = entryOf(row);
    if (entry?.sequence !== row.sequence || !hasChecksum(row, this.#options.hasher))
      throw this.#options.damaged(row.sequence);
    this.#reserve(this.#at + bytes);
    this.#view.setUint32(this.#at, bytes - 4);
    this.#at += 4;
    for (const part of [erasedHeader, row.contentHash, row.wire])
      this.#at = copyBytes(this.#block, this.#at, part, 0, part.length);
    this.#tally.add(row.contentHash, this.#seedLeaves.ofErased(entry), entry.lamport);
  }

  /** Makes sure that `bytes` of the block can be written. */
  #reserve(bytes: number): void {
    if (bytes <= this.#block.length) return;
    assert(this.#at === 0, "a block has room for every entry that does not make it too large");
    this.#block = new Uint8Array(Math.max(bytes, limits.snapshotBlockBytes + overhangBytesMax));
    this.#view = new DataView(this.#block.buffer);
  }

  /** Returns the block and begins the next. */
  #take(): Uint8Array {
    const block = this.#block.subarray(0, this.#at);
    this.#block = new Uint8Array(0);
    this.#at = 0;
    return block;
  }
}

/** Sequence, time and Lamport time, the number of pairs, and the size of the payload. */
const numbersBytes = 3 * 8 + 4 + 8;
/** How much of the encoding of an entry that fits into a block may be behind the end of the block while it is copied. */
const overhangBytesMax = 2 * limits.recordBytesMax;
