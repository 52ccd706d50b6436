/**
 * The answers that an index must give, from a scan of all entries. It shares only the words and fields of entries with the index.
 *
 * @module
 */

import { decodeEntry } from "../../src/core/entry-wire.ts";
import { compareCodePoints, type Entry } from "../../src/core/entry.ts";
import { documentOf, type DocumentTerms, termsOf } from "./documents/terms-of.ts";
import { entryTextOf, labelledText } from "../../src/indexes/search/documents/passages.ts";
import {
  type Candidate,
  type EntryPlace,
  type IndexQuery,
  type IndexScope,
  instructionWeight,
  type WordStatistics,
} from "../../src/indexes/search/index-port.ts";
import type { SourceEntry } from "../../src/indexes/search/index/engine-port.ts";
import {
  defaultPreselection,
  type Preselection,
} from "../../src/indexes/search/segments/query/preselection.ts";
import type { Vector } from "../../src/core/vector.ts";
import { vectorOf } from "../../src/indexes/search/vectors/vector.ts";

interface Scanned extends EntryPlace, DocumentTerms {
  readonly vector: Vector | undefined;
  /** The words outside the messages that are instructions. */
  readonly said: readonly string[];
}

/** By the distance of a neighbour, the share of its score that an entry gets. */
const shares: readonly (readonly [distance: number, share: number])[] = [
  [-2, 0.5],
  [-1, 0.7],
  [1, 0.5],
  [2, 0.5],
];

export class PlainScan {
  readonly #entries: Scanned[] = [];
  readonly #preselection: Preselection;

  /** Tombstones and erasure records are left out. */
  constructor(
    entries: readonly (SourceEntry | { readonly contextId: string; readonly entry: Entry })[],
    preselection: Preselection = defaultPreselection,
  ) {
    this.#preselection = preselection;
    for (const source of entries) {
      const entry = "wire" in source ? decodeEntry(source.wire) : source.entry;
      const document = documentOf(entry);
      if (document === undefined) continue;
      const timeMs = Number(entry.appendedAtNs / 1_000_000n);
      const given = "vector" in source ? source.vector : undefined;
      this.#entries.push({
        ...termsOf(given === undefined ? document : { passages: [], fields: document.fields }),
        vector: given ?? vectorOf(entry),
        said: given === undefined ? saidWords(entry) : [],
        contextId: source.contextId,
        sequence: entry.sequence,
        timeMs,
      });
    }
  }

  async statistics(scope: IndexScope, words: readonly string[]): Promise<WordStatistics> {
    return statisticsOf(await this.#inScope(scope), words);
  }

  async find(query: IndexQuery): Promise<Candidate[]> {
    const { ranking } = query;
    const scope = await this.#inScope(query);
    const passing = scope.filter((entry) => passes(entry, query));
    let candidates: Candidate[];
    if (ranking.kind === "words") {
      const score = scorerOf(
        scope,
        ranking.words,
        ranking.near,
        ranking.statistics ?? statisticsOf(scope, ranking.words),
      );
      candidates = passing
        .filter((entry) => ranking.words.some((word) => entry.words.includes(word)))
        .map((entry) => candidateOf(entry, score(entry)));
    } else if (ranking.kind === "vector") {
      const comparable = passing.filter(({ vector }) => !Number.isNaN(cosine(vector, ranking.vector)));
      candidates = preselected(comparable, ranking.vector, query.limit, this.#preselection).map((entry) =>
        candidateOf(entry, cosine(entry.vector, ranking.vector)),
      );
    } else {
      candidates = passing
        .filter((entry) => ranking.before === undefined || comparePlaces(entry, ranking.before) < 0)
        .map((entry) => candidateOf(entry, 0));
    }
    return candidates.sort((a, b) => b.score - a.score || comparePlaces(b, a)).slice(0, query.limit);
  }

  async #inScope({ contexts, share }: IndexScope): Promise<Scanned[]> {
    const named = this.#entries.filter(({ contextId }) =>
      contexts.some(({ id, isPrefix }) => (isPrefix ? contextId.startsWith(id) : contextId === id)),
    );
    const selected = await share?.select(named.map(({ contextId }) => contextId));
    return named.filter((_, i) => selected?.[i] ?? true);
  }
}

