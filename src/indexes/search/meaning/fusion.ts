/**
 * Joins a ranking by words and a ranking by meaning. Scores are scaled to the best of their ranking and added. Unlike reciprocal ranks,
 * this keeps the lead of an entry that alone has a rare word.
 *
 * @module
 */

import { referenceText } from "../../../core/causes.ts";
import { type Candidate, compareCandidates } from "../index-port.ts";

/** Of the best similarity, where the best score by words has 1. */
const meaningWeight = 0.6;
/** By the distance of a neighbour, the share of its similarity that an entry gets. */
const neighbourShares: readonly (readonly [distance: number, share: number])[] = [
  [-3, 0.15],
  [-2, 0.2],
  [-1, 0.35],
  [1, 0.25],
  [2, 0.2],
  [3, 0.15],
];

/** Takes both rankings with the best first, and returns one. `floor` counts as no similarity, and no entry has less. */
export function fused(
  byWords: readonly Candidate[],
  byMeaning: readonly Candidate[],
  floor: number,
  near: boolean,
): Candidate[] {
  // A long entry is ranked once for each piece, and its best piece counts.
  const similar = [...new Map(byMeaning.toReversed().map((each) => [referenceText(each), each])).values()];
  // Squared, so that the many entries that are a little similar add little.
  const own = new Map(similar.map((each) => [referenceText(each), (each.score - floor) ** 2]));
  const similarityOf = ({ contextId, sequence }: Candidate): number =>
    (near ? neighbourShares : []).reduce(
      (sum, [distance, share]) =>
        sum + share * (own.get(referenceText({ contextId, sequence: sequence + distance })) ?? 0),
      own.get(referenceText({ contextId, sequence })) ?? 0,
    );
  const bestWords = byWords[0]?.score ?? 1;
  const named = new Set(byWords.map((each) => referenceText(each)));
  const all: Candidate[] = [
    ...byWords.map((each) => ({ ...each, score: each.score / bestWords })),
    ...similar
      .filter((each) => !named.has(referenceText(each)))
      .map((each) => ({ ...each, score: 0, isByMeaning: true })),
  ];
  const similarities = all.map(similarityOf);
  const bestSimilarity = Math.max(Number.MIN_VALUE, ...similarities);
  return all
    .map((each, at) => ({
      ...each,
      score: each.score + meaningWeight * ((similarities[at] ?? 0) / bestSimilarity),
    }))
    .sort(compareCandidates);
}
