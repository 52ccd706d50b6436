import { ByteWriter } from "../../core/byte-writer.ts";
import { copiedIdPrefix } from "../../core/entry-id.ts";
import { decodeEntry, encodeEntry } from "../../core/entry-wire.ts";
import { recordHeader } from "../../core/entry.ts";
import { isTombstone } from "../../core/erasure.ts";
import { quote } from "../../core/errors.ts";
import type { Hash, Hasher } from "../../core/hasher.ts";
import { hex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { encodeUtf8, utf8Length } from "../../core/utf8.ts";
import { PrefixedMessage } from "./prefixed-message.ts";
import { copyBytes, readU32 } from "./record-wire.ts";
import { oversizedSnapshot } from "./snapshot-error.ts";

/** An entry in the form in which it is stored. */
export interface LoadedEntry {
  readonly sequence: number;
  readonly id: string;
  readonly key: string;
  readonly appendedAtNs: bigint;
  readonly lamport: bigint;
  readonly contentHash: Hash;
  /** Fields 1 to 7 of the entry's protobuf encoding, see `core/entry-wire.ts`. */
  readonly wire: Uint8Array;
  /** What the entry counts with in sizes and quotas, see `entryBytes`. */
  readonly bytes: number;
}

/** An entry of a snapshot, checked against its own record. */
export interface SnapshotEntry extends LoadedEntry {
  /** A zero byte and the canonical record, whose hash is the content hash; a view that lasts as long as its block. Empty if it is erased. */
  readonly hashed: Uint8Array;
}

const idDigits = 32;
const hexDigits = encodeUtf8("0123456789abcdef");
/** The id is the first field of an encoding: a tag, a length below 128, its bytes. */
const wireIdAt = 2;

/** Gives the entries of one context the ids and hashes that they have in another. */
export class EntryCopier {
  readonly #to: string;
  readonly #idMessage: PrefixedMessage;
  readonly #record: PrefixedMessage;
  /** Where the length of the id is in {@link SnapshotEntry.hashed}. */
  readonly #idLengthAt: number;
  readonly #id = new Uint8Array(idDigits / 2);

  constructor({ from, to }: { readonly from: string; readonly to: string }, hasher: Hasher) {
    this.#to = to;
    this.#idMessage = new PrefixedMessage(copiedIdPrefix(to, from), hasher);
    this.#record = new PrefixedMessage(
      new ByteWriter().u8(0).raw(recordHeader).text(to).u32(idDigits).view(),
      hasher,
    );
    this.#idLengthAt = 1 + recordHeader.length + 4 + utf8Length(from);
  }

  /** Uses up the entry, whose wire may be overwritten. Throws INVALID_ARGUMENT if the record becomes too large. */
  copy(entry: SnapshotEntry): LoadedEntry {
    // Nothing is left to compute another hash from.
    if (isTombstone(entry)) return entry;
    const { sequence, key, appendedAtNs, lamport, bytes, hashed } = entry;
    const idBytes = readU32(hashed, this.#idLengthAt);
    const restAt = this.#idLengthAt + 4 + idBytes;
    const restBytes = hashed.length - restAt;
    const { start } = this.#record;
    const recordBytes = start - 1 + idDigits + restBytes;
    if (recordBytes > limits.recordBytesMax) {
      const what = `entry ${sequence}, which under context id ${quote(this.#to)} gets a record`;
      throw oversizedSnapshot(what, { value: recordBytes, limit: limits.recordBytesMax });
    }
    const id = this.#newId(hashed, idBytes);
    const wire = idBytes === idDigits ? entry.wire : encodeEntry({ ...decodeEntry(entry.wire), id });
    const record = this.#record.begin(idDigits + restBytes);
    for (let i = 0; i < idDigits; i += 2) {
      const byte = this.#id[i >> 1] as number;
      record[start + i] = wire[wireIdAt + i] = hexDigits[byte >> 4] as number;
      record[start + i + 1] = wire[wireIdAt + i + 1] = hexDigits[byte & 15] as number;
    }
    const contentHash = this.#record.digest(copyBytes(record, start + idDigits, hashed, restAt, restBytes));
    return { sequence, id, key, appendedAtNs, lamport, contentHash, wire, bytes };
  }

  /** Leaves its bits in `#id`. */
  #newId(hashed: Uint8Array, idBytes: number): string {
    const message = this.#idMessage;
    const end = copyBytes(message.begin(4 + idBytes), message.start, hashed, this.#idLengthAt, 4 + idBytes);
    copyBytes(this.#id, 0, message.digest(end), 0, this.#id.length);
    return hex(this.#id);
  }
}
