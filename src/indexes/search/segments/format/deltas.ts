/**
 * Entries whose postings are stored as a delta against a similar entry of the segment, their base. A span that repeats the history of
 * a chat so has postings only for the words of the last turn.
 *
 * A delta has a posting for each term whose frequency differs from that in its base, with {@link absent} for a term that it lacks. A base
 * may be a delta itself. The section is only a directory: for each delta, the gap from the one before, and the ordinal of its base.
 *
 * @module
 */

import { firstIndexWhere } from "../../../../core/bisect.ts";
import type { Section } from "../format.ts";
import { PostingSorter } from "./posting-sorter.ts";
import { absent, Postings } from "./term-pages.ts";
import { VarintReader, VarintWriter } from "./varints.ts";

export class Deltas {
  /** `ordinals` ascend, and `bases` has the base of each. */
  constructor(
    readonly ordinals: readonly number[],
    readonly bases: readonly number[],
  ) {}

  static parse(directory: Uint8Array): Deltas {
    const ordinals: number[] = [];
    const bases: number[] = [];
    for (const reader = new VarintReader(directory); !reader.isDone;) {
      ordinals.push((ordinals.at(-1) ?? 0) + reader.varint());
      bases.push(reader.varint());
    }
    return new Deltas(ordinals, bases);
  }

  get count(): number {
    return this.ordinals.length;
  }

  hasAnyBetween(from: number, to: number): boolean {
    const { ordinals } = this;
    return (ordinals[firstIndexWhere(ordinals.length, (at) => (ordinals[at] ?? 0) >= from)] ?? to) < to;
  }

  /** Returns the deltas that stay; undefined if one of them would lose its base. */
  filter(stays: (ordinal: number) => boolean): Deltas | undefined {
    const bases = this.bases.filter((_, at) => stays(this.ordinals[at] ?? 0));
    return bases.every(stays) ? new Deltas(this.ordinals.filter(stays), bases) : undefined;
  }

  toSection(): Section {
    const writer = new VarintWriter();
    for (const [at, ordinal] of this.ordinals.entries()) {
      writer.varint(ordinal - (this.ordinals[at - 1] ?? 0));
      writer.varint(this.bases[at] ?? 0);
    }
    return { pages: [], directory: writer.take() };
  }
}

export const noDeltas: Deltas = new Deltas([], []);

/** In the arrays of {@link DeltaCoder}, which have ordinals or frequencies. */
const none = -2;

/** Turns the postings of a term into those that are stored, and back. The time is linear in the longer list. */
export class DeltaCoder {
  /** The most entries that its segment may have. Each takes 28 bytes. */
  readonly entries: number;
  #deltas = noDeltas;
  readonly #bases: Int32Array;
  /** With `#nextDeltas`, a linked list of the deltas of each base. */
  readonly #firstDeltas: Int32Array;
  readonly #nextDeltas: Int32Array;
  /** Of the postings that a call was given; `none` between calls. */
  readonly #frequencies: Int32Array;
  readonly #sorter: PostingSorter;
  readonly #result = new Postings();

  constructor(deltas: Deltas, entries: number) {
    this.entries = entries;
    const byOrdinal = (): Int32Array => new Int32Array(entries).fill(none);
    this.#bases = byOrdinal();
    this.#firstDeltas = byOrdinal();
    this.#nextDeltas = byOrdinal();
    this.#frequencies = byOrdinal();
    this.#sorter = new PostingSorter(entries);
    this.#result.reserve(entries);
    this.use(deltas);
  }

  /** Turns to the deltas of another segment. */
  use(deltas: Deltas): void {
    if (deltas === this.#deltas) return;
    for (const ordinal of this.#deltas.ordinals) this.#bases[ordinal] = none;
    for (const base of this.#deltas.bases) this.#firstDeltas[base] = none;
    this.#deltas = deltas;
    for (const [at, ordinal] of deltas.ordinals.entries()) {
      const base = deltas.bases[at] ?? 0;
      this.#bases[ordinal] = base;
      this.#nextDeltas[ordinal] = this.#firstDeltas[base] ?? none;
      this.#firstDeltas[base] = ordinal;
    }
  }

  /** Returns the postings to store, in order. They are valid until the next call. */
  encode(postings: Postings): Postings {
    const known = this.#note(postings);
    const { ordinals, frequencies, count } = postings;
    const result = this.#result;
    let isInOrder = true;
    result.count = 0;
    for (let i = 0; i < count; i += 1) {
      const ordinal = ordinals[i] ?? 0;
      const frequency = frequencies[i] ?? 0;
      const base = this.#bases[ordinal] ?? none;
      if (base === none || known[base] !== frequency) result.push(ordinal, frequency);
      if (this.#addDeltasOf(ordinal, absent)) isInOrder = false;
    }
    this.#forget(postings);
    if (!isInOrder) this.#sorter.sort(result);
    return result;
  }

  /** Takes all stored postings of a term, and returns its true ones in any order. They are valid until the next call. */
  decode(stored: Postings): Postings {
    this.#note(stored);
    const result = this.#result;
    result.count = 0;
    for (let i = 0; i < stored.count; i += 1) {
      const frequency = stored.frequencies[i] ?? 0;
      if (frequency !== absent) result.push(stored.ordinals[i] ?? 0, frequency);
    }
    for (let i = 0; i < result.count; i += 1)
      this.#addDeltasOf(result.ordinals[i] ?? 0, result.frequencies[i] ?? 0);
    this.#forget(stored);
    return result;
  }

  /** As `decode`, in the order of the ordinals. */
  decodeInOrder(stored: Postings): Postings {
    const result = this.decode(stored);
    this.#sorter.sort(result);
    return result;
  }

  /** Adds a posting for each delta of `base` that has none among the given ones. Returns true if there was any. */
  #addDeltasOf(base: number, frequency: number): boolean {
    const result = this.#result;
    const { count } = result;
    for (let delta = this.#firstDeltas[base] ?? none; delta !== none; delta = this.#nextDeltas[delta] ?? none)
      if (this.#frequencies[delta] === none) result.push(delta, frequency);
    return result.count > count;
  }

  #note({ ordinals, frequencies, count }: Postings): Int32Array {
    const known = this.#frequencies;
    for (let i = 0; i < count; i += 1) known[ordinals[i] ?? 0] = frequencies[i] ?? 0;
    return known;
  }

  #forget({ ordinals, count }: Postings): void {
    const known = this.#frequencies;
    for (let i = 0; i < count; i += 1) known[ordinals[i] ?? 0] = none;
  }
}
