/**
 * Copies a JSON object or array of any size, piece by piece, into a bounded one of the same shape. Long strings lose their ends, long
 * arrays their last items, and only then large objects their last members.
 *
 * @module
 */

import { joinBytes } from "../../core/join-bytes.ts";
import { encodeUtf8 } from "../../core/utf8.ts";

/** What a shortened value lacks at worst: the ends of strings, nested items or members, or members of the outermost object. */
export type Loss = "none" | "texts" | "items" | "members";

const [quote, backslash, comma, letterU] = [0x22, 0x5c, 0x2c, 0x75];
const [openArray, closeArray, openObject, closeObject] = [0x5b, 0x5d, 0x7b, 0x7d];
const losses: readonly Loss[] = ["none", "texts", "items", "members"];
/** A parsed value takes more memory than its text. */
const valueCost = 8;
/** A list that follows a huge one keeps so many items. */
const itemsMin = 8;
const [shortStringBytes, depthMax] = [1024, 256];
const ellipsis = encodeUtf8("…");

interface Container {
  readonly close: number;
  items: number;
}

export class JsonShortener {
  readonly #budget: number;
  #output: Uint8Array = new Uint8Array(1024);
  #length = 0;
  #values = 0;
  #loss: Loss = "none";
  readonly #open: Container[] = [];
  /** The cost before the current member or item of the outermost value. */
  #costBeforeMember = 0;
  /** While the rest of a container is left out: the number of brackets that must close before it ends. */
  #skippedDepth = 0;
  #isInString = false;
  #isName = false;
  #isNameNext = false;
  /** The bytes that the current string may still take. */
  #room = 0;
  #isCut = false;
  /** The bytes that the current escape lacks; -1 directly after its backslash. */
  #escape = 0;
  /** The length of the output where it could end before its open strings and brackets are closed. */
  #closable = 0;
  #isBroken = false;

  /** The result has about `budget` bytes, and a few times as many at most. */
  constructor(budget: number) {
    this.#budget = budget;
  }

  get loss(): Loss {
    return this.#loss;
  }

  get keptBytes(): number {
    return this.#length;
  }

  /** True once the bytes are known to be no object or array. Further bytes then cost nothing. */
  get isBroken(): boolean {
    return this.#isBroken;
  }