function saidWords(entry: Entry): readonly string[] {
  const { passages, instructions } = entryTextOf(entry);
  const said = passages.map((passage) =>
    instructions.includes(passage.text) ? passage.label : labelledText(passage),
  );
  return termsOf({ passages: said, fields: [] }).words;
}

function statisticsOf(entries: readonly Scanned[], words: readonly string[]): WordStatistics {
  return {
    entries: entries.length,
    length: entries.reduce((sum, { length }) => sum + length, 0),
    frequencies: words.map((word) => entries.filter((entry) => entry.words.includes(word)).length),
  };
}

function passes(
  { timeMs, words, said, fieldTerms }: Scanned,
  { required, fromMs, throughMs, outsideInstructions = false }: IndexQuery,
): boolean {
  if (timeMs < (fromMs ?? timeMs) || timeMs > (throughMs ?? timeMs)) return false;
  const counted = outsideInstructions ? said : words;
  return required.every((group) => group.some((term) => counted.includes(term) || fieldTerms.includes(term)));
}

function scorerOf(
  scope: readonly Scanned[],
  words: readonly string[],
  near: boolean,
  statistics: WordStatistics,
): (entry: Scanned) => number {
  const byPlace = new Map(scope.map((entry) => [`${entry.sequence} ${entry.contextId}`, entry]));
  return (entry) => {
    const hasNeighbours = near && words.some((word) => entry.said.includes(word));
    let sum = 0;
    for (const [i, word] of words.entries()) {
      const holders = statistics.frequencies[i] ?? 0;
      let best = bm25(entry, word, holders, statistics);
      for (const [distance, share] of hasNeighbours ? shares : []) {
        const neighbour = byPlace.get(`${entry.sequence + distance} ${entry.contextId}`);
        if (neighbour !== undefined)
          best = Math.max(best, share * bm25(neighbour, word, holders, statistics));
      }
      sum += best;
    }
    return sum;
  };
}

function bm25(entry: Scanned, word: string, holders: number, { entries, length }: WordStatistics): number {
  const [k1, b] = [0.9, 0.4];
  if (!entry.words.includes(word)) return 0;
  const saidTimes = entry.said.filter((other) => other === word).length;
  const [weight, frequency] = saidTimes === 0 ? [instructionWeight, 1] : [1, saidTimes];
  const rarity = Math.log(1 + (entries - holders + 0.5) / (holders + 0.5));
  return (
    (weight * rarity * frequency * (k1 + 1)) /
    (frequency + k1 * (1 - b + (b * entry.length) / (length / entries)))
  );
}

function preselected(
  entries: readonly Scanned[],
  query: Vector,
  limit: number,
  { exactMax, keptMin }: Preselection,
): readonly Scanned[] {
  if (entries.length <= exactMax || query.values.length < 256) return entries;
  const distanceOf = ({ vector }: Scanned): number =>
    query.values.filter((value, i) => value > 0 !== (vector?.values[i] ?? 0) > 0).length;
  const bound = entries.map(distanceOf).sort((a, b) => a - b)[Math.max(keptMin, 4 * limit) - 1] ?? Infinity;
  return entries.filter((entry) => distanceOf(entry) <= bound);
}

/** Returns NaN for vectors that cannot be compared. */
function cosine(a: Vector | undefined, b: Vector): number {
  if (a?.model !== b.model || a.values.length !== b.values.length) return Number.NaN;
  return dot(a, b) / Math.sqrt(dot(a, a) * dot(b, b));
}

function dot(a: Vector, b: Vector): number {
  return a.values.reduce((sum, value, i) => sum + value * (b.values[i] ?? 0), 0);
}

function comparePlaces(a: EntryPlace, b: EntryPlace): number {
  return a.timeMs - b.timeMs || compareCodePoints(a.contextId, b.contextId) || a.sequence - b.sequence;
}

function candidateOf({ timeMs, contextId, sequence }: Scanned, score: number): Candidate {
  return { timeMs, contextId, sequence, score };
}
