/**
 * As much of DER (ITU-T X.690) as timestamps need. Reads one level at a time, so that no input decides how deep it goes.
 * Throws TIMESTAMP_MALFORMED.
 *
 * @module
 */

import { assert } from "../assert.ts";
import type { LedgerError } from "../errors.ts";
import { hex } from "../hex.ts";
import { refused } from "../reasons.ts";

export const tags = {
  boolean: 0x01,
  integer: 0x02,
  octets: 0x04,
  null: 0x05,
  oid: 0x06,
  utf8: 0x0c,
  time: 0x18,
  sequence: 0x30,
  set: 0x31,
  /** Plus n: `[n]` in place of the tag of a plain value. */
  plain: 0x80,
  /** Plus n: `[n]` around other elements. */
  around: 0xa0,
} as const;

export interface DerElement {
  readonly tag: number;
  readonly content: Uint8Array;
  /** With tag and length. */
  readonly bytes: Uint8Array;
}

export function malformed(fault: string): LedgerError {
  return refused("TIMESTAMP_MALFORMED", `Timestamp ${fault}`);
}

/** Hands out elements that follow each other. */
export class DerReader {
  #rest: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#rest = bytes;
  }

  get done(): boolean {
    return this.#rest.length === 0;
  }

  /** Returns the next element, which must have `tag` if one is given. */
  take(tag?: number): DerElement {
    const rest = this.#rest;
    const [found, first] = rest;
    if (found === undefined || first === undefined) throw malformed("is cut short");
    if (found !== (tag ?? found) || (found & 0x1f) === 0x1f) throw unexpected();
    const start = first < 0x80 ? 2 : 2 + first - 0x80;
    const length = first < 0x80 ? first : bigEndian(rest.subarray(2, start));
    if (start + length > rest.length) throw malformed("is cut short");
    if (first >= 0x80 && (length < 0x80 || rest[2] === 0)) throw malformed("has a length that is not DER");
    const end = start + length;
    this.#rest = rest.subarray(end);
    return { tag: found, content: rest.subarray(start, end), bytes: rest.subarray(0, end) };
  }

  optional(tag: number): DerElement | undefined {
    return this.#rest[0] === tag ? this.take() : undefined;
  }

  /** Returns a reader of what is in the next element. */
  enter(tag: number = tags.sequence): DerReader {
    return new DerReader(this.take(tag).content);
  }

  /** Like {@link enter}, where nothing may follow. */
  enterLast(tag: number = tags.sequence): DerReader {
    const inner = this.enter(tag);
    this.end();
    return inner;
  }

  /** Returns the content of an object identifier in hex. */
  oid(): string {
    return hex(this.take(tags.oid).content);
  }

  end(): void {
    if (!this.done) throw unexpected();
  }
}

function unexpected(): LedgerError {
  return malformed("is not laid out as RFC 3161 says");
}

function bigEndian(bytes: Uint8Array): number {
  return bytes.reduce((sum, byte) => sum * 256 + byte, 0);
}

/** Returns an integer from 0 to 2^31 - 1; 0 for one that is left out. */
export function smallInteger(element: DerElement | undefined): number {
  if (element === undefined) return 0;
  const [first = 0x80, second = 0x80] = element.content;
  if (first >= 0x80 || (first === 0 && second < 0x80) || element.content.length > 4)
    throw malformed("has a number that is out of range or not DER");
  return bigEndian(element.content);
}

/** Returns the content of the INTEGER for a big-endian number without a sign. */
export function integerContent(unsigned: Uint8Array): Uint8Array {
  const start = unsigned.findIndex((byte) => byte !== 0);
  const digits = start < 0 ? [] : [...unsigned.subarray(start)];
  return Uint8Array.from((digits[0] ?? 0x80) < 0x80 ? digits : [0, ...digits]);
}

export function shortElement(tag: number, ...parts: readonly Iterable<number>[]): Uint8Array {
  const content = parts.flatMap((part) => [...part]);
  assert(content.length < 0x80, "the length of a short element is one byte");
  return Uint8Array.of(tag, content.length, ...content);
}
