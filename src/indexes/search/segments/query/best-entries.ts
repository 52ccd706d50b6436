import { type Candidate, compareCandidates } from "../../index-port.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import { entryAt } from "../read/ordinals.ts";
import type { Segment } from "../read/segment.ts";

interface Offer {
  readonly score: number;
  readonly timeMs: number;
  readonly segment: Segment;
  readonly ordinal: number;
}

/**
 * Keeps the best entries by score, then time, context id and sequence. Ids are read only at the end: until then ordinals decide
 * within a segment, and entries of different segments with equal score and time are all kept.
 */
export class BestEntries {
  /** An entry with a lower score, or with this score and an earlier time, cannot be among the best. */
  scoreMin: number = -Infinity;
  timeMsMin: number = -Infinity;
  readonly limit: number;
  #offers: Offer[] = [];
  #trimAt: number;

  /** `limit` is at least 1. */
  constructor(limit: number) {
    this.limit = limit;
    this.#trimAt = limit;
  }

  offer(score: number, timeMs: number, segment: Segment, ordinal: number): void {
    if (score < this.scoreMin || (score === this.scoreMin && timeMs < this.timeMsMin)) return;
    if (this.#offers.push({ score, timeMs, segment, ordinal }) >= this.#trimAt) this.trim();
  }

  /** Drops the entries that cannot be among the best, and raises `scoreMin` and `timeMsMin` as far as possible. */
  trim(): void {
    if (this.#offers.length < this.limit) return;
    this.#offers.sort((a, b) => b.score - a.score || b.timeMs - a.timeMs || b.ordinal - a.ordinal);
    const last = this.#offers[this.limit - 1];
    if (last === undefined) return;
    this.scoreMin = last.score;
    this.timeMsMin = last.timeMs;
    const tiesBySegment = new Map<Segment, number>();
    this.#offers = this.#offers.filter(({ score, timeMs, segment }, position) => {
      if (score !== last.score || timeMs !== last.timeMs) return position < this.limit;
      const ties = (tiesBySegment.get(segment) ?? 0) + 1;
      tiesBySegment.set(segment, ties);
      return ties <= this.limit;
    });
    this.#trimAt = 2 * this.#offers.length + 16;
  }

  /** Returns the best first. */
  async candidates(pace: Pace): Promise<Candidate[]> {
    this.trim();
    const candidates = await inBatches(this.#offers, pace, 2, async ({ score, timeMs, segment, ordinal }) => {
      const { contextId, sequence } = await entryAt(segment, ordinal);
      return { timeMs, contextId, sequence, score };
    });
    return candidates.sort(compareCandidates).slice(0, this.limit);
  }
}
