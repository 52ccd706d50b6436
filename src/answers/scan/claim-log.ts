/**
 * What the rows of a count have shared with its other rows: the origins that they have claimed, and their notices. A later count that
 * takes over their sums repeats this in the order of all ids. If each claim ends as before, the sums are still right.
 *
 * @module
 */

import type { CountedOrigins } from "./counted-origins.ts";

export type Claims = Pick<CountedOrigins, "add" | "addReserved" | "reserve" | "addTraced">;

const Code = {
  won: 0,
  lost: 1,
  wonReserved: 2,
  lostReserved: 3,
  reserve: 4,
  addTraced: 5,
  notice: 6,
} as const;
const rowBytes = 64;
/** With the spare room of the growing arrays. */
const claimBytes = 14;

export class ClaimLog {
  /** Of the rows that have claimed or noted anything, ascending. */
  readonly ids: string[] = [];
  /** True if `<` may order an id otherwise than its code points do. */
  hasSurrogates = false;
  /** Where the claims of each row end. */
  readonly #ends: number[] = [];
  readonly #notices: string[] = [];
  #codes = new Uint8Array(0);
  /** An origin, or a place in the notices. */
  #values = new Float64Array(0);
  #size = 0;
  #textBytes = 0;
  #id = "";

  /** An estimate of its memory. */
  get bytes(): number {
    return this.ids.length * rowBytes + this.#size * claimBytes + this.#textBytes;
  }

  get size(): number {
    return this.#size;
  }

  beginRow(id: string): void {
    this.#id = id;
  }

  /** Returns the same claims, which it notes. */
  around(origins: Claims): Claims {
    return {
      add: (origin) => this.#note(origins.add(origin) ? Code.won : Code.lost, origin) === Code.won,
      addReserved: (origin) =>
        this.#note(origins.addReserved(origin) ? Code.wonReserved : Code.lostReserved, origin) ===
        Code.wonReserved,
      reserve: (origin) => {
        origins.reserve(origin);
        this.#note(Code.reserve, origin);
      },
      addTraced: (origin) => {
        origins.addTraced(origin);
        this.#note(Code.addTraced, origin);
      },
    };
  }

  hasNotice(text: string): boolean {
    return this.#notices.includes(text);
  }

  addNotice(text: string): void {
    this.#textBytes += 2 * text.length;
    this.#note(Code.notice, this.#notices.push(text) - 1);
  }

  /** Repeats the row at a place in `ids`. Returns false if a claim ends otherwise than before. */
  repeat(place: number, origins: Claims, notices: Set<string>): boolean {
    let isSame = true;
    for (let at = this.#ends[place - 1] ?? 0, end = this.#ends[place] ?? 0; at < end; at += 1) {
      const code = this.#codes[at];
      const value = this.#values[at] ?? 0;
      if (code === Code.won || code === Code.lost)
        isSame = origins.add(value) === (code === Code.won) && isSame;
      else if (code === Code.reserve) origins.reserve(value);
      else if (code === Code.addTraced) origins.addTraced(value);
      else if (code === Code.notice) notices.add(this.#notices[value] ?? "");
      else isSame = origins.addReserved(value) === (code === Code.wonReserved) && isSame;
    }
    return isSame;
  }

  /** Returns the code. */
  #note(code: number, value: number): number {
    if (this.ids.at(-1) !== this.#id) {
      this.ids.push(this.#id);
      this.hasSurrogates ||= /[\u{10000}-\u{10ffff}]/u.test(this.#id);
      this.#textBytes += this.#id.length;
    }
    if (this.#size === this.#codes.length) this.#grow();
    this.#codes[this.#size] = code;
    this.#values[this.#size] = value;
    this.#size += 1;
    this.#ends[this.ids.length - 1] = this.#size;
    return code;
  }

  #grow(): void {
    const length = 16 + Math.ceil(1.5 * this.#size);
    const [codes, values] = [new Uint8Array(length), new Float64Array(length)];
    codes.set(this.#codes);
    values.set(this.#values);
    [this.#codes, this.#values] = [codes, values];
  }
}
