import type { SeededRandom } from "../../sim/harness/seeded-random.ts";

/** Returns up to `count` different items. */
export function sampleOf<Item>(random: SeededRandom, items: readonly Item[], count: number): Item[] {
  return random
    .distinct(Math.min(count, items.length), items.length)
    .flatMap((at) => items.slice(at, at + 1));
}
