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

/** Returns the position in `text` at which the first occurrence of a phrase begins; -1 if there is none. */
export function phraseStart(text: string, phrase: Phrase): number {
  /** The occurrences that have begun: how many terms each has matched, and where it began. */
  let open: ReadonlyMap<number, number> = new Map();
  let found = -1;
  const advanced = (before: typeof open, term: string, start: number): typeof open => {
    if (before.size === 0 && term !== phrase[0]) return before;
    const after = new Map<number, number>(term === phrase[0] ? [[1, start]] : []);
    for (const [matched, began] of before) if (phrase[matched] === term) after.set(matched + 1, began);
    if (found < 0) found = after.get(phrase.length) ?? -1;
    return after;
  };
  visitWords(text, ({ parts, joined }, start) => {
    if (found >= 0) return;
    const before = open;
    for (const part of parts) open = advanced(open, part, start);
    if (joined !== undefined && phrase.includes(joined))
      open = new Map([...open, ...advanced(before, joined, start)]);
  });
  return found;
}
