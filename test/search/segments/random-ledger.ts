import { compareCodePoints } from "../../../src/core/entry.ts";
import type { SequenceRange } from "../../../src/indexes/derived/segments.ts";
import { filterGroups } from "../../../src/indexes/search/documents/terms.ts";
import type { ContextShare, IndexQuery, Ranking } from "../../../src/indexes/search/index-port.ts";
import type { SourceEntry } from "../../../src/indexes/search/index/engine-port.ts";
import type { ContextPart } from "../../../src/indexes/search/selection.ts";
import type { Vector } from "../../../src/core/vector.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { sourceEntry, vectorMetadata } from "./stored-segments.ts";

export interface PlacedEntry extends SourceEntry {
  readonly sequence: number;
  readonly timeMs: number;
}

/** U+FFFD and the emoji have different orders in UTF-8 and UTF-16. */
const prefixes = ["a/", "a/b/", "ab", "b/\u{FFFD}", "b/😀", `c/${"long".repeat(200)}/`];
const keys = ["", "note", "message"];
const models = ["small", "large"];
const dimensions = [1, 2, 17, 256, 300];

/** Makes entries, ranges and queries from one seed. */
export class RandomLedger {
  readonly entries: PlacedEntry[] = [];
  readonly #contextIds: string[];
  readonly #random: SeededRandom;

  constructor(seed: number, contexts: number, entries: number) {
    this.#random = new SeededRandom(seed);
    this.#contextIds = Array.from(
      { length: contexts },
      (_, i) => `${this.pick(prefixes)}${i}${this.below(2) === 0 ? "" : `-${this.below(2 ** 30)}`}`,
    );
    const sequences = new Map<string, number>();
    const timeStep = this.pick([0, 1, 2, 2 ** 31]);
    let clock = 1_700_000_000_000;
    for (let i = 0; i < entries; i += 1) {
      const contextId = this.#contextIds[this.below(3) === 0 ? 0 : this.below(contexts)] ?? "";
      const sequence =
        (sequences.get(contextId) ?? this.pick([0, 0, 0, 2 ** 32 - 3, 2 ** 50])) +
        this.pick([1, 1, 1, 1, 2, 3]);
      sequences.set(contextId, sequence);
      clock += this.below(timeStep + 1);
      const timeMs = clock - (this.below(20) === 0 ? this.below(50) : 0);
      const words = Array.from({ length: this.below(this.below(50) === 0 ? 400 : 12) }, () => this.word());
      const metadata = this.below(2) === 0 ? [] : vectorMetadata(this.vector());
      this.entries.push({
        ...sourceEntry(contextId, sequence, timeMs, words.join(" "), this.pick(keys), metadata),
        vector: this.below(10) === 0 ? this.vector() : undefined,
        sequence,
        timeMs,
      });
    }
  }

  below(limit: number): number {
    return this.#random.below(limit);
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)] as Item;
  }

  /** A few words are in most entries, and most words in few. Numbers are words that have no stem and no parts. */
  word(): string {
    return String(this.below(2 ** this.below(16)));
  }

  /** Short vectors and small values give equal scores, and vectors of zeros. */
  vector(): Vector {
    const span = this.pick([3, 256]);
    const values = new Int8Array(this.pick(dimensions)).map(() => this.below(span) - (span >> 1));
    return { model: this.pick(models), values };
  }

  range(): SequenceRange {
    const { contextId, sequence } = this.pick(this.entries);
    return this.below(4) === 0
      ? { contextId, from: 1, through: Number.MAX_SAFE_INTEGER }
      : { contextId, from: sequence + this.below(2), through: sequence + 1 + this.below(4) };
  }

  query(): IndexQuery {
    const timeMs = (): number | undefined =>
      this.below(4) === 0 ? this.pick(this.entries).timeMs : undefined;
    const group = (): readonly string[] =>
      this.below(2) === 0
        ? [this.word(), this.word()]
        : (filterGroups({ field: "key", values: [this.pick(keys)] })[0] ?? []);
    return {
      contexts: this.#parts(),
      share: this.below(4) === 0 ? this.#share() : undefined,
      required: Array.from({ length: this.pick([0, 0, 1, 2]) }, group),
      fromMs: timeMs(),
      throughMs: timeMs(),
      ranking: this.#ranking(),
      limit: this.pick([1, 3, 10, 100]),
    };
  }

  #ranking(): Ranking {
    if (this.below(3) === 0) return { kind: "vector", vector: this.vector() };
    if (this.below(3) === 0) {
      const { contextId, sequence, timeMs } = this.pick(this.entries);
      return { kind: "newest", before: this.below(3) === 0 ? undefined : { contextId, sequence, timeMs } };
    }
    const words = [...new Set(Array.from({ length: 1 + this.below(5) }, () => this.word()))];
    const given = { entries: 1000, length: 7777, frequencies: words.map(() => this.below(1000)) };
    return {
      kind: "words",
      words,
      near: this.below(4) > 0,
      statistics: this.below(5) === 0 ? given : undefined,
    };
  }

  #parts(): ContextPart[] {
    if (this.below(3) === 0) return [{ id: "", isPrefix: true }];
    const parts = Array.from({ length: 1 + this.below(3) }, () => ({
      id: this.below(2) === 0 ? this.pick([...prefixes, "b", "0", "z"]) : this.pick(this.entries).contextId,
      isPrefix: this.below(3) > 0,
    })).sort((a, b) => compareCodePoints(a.id, b.id));
    return parts.filter(
      ({ id }, i) =>
        !parts.slice(0, i).some((other) => (other.isPrefix ? id.startsWith(other.id) : id === other.id)),
    );
  }

  #share(): ContextShare {
    const remainder = this.below(3);
    return {
      version: String(remainder),
      select: async (ids) => ids.map((id) => id.charCodeAt(id.length - 1) % 3 !== remainder),
    };
  }
}
