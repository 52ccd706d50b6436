import { entryPageShift } from "../format/entry-pages.ts";
import { numbersBetween } from "../read/batches.ts";
import type { OrdinalRange } from "../read/ordinals.ts";
import type { Segment } from "../read/segment.ts";

/** Some entries of one segment: all from ordinal `from` to before `to`, or those among them whose bit is set. */
export class EntrySet implements OrdinalRange {
  readonly segment: Segment;
  readonly from: number;
  readonly to: number;
  /** Element 0 has the bit of `from`, at position `from` % 32. */
  readonly #bits: Int32Array | undefined;

  /** Returns all entries of the range. */
  static whole(segment: Segment, range: OrdinalRange): EntrySet {
    return new EntrySet(segment, range, undefined);
  }

  /** Returns an empty set, to which entries of the range can be added. */
  static empty(segment: Segment, range: OrdinalRange): EntrySet {
    return new EntrySet(segment, range, new Int32Array((range.to >> 5) - (range.from >> 5) + 1));
  }

  private constructor(segment: Segment, { from, to }: OrdinalRange, bits: Int32Array | undefined) {
    this.segment = segment;
    this.from = from;
    this.to = to;
    this.#bits = bits;
  }

  /** True if the set has every entry of its range. */
  get isWhole(): boolean {
    return this.#bits === undefined;
  }

  get size(): number {
    if (this.#bits === undefined) return this.to - this.from;
    let size = 0;
    for (const element of this.#bits) for (let rest = element; rest !== 0; rest &= rest - 1) size += 1;
    return size;
  }

  get isEmpty(): boolean {
    return this.#bits?.every((element) => element === 0) ?? this.from === this.to;
  }

  /** `ordinal` must be in the range. */
  has(ordinal: number): boolean {
    const bits = this.#bits;
    return bits === undefined || ((bits[(ordinal >> 5) - (this.from >> 5)] ?? 0) & (1 << ordinal)) !== 0;
  }

  /** Like `has`, for any ordinal. */
  includes(ordinal: number): boolean {
    return ordinal >= this.from && ordinal < this.to && this.has(ordinal);
  }

  /** Returns true if a part of the range has a member. */
  hasAny({ from, to }: OrdinalRange): boolean {
    for (let ordinal = from; ordinal < to; ordinal += 1) if (this.has(ordinal)) return true;
    return false;
  }

  /** `ordinal` must be in the range. */
  add(ordinal: number): void {
    const bits = this.#bits;
    const element = (ordinal >> 5) - (this.from >> 5);
    if (bits !== undefined) bits[element] = (bits[element] ?? 0) | (1 << ordinal);
  }

  /** `ordinal` must be in the range. */
  remove(ordinal: number): void {
    const bits = this.#bits;
    const element = (ordinal >> 5) - (this.from >> 5);
    if (bits !== undefined) bits[element] = (bits[element] ?? 0) & ~(1 << ordinal);
  }

  addRange(from: number, to: number): void {
    for (let ordinal = from; ordinal < to; ordinal += 1) this.add(ordinal);
  }

  /** Returns the numbers of the entry pages that have a member. */
  pages(): number[] {
    const pages = numbersBetween(this.from >> entryPageShift, ((this.to - 1) >> entryPageShift) + 1);
    const bits = this.#bits;
    if (bits === undefined) return pages;
    return pages.filter((page) => {
      const { from, to } = this.rangeOnPage(page);
      for (let element = from >> 5; element <= (to - 1) >> 5; element += 1)
        if (bits[element - (this.from >> 5)] !== 0) return true;
      return false;
    });
  }

  /** Returns the part of the range that is on an entry page. */
  rangeOnPage(page: number): OrdinalRange {
    return {
      from: Math.max(this.from, page << entryPageShift),
      to: Math.min(this.to, (page + 1) << entryPageShift),
    };
  }
}
