import { createCipheriv, hkdfSync } from "node:crypto";
import { assert } from "../../core/assert.ts";
import { nodeCipher } from "../membership/key-holder.ts";
import type { Hello } from "./hello.ts";

export type Side = "dialer" | "acceptor";

/** What sealing adds to a record. */
export const tagBytes = 16;
const none: Uint8Array = new Uint8Array(0);

/** Seals or opens the records of one direction of one connection, in order, each under its number. */
export class RecordCipher {
  readonly #key: Uint8Array;
  readonly #nonce = new Uint8Array(12);
  readonly #view = new DataView(this.#nonce.buffer);
  #next = 0;

  constructor(key: Uint8Array) {
    this.#key = key;
  }

  /** Seals the bytes of `record` from `start` on in place, but for the last 16, which become the tag. */
  seal(record: Uint8Array, start: number, additional = none): void {
    const end = record.length - tagBytes;
    const cipher = createCipheriv("aes-256-gcm", this.#key, this.#nextNonce());
    if (additional.length > 0) cipher.setAAD(additional);
    if (end > start) record.set(cipher.update(record.subarray(start, end)), start);
    cipher.final();
    record.set(cipher.getAuthTag(), end);
  }

  /** Returns the plain bytes, which belong to the receiver; undefined unless this is the next record. */
  open(record: Uint8Array, additional = none): Uint8Array | undefined {
    const plain = nodeCipher.open(this.#key, this.#nextNonce(), record, additional);
    return plain && new Uint8Array(plain.buffer, plain.byteOffset, plain.byteLength);
  }

  /** Each one once; the array is the same every time. */
  #nextNonce(): Uint8Array {
    assert(this.#next < Number.MAX_SAFE_INTEGER, "a connection ends before its numbers do");
    this.#view.setUint32(4, Math.floor(this.#next / 2 ** 32));
    this.#view.setUint32(8, this.#next >>> 0);
    this.#next += 1;
    return this.#nonce;
  }
}

/** Returns the key of what `side` sends on the connection that these hellos opened. */
export function recordKey(
  gossipKey: Uint8Array,
  hellos: { readonly dialer: Hello; readonly acceptor: Hello },
  side: Side,
): Uint8Array {
  const salt = Buffer.concat([hellos.dialer.random, hellos.acceptor.random]);
  return new Uint8Array(hkdfSync("sha256", gossipKey, salt, `converge-ledger peer ${side}`, 32));
}
