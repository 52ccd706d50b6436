/**
 * Gives equal labels one array.
 *
 * @module
 */

import type { Labels } from "../../core/labels.ts";

const poolBytes = 64;

export class LabelPool {
  keptBytes = 0;
  readonly #known = new Map<string, Labels>();

  /** Returns copies, because a value may be a slice that keeps its whole payload in memory. */
  shared(labels: Labels | undefined): Labels | undefined {
    if (labels === undefined) return undefined;
    const key = JSON.stringify(labels);
    return this.#known.getOrInsertComputed(key, () => {
      this.keptBytes += poolBytes + 2 * key.length;
      return JSON.parse(key) as Labels;
    });
  }
}
