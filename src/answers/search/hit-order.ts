/** The groups of one search's hits: what was said, if that is asked for, then the other hits, and last those in instructions. */
export class HitOrder {
  /** Of each hit so far. */
  readonly #groups: number[] = [];
  #lowestScore = Infinity;

  /** Takes the next hit, and returns its score. Callers sort by scores, so that of instructions is no higher than any before it. */
  add(score: number, isSpoken: boolean | undefined, isInstruction: boolean): number {
    this.#groups.push(isInstruction ? 2 : isSpoken === true ? 0 : 1);
    this.#lowestScore = Math.min(this.#lowestScore, score);
    return isInstruction ? this.#lowestScore : score;
  }

  /** Takes the reranked positions of the first hits, and puts their groups in order again. */
  grouped(order: readonly number[]): number[] {
    return order.toSorted((a, b) => (this.#groups[a] ?? 0) - (this.#groups[b] ?? 0));
  }
}
