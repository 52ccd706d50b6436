import type { Word } from "./word-forms.ts";
import { visitWords } from "./words.ts";

/** Terms that must follow each other. Each is a part of a word, or the joined form of a whole identifier. */
export type Phrase = readonly string[];

export function phraseOf(text: string): Phrase {
  const terms: string[] = [];
  visitWords(text, ({ parts, joined }) => {
    terms.push(...(joined === undefined ? parts : [joined]));
  });
  return terms;
}

/** Is given the words of one text, in their order. [Shift-and](https://en.wikipedia.org/wiki/Bitap_algorithm) */
export class PhraseFinder {
  /** Where the first occurrence begins; -1 if there is none. If it has parts of identifiers, the position may be a few words early. */
  start = -1;
  readonly #length: number;
  readonly #bits: PhraseBits;
  /** Bit N is set if the text so far ends with the first N + 1 terms. */
  #matched = 0n;
  /** Of the last words since `#matched` was empty, as many as the phrase has terms. */
  readonly #starts: number[] = [];

  constructor(phrase: Phrase) {
    this.#length = phrase.length;
    this.#bits = knownBits.getOrInsertComputed(phrase, bitsOf);
  }

  take({ parts, joined }: Word, start: number): void {
    if (this.start >= 0) return;
    const [{ whole }, starts] = [this.#bits, this.#starts];
    const byJoined = joined === undefined ? 0n : this.#advanced(joined);
    let isComplete = byJoined >= whole;
    for (const part of parts) {
      this.#matched = this.#advanced(part);
      isComplete ||= this.#matched >= whole;
    }
    if (byJoined !== 0n) this.#matched |= byJoined;
    if (isComplete || this.#matched !== 0n) starts.push(start);
    else if (starts.length > 0) starts.length = 0;
    if (starts.length > this.#length) starts.shift();
    if (isComplete) this.start = starts[0] ?? start;
  }

  #advanced(term: string): bigint {
    const place = this.#bits.places.get(term);
    return place === undefined ? 0n : ((this.#matched << 1n) | 1n) & place;
  }
}

interface PhraseBits {
  /** For each term, a bit for each of its places in the phrase. */
  readonly places: ReadonlyMap<string, bigint>;
  /** The bit of the last place. */
  readonly whole: bigint;
}

/** One phrase is looked for in many short texts. */
const knownBits = new WeakMap<Phrase, PhraseBits>();

function bitsOf(phrase: Phrase): PhraseBits {
  const places = new Map<string, bigint>();
  for (const [at, term] of phrase.entries()) places.set(term, (places.get(term) ?? 0n) | (1n << BigInt(at)));
  return { places, whole: 1n << BigInt(Math.max(0, phrase.length - 1)) };
}