  add(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length && !this.#isBroken;) {
      if (this.#isInString && this.#isCut) at = this.#skipString(bytes, at);
      else if (this.#isInString) this.#addToString(bytes[at++] ?? 0);
      else if (this.#skippedDepth > 0) at = this.#skipItems(bytes, at);
      else this.#addToken(bytes[at++] ?? 0);
    }
  }

  /** A value that has not ended is closed after its last whole token or character. The result is valid if the input was so far. */
  result(): Uint8Array {
    const isInText = this.#isInString && !this.#isName && this.#skippedDepth === 0;
    const ends = [...(isInText ? [quote] : []), ...this.#open.map(({ close }) => close).toReversed()];
    return joinBytes([this.#output.subarray(0, this.#closable), Uint8Array.from(ends)]);
  }

  get #cost(): number {
    return this.#length + this.#values * valueCost;
  }

  #addToken(byte: number): void {
    if (byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09) return;
    const container = this.#open.at(-1);
    const opens = byte === openArray || byte === openObject;
    // Only text that lacks the commas of JSON gets so long.
    const isTooLong = this.#length > 7 * this.#budget + 2 * depthMax * shortStringBytes;
    if (isTooLong || (container === undefined && (!opens || this.#length > 0))) this.#isBroken = true;
    else if (opens) this.#openContainer(byte);
    else if (byte === comma && container !== undefined) this.#nextItem(container);
    else if (byte === closeArray || byte === closeObject) this.#closeContainer();
    else if (byte === quote) this.#openString();
    else this.#write(byte);
  }

  #openContainer(byte: number): void {
    this.#write(byte);
    this.#closable = this.#length;
    this.#values += 1;
    this.#isNameNext = byte === openObject;
    if (this.#open.push({ close: byte === openObject ? closeObject : closeArray, items: 1 }) > depthMax)
      this.#skipRest();
  }

  #closeContainer(): void {
    this.#write(this.#open.pop()?.close ?? 0);
    this.#closable = this.#length;
    this.#isNameNext = false;
  }

  #nextItem(container: Container): void {
    this.#closable = this.#length;
    const isOutermost = this.#open.length === 1;
    if (isOutermost) this.#costBeforeMember = this.#cost;
    const isFull =
      (container.close === closeArray && container.items >= itemsMin && this.#cost > this.#budget) ||
      (isOutermost ? this.#cost > 4 * this.#budget : this.#cost - this.#costBeforeMember > 2 * this.#budget);
    if (isFull) return this.#skipRest();
    this.#write(comma);
    this.#values += 1;
    container.items += 1;
    this.#isNameNext = container.close === closeObject;
  }

  #skipRest(): void {
    this.#skippedDepth = 1;
    this.#lose(this.#open.length === 1 && this.#open[0]?.close === closeObject ? "members" : "items");
  }

  /** Returns the index of the next byte, after the container or the start of a string. */
  #skipItems(bytes: Uint8Array, from: number): number {
    let [at, depth] = [from, this.#skippedDepth];
    while (at < bytes.length && depth > 0) {
      const byte = bytes[at++];
      if (byte === openArray || byte === openObject) depth += 1;
      else if (byte === closeArray || byte === closeObject) depth -= 1;
      else if (byte === quote) {
        this.#isInString = this.#isCut = true;
        break;
      }
    }
    this.#skippedDepth = depth;
    if (depth === 0) this.#closeContainer();
    return at;
  }

  #openString(): void {
    this.#write(quote);
    this.#isInString = true;
    this.#isCut = false;
    this.#isName = this.#isNameNext;
    this.#isNameNext = false;
    const isEarly = !this.#isName && this.#cost < this.#budget / 2;
    this.#room = Math.max(shortStringBytes, isEarly ? this.#budget / 64 : 0);
    if (!this.#isName) this.#closable = this.#length;
  }

  #addToString(byte: number): void {
    if (this.#escape !== 0) this.#escape = this.#escape > 0 ? this.#escape - 1 : byte === letterU ? 4 : 0;
    else if (byte === quote) return this.#closeString();
    else if ((byte & 0xc0) !== 0x80) {
      if (!this.#isName) this.#closable = this.#length;
      if (byte === backslash) this.#escape = -1;
      if (this.#room <= 0) return this.#cutString();
    }
    this.#room -= 1;
    this.#write(byte);
  }

  #cutString(): void {
    for (const byte of ellipsis) this.#write(byte);
    this.#isCut = true;
    this.#lose("texts");
  }

  /** Returns the index of the next byte. */
  #skipString(bytes: Uint8Array, from: number): number {
    for (let start = this.#escape === 0 ? from : from + 1; ;) {
      const end = quoteIndex(bytes, start);
      let unescaped = end;
      while (unescaped > start && bytes[unescaped - 1] === backslash) unescaped -= 1;
      this.#escape = (end - unescaped) % 2 === 0 ? 0 : -1;
      if (end === bytes.length) return end;
      start = end + 1;
      if (this.#escape !== 0) continue;
      this.#closeString();
      return start;
    }
  }

  #closeString(): void {
    this.#isInString = false;
    if (this.#skippedDepth > 0) return;
    this.#write(quote);
    if (!this.#isName) this.#closable = this.#length;
  }

  #write(byte: number): void {
    if (this.#length === this.#output.length)
      this.#output = joinBytes([this.#output, new Uint8Array(this.#length)]);
    this.#output[this.#length++] = byte;
  }

  #lose(loss: Loss): void {
    if (losses.indexOf(loss) > losses.indexOf(this.#loss)) this.#loss = loss;
  }
}

/** Returns the length if there is no further quotation mark. A native search pays only in a long text. */
function quoteIndex(bytes: Uint8Array, from: number): number {
  const near = Math.min(from + 32, bytes.length);
  for (let at = from; at < near; at += 1) if (bytes[at] === quote) return at;
  const far = bytes.indexOf(quote, near);
  return far === -1 ? bytes.length : far;
}
