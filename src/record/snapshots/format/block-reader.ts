import { ByteWriter } from "../../../core/byte-writer.ts";
import { recordHeader } from "../../../core/entry.ts";
import { entryOf, erasureKey, hasChecksum, isTombstone, storedId } from "../../../core/erasure.ts";
import { copyOfHash, hashBytes, type Hasher } from "../../../core/hasher.ts";
import { limits } from "../../../core/limits.ts";
import { decodeUtf8 } from "../../../core/utf8.ts";
import {
  type EntryPlaces,
  isAt,
  keyOf,
  readI32,
  readU32,
  readU64,
  wireBytes,
  writeWire,
} from "./record-wire.ts";
import type { SeenIds } from "./seen-ids.ts";
import type { CopiedEntry, EntryCopier, LoadedEntry } from "./snapshot-entry.ts";
import { damagedSnapshot, oversizedSnapshot } from "./snapshot-error.ts";
import { OpenErasures } from "./open-erasures.ts";
import { erasedHeader } from "./snapshot-format.ts";
import { LegacyLeaves, type SnapshotTally } from "./snapshot-tally.ts";

export interface BlockContext {
  readonly contextId: string;
  readonly hasher: Hasher;
  readonly tally: SnapshotTally;
  readonly ids: SeenIds;
  readonly copier: EntryCopier | undefined;
}

/** Reads the entries of blocks, one after the other, and verifies all that an entry can show by itself. */
export class BlockReader {
  readonly #context: BlockContext;
  /** What every record begins with: the header and the context id. */
  readonly #prefix: Uint8Array;
  readonly #seedLeaves: LegacyLeaves;
  readonly #erasures: OpenErasures;
  #bytes: Uint8Array = nothing;
  #at = 0;
  /** Where the part being read ends: the record or the block. */
  #end = 0;
  /** Where the encodings end that were written over the part of the block that has been read. */
  #wiresEnd = 0;
  #blockOffset = 0;
  /** The sequence of the entry being read. */
  #sequence = 0;
  #keyBefore: Key = { bytes: nothing, text: "" };

  constructor(context: BlockContext) {
    this.#context = context;
    this.#erasures = new OpenErasures(context.hasher);
    this.#prefix = new ByteWriter().raw(recordHeader).text(context.contextId).copy();
    this.#seedLeaves = new LegacyLeaves(context.contextId, context.hasher);
  }

  /** Starts the next block, which is used up; `offset` is where it begins in the snapshot, for error messages. */
  begin(plain: Uint8Array, offset: number): void {
    this.#bytes = plain;
    this.#at = 0;
    this.#wiresEnd = 0;
    this.#blockOffset = offset;
  }

