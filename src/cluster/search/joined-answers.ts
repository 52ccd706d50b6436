/**
 * Makes one answer of those of several nodes.
 *
 * @module
 */

import {
  type Candidate,
  compareCandidates,
  type Located,
  type WordStatistics,
} from "../../indexes/search/index-port.ts";
import type { LocateAnswer } from "./index-calls.ts";

export function sumOfStatistics(parts: readonly WordStatistics[], words: readonly string[]): WordStatistics {
  const sum = (valueOf: (part: WordStatistics) => number): number =>
    parts.reduce((total, part) => total + valueOf(part), 0);
  return {
    entries: sum(({ entries }) => entries),
    length: sum(({ length }) => length),
    frequencies: words.map((_, at) => sum(({ frequencies }) => frequencies[at] ?? 0)),
  };
}

/** An entry that several nodes name counts once, with its best score: a replica that is behind lacks some of its neighbours. */
export function bestCandidates(candidates: readonly Candidate[], limit: number): Candidate[] {
  const best = new Map<string, Candidate>();
  for (const candidate of candidates.toSorted(compareCandidates)) {
    if (best.size === limit) break;
    best.getOrInsert(`${candidate.sequence} ${candidate.contextId}`, candidate);
  }
  return [...best.values()];
}

/** Returns undefined unless all nodes have located entries, and index the same contexts. */
export function joinedRanges(answers: readonly LocateAnswer[]): Located | undefined {
  const patterns = answers[0]?.located?.patterns ?? [];
  if (answers.some(({ located }) => located?.patterns.join("\n") !== patterns.join("\n"))) return undefined;
  return { ranges: answers.flatMap(({ located }) => located?.ranges ?? []), patterns };
}
