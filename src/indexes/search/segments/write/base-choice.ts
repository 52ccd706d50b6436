/**
 * Chooses the bases of a segment's deltas from a sample of its terms. It knows nothing of chats: any entry may get a base that has
 * most of its terms with the same frequencies.
 *
 * @module
 */

import { Deltas } from "../format/deltas.ts";
import type { Postings } from "../format/term-pages.ts";

/** All postings of some terms, one term after the other. */
export interface TermSample {
  readonly postings: Postings;
  /** For each term, the end of its postings. */
  readonly ends: readonly number[];
}

/** The sampled terms of one entry, by their index in `ends`. */
interface SampledEntry {
  readonly ordinal: number;
  readonly terms: number[];
  readonly frequencies: number[];
}

/** The bases that are compared with an entry. */
const candidatesMax = 3;
/** A delta saves at least so many sampled postings, and this share of the entry's. */
const savedMin = { postings: 8, share: 0.4 } as const;

/** `order` has the ordinals of the entries that take part. Each gets its base among those before it. */
export function chooseBases(sample: TermSample, order: readonly number[]): Deltas {
  const chooser = new BaseChooser(sample.ends);
  const pairs = sampledEntries(sample, order)
    .flatMap((entry) => {
      const base = chooser.next(entry);
      return base === undefined ? [] : [{ ordinal: entry.ordinal, base: base.ordinal }];
    })
    .sort((a, b) => a.ordinal - b.ordinal);
  return new Deltas(
    pairs.map(({ ordinal }) => ordinal),
    pairs.map(({ base }) => base),
  );
}

function sampledEntries({ postings, ends }: TermSample, order: readonly number[]): SampledEntry[] {
  const entries = new Map<number, SampledEntry>();
  for (const ordinal of order) entries.set(ordinal, { ordinal, terms: [], frequencies: [] });
  for (let term = 0, at = 0; term < ends.length; term += 1)
    for (const end = ends[term] ?? 0; at < end; at += 1) {
      const entry = entries.get(postings.ordinals[at] ?? 0);
      entry?.terms.push(term);
      entry?.frequencies.push(postings.frequencies[at] ?? 0);
    }
  return [...entries.values()];
}

class BaseChooser {
  /** By term, the last entry so far that has it. */
  readonly #lastHolders: (SampledEntry | undefined)[];
  /** By term. A rare one says more about which entries belong together. */
  readonly #weights: readonly number[];

  constructor(ends: readonly number[]) {
    this.#lastHolders = ends.map(() => undefined);
    this.#weights = ends.map((end, term) => 1 / (end - (ends[term - 1] ?? 0)));
  }

  /** Returns the base of the next entry; undefined if none saves enough. */
  next(entry: SampledEntry): SampledEntry | undefined {
    const said = entry.frequencies.reduce((count, frequency) => count + Math.sign(frequency), 0);
    let best: SampledEntry | undefined;
    let toSave = Math.max(savedMin.postings, savedMin.share * said);
    for (const candidate of this.#candidates(entry)) {
      const saved = savedPostings(entry, candidate);
      if (saved >= toSave) [best, toSave] = [candidate, saved + 1];
    }
    for (const term of entry.terms) this.#lastHolders[term] = entry;
    return best;
  }

  /** Each term votes for its last holder. */
  #candidates({ terms }: SampledEntry): SampledEntry[] {
    const votes = new Map<SampledEntry, number>();
    for (const term of terms) {
      const holder = this.#lastHolders[term];
      if (holder !== undefined) votes.set(holder, (votes.get(holder) ?? 0) + (this.#weights[term] ?? 0));
    }
    return [...votes]
      .sort(([, a], [, b]) => b - a)
      .slice(0, candidatesMax)
      .map(([holder]) => holder);
  }
}

/**
 * Common instructions do not count. They would tie the chats of different people together, and the erasure of a base rewrites the
 * segment unless its deltas go too.
 */
function savedPostings(entry: SampledEntry, base: SampledEntry): number {
  let saved = 0;
  for (let at = 0, own = 0; at < base.terms.length; at += 1) {
    const term = base.terms[at] ?? 0;
    while (own < entry.terms.length && (entry.terms[own] ?? 0) < term) own += 1;
    if (entry.terms[own] !== term) saved -= 1;
    else if (entry.frequencies[own] === base.frequencies[at] && base.frequencies[at] !== 0) saved += 1;
  }
  return saved;
}