  /** Returns the next entries of the block, at most `max`; none at its end. */
  entries(max: number): LoadedEntry[] {
    const entries: LoadedEntry[] = [];
    while (entries.length < max && this.#at < this.#bytes.length) {
      if (this.#isAtErased) entries.push(this.#erased());
      else entries.push(...this.#run(max - entries.length));
    }
    return entries;
  }

  /** All blocks were read. Throws if an entry was taken out without an erasure. */
  finish(): void {
    const { first } = this.#erasures;
    if (first !== undefined) throw damagedSnapshot(`entry ${first} is erased, and no entry records that`);
  }

  /** Moves to the beginning of the next record, and returns that. */
  #beginRecord(): number {
    this.#sequence += 1;
    this.#end = this.#bytes.length;
    const recordBytes = this.#u32("its record's length");
    if (recordBytes > limits.recordBytesMax) {
      throw this.#oversized("a record", recordBytes, limits.recordBytesMax);
    }
    const recordAt = this.#at;
    this.#end = this.#skip(recordBytes, "its record");
    this.#at = recordAt;
    return recordAt;
  }

  #erased(): LoadedEntry {
    const { hasher, tally } = this.#context;
    this.#beginRecord();
    const wireAt = this.#skip(erasedHeader.length + hashBytes, "its hash");
    const row = {
      contentHash: this.#bytes.slice(wireAt - hashBytes, wireAt),
      wire: this.#bytes.slice(wireAt, this.#end),
    };
    this.#at = this.#end;
    const entry = entryOf(row);
    if (entry?.erased === undefined || !isTombstone(row) || !hasChecksum(row, hasher))
      throw this.#damaged("is erased, and what is left of it is damaged");
    const { sequence, key, appendedAtNs, lamport, erased } = entry;
    if (sequence !== this.#sequence) throw this.#damaged(`has sequence ${sequence}`);
    const isTooLarge =
      appendedAtNs > limits.timeNsMax ||
      lamport > limits.lamportMax ||
      erased.recordSequence > limits.sequenceMax ||
      erased.retryHash.length > hashBytes;
    if (isTooLarge) throw this.#damaged("is erased, and has a field that is out of range");
    this.#erasures.add(entry);
    tally.add(row.contentHash, this.#seedLeaves.ofErased(entry), lamport);
    return { ...row, sequence, id: storedId(entry), key, appendedAtNs, lamport, bytes: 0 };
  }

  #entry(): ReadEntry {
    const recordAt = this.#beginRecord();
    const recordEnd = this.#end;
    const entry = this.#record(recordAt, recordEnd);
    if (this.#at !== this.#end) throw this.#damaged("has bytes after the last field of its record");

    this.#end = this.#bytes.length;
    this.#skip(entry.payloadBytes, "its payload");
    entry.payload = this.#bytes.subarray(recordEnd, this.#at);
    if (this.#bytes.length > limits.snapshotBlockBytes && this.#at !== this.#bytes.length) {
      throw this.#damaged(`shares a block of over ${limits.snapshotBlockBytes} bytes with other entries`);
    }
    return entry;
  }

  get #isAtErased(): boolean {
    return isAt(this.#bytes, this.#at + 4, erasedHeader);
  }

  /** Returns at most `max` entries, up to the next erased one. Their leaves are hashed together. */
  #run(max: number): LoadedEntry[] {
    const { hasher, tally, copier } = this.#context;
    const entries: ReadEntry[] = [];
    const leaves: Uint8Array[] = [];
    const copies: CopiedEntry[] = [];
    while (entries.length < max && this.#at < this.#bytes.length && !this.#isAtErased) {
      const entry = this.#entry();
      const leaf = this.#leaf(entry);
      entries.push(entry);
      leaves.push(leaf);
      if (copier !== undefined) copies.push(copier.copy(entry.sequence, leaf));
    }
    const hashes = hasher.sha256Many(leaves);
    const copyHashes = hasher.sha256Many(copies.map(({ leaf }) => leaf));
    return entries.map((entry, index) => {
      const [contentHash, copy] = [copyOfHash(hashes, index), copies[index]];
      const loaded = this.#loaded(entry, copy ? copyOfHash(copyHashes, index) : contentHash, copy);
      if (loaded.key === erasureKey) this.#erasures.add(entryOf(loaded));
      tally.add(contentHash, this.#seedLeaf(entry), loaded.lamport);
      return loaded;
    });
  }

  /** Compares the payload of an entry with its record, and returns what is hashed of the entry. */
  #leaf({ recordAt, recordEnd, payload }: ReadEntry): Uint8Array {
    const bytes = this.#bytes;
    if (!isAt(bytes, recordEnd - hashBytes, this.#context.hasher.sha256(payload)))
      throw this.#damaged("has a payload of another hash");
    // The zero byte that is hashed in front of a record takes the place of the last byte of its length.
    bytes[recordAt - 1] = 0;
    return bytes.subarray(recordAt - 1, recordEnd);
  }

  #seedLeaf({ key, payload, numbersAt }: ReadEntry): Uint8Array {
    return this.#seedLeaves.of(key.bytes, payload, {
      sequenceHigh: readU32(this.#bytes, numbersAt),
      sequenceLow: readU32(this.#bytes, numbersAt + 4),
      timeHigh: readU32(this.#bytes, numbersAt + 8),
      timeLow: readI32(this.#bytes, numbersAt + 12) >>> 0,
    });
  }

  #loaded(entry: ReadEntry, contentHash: Uint8Array, copy: CopiedEntry | undefined): LoadedEntry {
    const { sequence, idAt, idBytes, key, keyBytes, numbersAt, payload } = entry;
    const id = copy?.idBytes ?? this.#bytes.subarray(idAt, idAt + idBytes);
    return {
      sequence,
      id: copy?.id ?? decodeUtf8(id),
      key: key.text,
      appendedAtNs: readU64(this.#bytes, numbersAt + 8),
      lamport: readU64(this.#bytes, numbersAt + 16),
      contentHash,
      wire: this.#wire(entry, id),
      bytes: payload.length + keyBytes + entry.metadataTextBytes,
    };
  }

  /** Encodes an entry over those before it if there is room, which costs less than fresh memory. */
  #wire(entry: ReadEntry, id: Uint8Array): Uint8Array {
    const bytes = wireBytes(id.length, this.#bytes, entry);
    const start = this.#wiresEnd;
    const fits = start + bytes <= entry.recordAt;
    if (fits) this.#wiresEnd += bytes;
    const wire = fits ? this.#bytes.subarray(start, start + bytes) : new Uint8Array(bytes);
    writeWire(wire, id, this.#bytes, entry);
    return wire;
  }

  /** Reads all fields of the record; its payload is not known yet. */
  #record(recordAt: number, recordEnd: number): ReadEntry {
    const sequence = this.#sequence;
    this.#checkPrefix();
    const idBytes = this.#idBytes();
    const idAt = this.#at - idBytes;
    this.#checkText(idAt, this.#at, "id");
    const keyBytes = this.#u32("its key");
    const keyAt = this.#at;
    const key = this.#key(keyAt, this.#skip(keyBytes, "its key"));
    const numbersAt = this.#at;
    this.#checkNumbers();
    const metadataCount = this.#u32("its metadata count");
    const metadataAt = this.#at;
    this.#checkMetadata(metadataCount);
    const metadataTextBytes = this.#at - metadataAt - 8 * metadataCount;
    const lengthAt = this.#at;
    this.#skip(8, "its payload length");
    const payloadBytes = readU32(this.#bytes, lengthAt) * 2 ** 32 + readU32(this.#bytes, lengthAt + 4);
    if (payloadBytes > limits.payloadBytesMax) {
      throw this.#oversized("a payload", payloadBytes, limits.payloadBytesMax);
    }
    this.#skip(hashBytes, "its payload hash");
    return {
      sequence,
      recordAt,
      recordEnd,
      idAt,
      idBytes,
      keyAt,
      keyBytes,
      numbersAt,
      metadataAt,
      metadataCount,
      key,
      metadataTextBytes,
      payloadBytes,
      payload: nothing,
    };
  }

  #checkPrefix(): void {
    const start = this.#at;
    this.#skip(this.#prefix.length, "the beginning of its record");
    if (isAt(this.#bytes, start, this.#prefix)) return;
    throw this.#damaged(
      isAt(this.#bytes, start, recordHeader) ? "belongs to another context" : "has no record of version 1",
    );
  }

  /** Moves over the id, which nothing before may have, and returns its length. */
  #idBytes(): number {
    const bytes = this.#u32("its id's length");
    if (bytes === 0) throw this.#damaged("has an empty id");
    if (bytes > limits.entryIdBytesMax) throw this.#oversized("an id", bytes, limits.entryIdBytesMax);
    const start = this.#at;
    const end = this.#skip(bytes, "its id");
    if (!this.#context.ids.add(this.#bytes, start, end))
      throw this.#damaged("has the id of an entry before it");
    return bytes;
  }

  /** Most entries have the key of the one before. */
  #key(start: number, end: number): Key {
    const bytes = keyOf(this.#keyBefore.bytes, this.#bytes, start, end - start);
    if (bytes !== this.#keyBefore.bytes)
      this.#keyBefore = { bytes, text: this.#decode(start, end, "its key") };
    return this.#keyBefore;
  }

  #checkNumbers(): void {
    const at = this.#at;
    this.#skip(8, "its sequence");
    if (readU32(this.#bytes, at) * 2 ** 32 + readU32(this.#bytes, at + 4) !== this.#sequence)
      throw this.#damaged(`has sequence ${readU64(this.#bytes, at)}`);
    this.#skip(8, "its appended_at_ns");
    // The upper half tells most numbers from those that are too large; big integers cost more.
    if (readU32(this.#bytes, at + 8) >= 2 ** 31)
      throw this.#damaged(`has appended_at_ns ${readU64(this.#bytes, at + 8)}, not below 2^63`);
    this.#skip(8, "its Lamport time");
    if (readU32(this.#bytes, at + 16) >= 2 ** 30 && readU64(this.#bytes, at + 16) > limits.lamportMax)
      throw this.#damaged(`has Lamport time ${readU64(this.#bytes, at + 16)}, above 2^62`);
  }

  #checkMetadata(metadataCount: number): void {
    let before: Uint8Array | undefined;
    for (let pair = 0; pair < metadataCount; pair += 1) {
      const name = this.#text("a metadata name");
      if (before !== undefined && !isBelow(before, name))
        throw this.#damaged("has metadata names that do not ascend");
      before = name;
      this.#text("a metadata value");
    }
  }

  /** Moves over a text and returns its bytes, which are valid UTF-8. */
  #text(part: string): Uint8Array {
    const length = this.#u32(part);
    const start = this.#at;
    const end = this.#skip(length, part);
    this.#checkText(start, end, part);
    return this.#bytes.subarray(start, end);
  }

  #checkText(start: number, end: number, part: string): void {
    const bytes = this.#bytes;
    let bits = 0;
    for (let at = start; at < end; at += 1) bits |= bytes[at] as number;
    if (bits >= 0x80) this.#decode(start, end, part);
  }

  #decode(start: number, end: number, part: string): string {
    try {
      return decodeUtf8(this.#bytes.subarray(start, end));
    } catch (error) {
      throw damagedSnapshot(`${this.#where()} has invalid UTF-8 in ${part}`, { cause: error });
    }
  }

  #u32(part: string): number {
    const at = this.#at;
    this.#skip(4, part);
    return readU32(this.#bytes, at);
  }

  /** Moves over bytes that must be there and returns where they end. */
  #skip(bytes: number, part: string): number {
    if (bytes > this.#end - this.#at) throw this.#damaged(`ends in ${part}`);
    this.#at += bytes;
    return this.#at;
  }

  #damaged(fault: string): Error {
    return damagedSnapshot(`${this.#where()} ${fault}`);
  }

  #oversized(part: string, value: number, limit: number): Error {
    return oversizedSnapshot(`${part} (${this.#where()})`, { value, limit });
  }

  #where(): string {
    return `entry ${this.#sequence} (in the block at byte ${this.#blockOffset})`;
  }
}

interface Key {
  readonly bytes: Uint8Array;
  readonly text: string;
}

interface ReadEntry extends EntryPlaces {
  readonly sequence: number;
  readonly recordAt: number;
  readonly recordEnd: number;
  readonly idAt: number;
  readonly idBytes: number;
  readonly key: Key;
  readonly metadataTextBytes: number;
  readonly payloadBytes: number;
  payload: Uint8Array;
}

const nothing = new Uint8Array(0);

/** Compares bytes as unsigned numbers; of two texts the one whose code points come first is below. */
function isBelow(a: Uint8Array, b: Uint8Array): boolean {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i += 1) if (a[i] !== b[i]) return (a[i] ?? 0) < (b[i] ?? 0);
  return a.length < b.length;
}
