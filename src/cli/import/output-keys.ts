/**
 * Tells an erased piece of a long tool output from an erased line, by its idempotency key.
 *
 * @module
 */

import { outputKey } from "../../readers/formats/claude/tool-output.ts";

/** The pieces that may come next in a context, by the hashes that their entries would keep after an erasure. */
export class PossiblePieces {
  readonly #hashOf: (idempotencyKey: string) => string;
  readonly #pieces = new Map<string, readonly [lineSequence: bigint, piece: number]>();
  #nextLine = 1n;

  constructor(hashOf: (idempotencyKey: string) => string) {
    this.#hashOf = hashOf;
  }

  /** Tells if an entry is a piece. Call it in order, for each entry that may be one. */
  take(sequence: bigint, hash: string): boolean {
    for (; this.#nextLine < sequence; this.#nextLine += 1n) this.#expect(this.#nextLine, 1);
    const found = this.#pieces.get(hash);
    if (found !== undefined) this.#expect(found[0], found[1] + 1);
    return found !== undefined;
  }

  #expect(lineSequence: bigint, piece: number): void {
    this.#pieces.set(this.#hashOf(outputKey(lineSequence, piece)), [lineSequence, piece]);
  }
}
