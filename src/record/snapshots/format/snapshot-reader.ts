import { assert } from "../../../core/assert.ts";
import { ByteWriter } from "../../../core/byte-writer.ts";
import { hex } from "../../../core/hex.ts";
import { limits } from "../../../core/limits.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { textEncodingOf } from "../../../core/text-file.ts";
import { decodeUtf8 } from "../../../core/utf8.ts";
import { BlockReader } from "./block-reader.ts";
import type { LoadReaderOptions } from "./load-reader.ts";
import { readU32, readU64 } from "./record-wire.ts";
import { createSeenIds, type SeenIds } from "./seen-ids.ts";
import { EntryCopier, type LoadedEntry } from "./snapshot-entry.ts";
import {
  damagedSnapshot,
  snapshotRootMismatch,
  truncatedSnapshot,
  unsupportedSnapshot,
} from "./snapshot-error.ts";
import {
  blockTag,
  endBytes,
  endTag,
  plainBytesMax,
  type SnapshotHeader,
  snapshotMagic,
  type SnapshotSummary,
  snapshotVersion,
} from "./snapshot-format.ts";
import { SnapshotTally } from "./snapshot-tally.ts";

interface SnapshotReaderOptions extends Pick<LoadReaderOptions, "hasher" | "zstd" | "into"> {
  /** Where ids are remembered until the end. By default in memory, up to `snapshotIdsInMemoryMax`. */
  readonly ids?: SeenIds;
}

/** What the parser asks for: that many bytes next, or that these entries are handed out. */
type Request = number | readonly LoadedEntry[];

/**
 * Reads a version 3 snapshot in one pass and refuses everything its format does not allow. Throws
 * INVALID_ARGUMENT; after that the reader must not be used. Memory: one block, and a bounded number of ids.
 */
export class SnapshotReader {
  /** What the snapshot says about itself; undefined until it has arrived. */
  header: SnapshotHeader | undefined;
  readonly #options: SnapshotReaderOptions;
  readonly #ids: SeenIds;
  readonly #tally: SnapshotTally;
  readonly #digest;
  readonly #pieces = new PieceBuffer();
  readonly #steps = this.#parse();
  #request: IteratorResult<Request, SnapshotSummary>;
  /** Bytes read so far. */
  #offset = 0;
  /** What is being read, for the message if it ends here. */
  #part = "its header";
  #isOpen = true;

  constructor(options: SnapshotReaderOptions) {
    this.#options = options;
    this.#ids = options.ids ?? createSeenIds(options.hasher);
    this.#tally = new SnapshotTally(options.hasher);
    this.#digest = options.hasher.stream();
    this.#request = this.#steps.next(nothing);
  }

  /** False if there were more ids than are remembered: the caller has to look for repeated ones itself. */
  get hasAllIds(): boolean {
    return this.#ids.isComplete;
  }

