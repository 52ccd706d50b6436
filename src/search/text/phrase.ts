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

/**
 * Returns the position in `text` at which the first occurrence of a phrase begins; -1 if there is none. If the occurrence has parts of
 * identifiers, the position may be a few words early.
 * [Shift-and](https://en.wikipedia.org/wiki/Bitap_algorithm)
 */
export function phraseStart(text: string, phrase: Phrase): number {
  const { places, whole } = bitsOf(phrase);
  const advanced = (before: bigint, term: string): bigint => {
    const place = places.get(term);
    return place === undefined ? 0n : ((before << 1n) | 1n) & place;
  };
  /** Bit N is set if the text so far ends with the first N + 1 terms. */
  let matched = 0n;
  /** Of the words since `matched` was last empty. */
  const starts: number[] = [];
  let found = -1;
  visitWords(text, ({ parts, joined }, start) => {
    if (found >= 0) return;
    const byJoined = joined === undefined ? 0n : advanced(matched, joined);
    let isComplete = byJoined >= whole;
    for (const part of parts) {
      matched = advanced(matched, part);
      isComplete ||= matched >= whole;
    }
    if (byJoined !== 0n) matched |= byJoined;
    if (isComplete || matched !== 0n) starts.push(start);
    else if (starts.length > 0) starts.length = 0;
    if (isComplete) found = starts[Math.max(0, starts.length - phrase.length)] ?? start;
  });
  return found;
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
  const known = knownBits.get(phrase);
  if (known !== undefined) return known;
  const places = new Map<string, bigint>();
  for (const [at, term] of phrase.entries()) places.set(term, (places.get(term) ?? 0n) | (1n << BigInt(at)));
  const bits = { places, whole: 1n << BigInt(Math.max(0, phrase.length - 1)) };
  knownBits.set(phrase, bits);
  return bits;
}
