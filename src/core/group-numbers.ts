/**
 * Numbers the groups of a tally from 0 on. A group has no object of its own, and finding it builds no text.
 *
 * @module
 */

/** One value for each name that is grouped by; null where an entry has none. */
export type GroupValues = readonly (string | null)[];

/** More than the distinct values of one name in any tally. */
const pairBase = 2 ** 23;
/** The places of a key in a map and in an array. */
const keyBytes = 56;
const stringBytes = 32;

class Numbering<Key> {
  readonly keys: Key[] = [];
  readonly numbers = new Map<Key, number>();

  add(key: Key): number {
    this.numbers.set(key, this.keys.length);
    return this.keys.push(key) - 1;
  }
}

/** One name that is grouped by. */
interface Level {
  readonly values: Numbering<string | null>;
  /** Each is the number at the level before, and that of a value. The first level has none. */
  readonly pairs: Numbering<number>;
}

export class GroupNumbers {
  /** An estimate of its memory. */
  bytes = 0;
  readonly #levels: Level[] = [];
  /** Steps that follow each other are often in one group. */
  readonly #last: (string | null)[] = [];
  #lastNumber = 0;

  /** All calls give the same number of values. */
  numberOf(group: GroupValues): number {
    let isLast = true;
    for (let depth = 0; isLast && depth < group.length; depth += 1)
      isLast = group[depth] === this.#last[depth];
    if (!isLast) this.#lastNumber = this.#lookUp(group);
    return this.#lastNumber;
  }

  #lookUp(group: GroupValues): number {
    let number = 0;
    for (let depth = 0; depth < group.length; depth += 1) {
      const { values, pairs } = (this.#levels[depth] ??= { values: new Numbering(), pairs: new Numbering() });
      const value = group[depth] ?? null;
      this.#last[depth] = value;
      const pair = number * pairBase + (values.numbers.get(value) ?? this.#addValue(values, value));
      number = depth === 0 ? pair : (pairs.numbers.get(pair) ?? this.#addPair(pairs, pair));
    }
    return number;
  }

  valuesOf(group: number): GroupValues {
    const found: (string | null)[] = [];
    let number = group;
    for (const { values, pairs } of [...this.#levels].reverse()) {
      const pair = pairs.keys[number] ?? number;
      found.unshift(values.keys[pair % pairBase] ?? null);
      number = Math.floor(pair / pairBase);
    }
    return found;
  }

  #addValue(values: Level["values"], value: string | null): number {
    this.bytes += keyBytes + stringBytes + (value?.length ?? 0);
    // A value may be a slice that keeps its whole payload in memory.
    return values.add(JSON.parse(JSON.stringify(value)) as string | null);
  }

  #addPair(pairs: Level["pairs"], pair: number): number {
    this.bytes += keyBytes;
    return pairs.add(pair);
  }
}
