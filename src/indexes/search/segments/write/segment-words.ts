import type { Passage } from "../../documents/passage-writer.ts";
import type { Occurrences } from "./occurrences.ts";
import { addWords } from "./word-hashes.ts";

/** The range of the occurrences that a text has added. */
interface AddedText {
  readonly start: number;
  readonly end: number;
  readonly parts: number;
}

/** The texts take at most about 3 MB. */
const keptMax = { texts: 8192, length: 1024 * 1024 } as const;
/** Splitting a shorter text is as fast as looking it up. */
const keptLengthMin = 12;

/** Adds the words of one segment. A repeated text, such as a message in the history of each later span, is split only once. */
export class SegmentWords {
  readonly #occurrences: Occurrences;
  readonly #seed: number;
  readonly #texts = new Map<string, AddedText>();
  #keptLength = 0;

  constructor(occurrences: Occurrences, seed: number) {
    this.#occurrences = occurrences;
    this.#seed = seed;
  }

  /** Returns the number of parts of words. */
  add(passages: readonly Passage[]): number {
    let parts = 0;
    for (const { label, text } of passages) parts += this.#addText(label) + this.#addText(text);
    return parts;
  }

  #addText(text: string): number {
    if (text === "") return 0;
    const occurrences = this.#occurrences;
    if (text.length < keptLengthMin) return addWords(occurrences, this.#seed, text);
    const known = this.#texts.get(text);
    if (known !== undefined) {
      occurrences.repeat(known.start, known.end);
      return known.parts;
    }
    const start = occurrences.count;
    const parts = addWords(occurrences, this.#seed, text);
    this.#keep(text, { start, end: occurrences.count, parts });
    return parts;
  }

  #keep(text: string, added: AddedText): void {
    if (this.#texts.size === keptMax.texts || this.#keptLength + text.length > keptMax.length) {
      this.#texts.clear();
      this.#keptLength = 0;
    }
    this.#texts.set(text, added);
    this.#keptLength += text.length;
  }
}