  /**
   * Takes the next bytes and yields the entries they complete, in batches (some empty) that take a few
   * milliseconds each, so that a small chunk that unpacks to gigabytes neither fills the memory nor
   * holds the event loop. Must be iterated to the end. Nothing may become visible before `finish` has
   * returned.
   */
  *push(chunk: Uint8Array): Generator<readonly LoadedEntry[], void, undefined> {
    assert(this.#isOpen, "a snapshot reader is not used after it failed or before the last chunk was read");
    this.#isOpen = false;
    this.#pieces.put(chunk);
    while (!this.#request.done) {
      const wanted = this.#request.value;
      if (typeof wanted === "number") {
        const piece = this.#pieces.take(wanted);
        if (piece === undefined) break;
        this.#request = this.#steps.next(piece);
      } else {
        yield wanted;
        this.#request = this.#steps.next(nothing);
      }
    }
    if (this.#request.done && this.#pieces.waiting > 0) {
      throw damagedSnapshot(`it continues after its end at byte ${this.#offset}`);
    }
    this.#isOpen = true;
  }

  /** Returns what all entries amount to, once everything has been verified. */
  finish(): SnapshotSummary {
    assert(
      this.#isOpen,
      "a snapshot reader is not finished after it failed or before the last chunk was read",
    );
    this.#isOpen = false;
    if (!this.#request.done) {
      throw truncatedSnapshot(this.#offset + this.#pieces.waiting, this.#part);
    }
    return this.#request.value;
  }

  /** The format, read from front to back; every `yield` of a number is answered with that many bytes. */
  *#parse(): Generator<Request, SnapshotSummary, Uint8Array> {
    this.header = yield* this.#header();
    const { contextId } = this.header;
    const { hasher, into } = this.#options;
    const copier = EntryCopier.between(contextId, into, hasher);
    const blocks = new BlockReader({ contextId, hasher, tally: this.#tally, ids: this.#ids, copier });
    for (;;) {
      this.#part = `the part at byte ${this.#offset}`;
      const start = this.#offset;
      const [tag] = yield* this.#take(1);
      if (tag === endTag) {
        blocks.finish();
        return yield* this.#end(this.header);
      }
      if (tag !== blockTag)
        throw damagedSnapshot(`byte ${start} is ${tag}, neither a block (1) nor the end (2)`);
      blocks.begin(yield* this.#block(start), start);
      yield [];
      for (;;) {
        const entries = blocks.entries(limits.snapshotTurnEntries);
        if (entries.length === 0) break;
        yield entries;
      }
    }
  }

  *#header(): Generator<Request, SnapshotHeader, Uint8Array> {
    checkMagic(yield* this.#take(snapshotMagic.length));
    const version = readU32(yield* this.#take(4), 0);
    if (version !== snapshotVersion) throw unsupportedSnapshot(`version ${version}`);
    const length = readU32(yield* this.#take(4), 0);
    if (length === 0 || length > limits.contextIdBytesMax) {
      throw damagedSnapshot(`its context id has ${length} bytes, not 1 to ${limits.contextIdBytesMax}`);
    }
    const contextId = decodeContextId(yield* this.#take(length));
    return { contextId, createdAtNs: readU64(yield* this.#take(8), 0) };
  }

  /** Returns the plain bytes of one block. */
  *#block(start: number): Generator<Request, Uint8Array, Uint8Array> {
    this.#part = `the block at byte ${start}`;
    const sizes = yield* this.#take(8);
    const frameBytes = readU32(sizes, 0);
    const plainBytes = readU32(sizes, 4);
    if (plainBytes === 0 || plainBytes > plainBytesMax) {
      throw damagedSnapshot(
        `the block at byte ${start} declares ${plainBytes} plain bytes, not 1 to ${plainBytesMax}`,
      );
    }
    const frameBytesMax = plainBytes + limits.snapshotFrameOverheadBytes;
    if (frameBytes === 0 || frameBytes > frameBytesMax) {
      const bounds = `not 1 to ${frameBytesMax} for ${plainBytes} plain bytes`;
      throw damagedSnapshot(`the block at byte ${start} declares ${frameBytes} compressed bytes, ${bounds}`);
    }
    const frame = yield* this.#take(frameBytes);
    let plain: Uint8Array;
    try {
      const windowBytesMax = limits.snapshotZstdWindowBytesMax;
      plain = this.#options.zstd.decompress(frame, { plainBytes, windowBytesMax });
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw damagedSnapshot(`the block at byte ${start} cannot be unpacked: ${reason}`, { cause: error });
    }
    assert(plain.length === plainBytes, "decompress returns as many bytes as it was told");
    return plain;
  }

  /** Reads what follows the end tag and compares it with what was read before. */
  *#end(header: SnapshotHeader): Generator<Request, SnapshotSummary, Uint8Array> {
    this.#part = "its end";
    const end = yield* this.#take(endBytes);
    const { count, lamport } = this.#tally;
    checkEqual("count", readU64(end, 0), BigInt(count));
    checkEqual("latest sequence", readU64(end, 8), BigInt(count));
    checkEqual("Lamport time", readU64(end, 16), lamport);
    const seedRoot = this.#tally.seedRoot();
    const root = this.#tally.root();
    checkRoot("seed", end.subarray(24, 56), seedRoot);
    checkRoot("rfc6962", end.subarray(56, 88), root);
    const digest = this.#digest.digest();
    const said = yield digest.length;
    this.#offset += said.length;
    if (!sameBytes(said, digest))
      throw damagedSnapshot("its last 32 bytes are not the SHA-256 of the bytes before");
    return { ...header, count, latestSequence: count, lamport, root, seedRoot, digest };
  }

  /** Returns bytes that the digest covers. */
  *#take(bytes: number): Generator<Request, Uint8Array, Uint8Array> {
    const piece = yield bytes;
    this.#digest.update(piece);
    this.#offset += bytes;
    return piece;
  }
}

const nothing = new Uint8Array(0);

function checkMagic(magic: Uint8Array): void {
  if (sameBytes(magic, snapshotMagic)) return;
  const digitAt = snapshotMagic.length - 2;
  const isOther = magic.every((byte, i) => i === digitAt || byte === snapshotMagic[i]);
  const digit = String.fromCharCode(magic[digitAt] ?? 0);
  if (isOther && /\d/.test(digit)) throw unsupportedSnapshot(`version ${digit}`);
  throw damagedSnapshot(`it begins with the bytes ${hex(magic)}, not with "CLSNAP3"${changeOfStart(magic)}`);
}

function decodeContextId(bytes: Uint8Array): string {
  try {
    return decodeUtf8(bytes);
  } catch (error) {
    throw damagedSnapshot("its context id is not valid UTF-8", { cause: error });
  }
}

function checkEqual(what: string, said: bigint, computed: bigint): void {
  if (said !== computed)
    throw damagedSnapshot(`its end says ${what} ${said}, and its entries give ${computed}`);
}

function checkRoot(profile: string, said: Uint8Array, computed: Uint8Array): void {
  if (sameBytes(said, computed)) return;
  throw snapshotRootMismatch("snapshot", { profile, said: hex(said), computed: hex(computed) });
}

/**
 * Cuts bytes that arrive in chunks of any size into pieces of wanted sizes. Copies a byte at most
 * once, and only if its piece spans chunks; holds less than one piece, and only what has arrived.
 */
class PieceBuffer {
  readonly #held = new ByteWriter(64);
  #chunk: Uint8Array = new Uint8Array(0);
  #at = 0;

  /** Bytes that arrived and were not taken yet. */
  get waiting(): number {
    return this.#held.length + this.#chunk.length - this.#at;
  }

  /** Adds a chunk. All pieces must have been taken from the one before. */
  put(chunk: Uint8Array): void {
    this.#chunk = chunk;
    this.#at = 0;
  }

  /**
   * Returns the next `bytes` bytes, or undefined until they have arrived; asked again, it must be
   * for as many. The piece is a view that lasts until the next call.
   */
  take(bytes: number): Uint8Array | undefined {
    const rest = this.#chunk.length - this.#at;
    const missing = bytes - this.#held.length;
    if (this.#held.length === 0 && rest >= bytes) return this.#advance(bytes);
    if (rest < missing) {
      this.#held.raw(this.#advance(rest));
      return undefined;
    }
    const piece = this.#held.raw(this.#advance(missing)).view();
    this.#held.reset();
    return piece;
  }

  #advance(bytes: number): Uint8Array {
    const from = this.#at;
    this.#at += bytes;
    return this.#chunk.subarray(from, this.#at);
  }
}

/** Says what a program has done to a file that was a snapshot, by its first bytes; empty if nothing shows. */
function changeOfStart(start: Uint8Array): string {
  const text = new TextDecoder(textEncodingOf(start)).decode(start);
  if (start[0] === 0x1f && start[1] === 0x8b) return ": it is packed with gzip, so unpack it first";
  if (!text.startsWith("CLS")) return "";
  if (text.startsWith("CLSNAP3\r")) return ": its line ends were changed, as transfers of text do";
  return ": it was saved as text, as > of PowerShell does, so name the file with --output";
}
