import { ByteWriter } from "../../../core/byte-writer.ts";
import { copiedIdPrefix } from "../../../core/entry-id.ts";
import { recordHeader } from "../../../core/entry.ts";
import { quote } from "../../../core/errors.ts";
import type { Hash, Hasher } from "../../../core/hasher.ts";
import { hex } from "../../../core/hex.ts";
import { limits } from "../../../core/limits.ts";
import { encodeUtf8, utf8Length } from "../../../core/utf8.ts";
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

/** An entry in another context. */
export interface CopiedEntry {
  readonly id: string;
  readonly idBytes: Uint8Array;
  /** A zero byte and its record. */
  readonly leaf: Uint8Array;
}

const idDigits = 32;
/** The two hexadecimal digits of each byte. */
const digitPairs = new Uint16Array(
  encodeUtf8(hex(Uint8Array.from({ length: 256 }, (_, byte) => byte))).slice().buffer,
);

/** Gives the entries of one context the ids and records that they have in another. Erased entries stay as they are. */
export class EntryCopier {
  /** The UTF-8 of the last new id. */
  readonly #idBytes = new Uint8Array(idDigits);
  readonly #digitPairs = new Uint16Array(this.#idBytes.buffer);
  readonly #to: string;
  readonly #idMessage: PrefixedMessage;
  readonly #record: PrefixedMessage;
  /** Where the length of the id is in what is hashed of an entry. */
  readonly #idLengthAt: number;
  readonly #id = new Uint8Array(idDigits / 2);

  /** Returns undefined if entries stay in their context. */
  static between(from: string, to: string | undefined, hasher: Hasher): EntryCopier | undefined {
    return to === undefined || to === from ? undefined : new EntryCopier(from, to, hasher);
  }

  private constructor(from: string, to: string, hasher: Hasher) {
    this.#to = to;
    this.#idMessage = new PrefixedMessage(copiedIdPrefix(to, from), hasher);
    this.#record = new PrefixedMessage(
      new ByteWriter().u8(0).raw(recordHeader).text(to).u32(idDigits).view(),
      hasher,
    );
    this.#idLengthAt = 1 + recordHeader.length + 4 + utf8Length(from);
  }

  /** Takes a zero byte and the record of an entry. Throws INVALID_ARGUMENT if the record becomes too large. */
  copy(sequence: number, hashed: Uint8Array): CopiedEntry {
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
    // Copying all of it and moving the rest into place costs less than a view of the rest.
    const record = this.#record.begin(idDigits + hashed.length);
    record.set(hashed, start);
    record.copyWithin(start + idDigits, start + restAt, start + hashed.length);
    record.set(this.#idBytes, start);
    return { id, idBytes: this.#idBytes.slice(), leaf: record.slice(0, 1 + recordBytes) };
  }

  #newId(hashed: Uint8Array, idBytes: number): string {
    const message = this.#idMessage;
    const end = copyBytes(message.begin(4 + idBytes), message.start, hashed, this.#idLengthAt, 4 + idBytes);
    const digest = message.digest(end);
    const id = this.#id;
    const pairs = this.#digitPairs;
    for (let i = 0; i < id.length; i += 1) {
      const byte = digest[i] as number;
      id[i] = byte;
      pairs[i] = digitPairs[byte] as number;
    }
    return hex(id);
  }
}
