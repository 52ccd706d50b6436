import { SeededRandom } from "../harness/seeded-random.ts";
import type { SeedRange } from "./seeds.ts";

/** Returns the story that a seed stands for in the mix of all kinds. Those that are cheap and like a usual cluster come most often. */
export function mixedRange(seed: number, kind?: SeedRange["story"]): SeedRange {
  const random = new SeededRandom(seed, 5);
  const drawn = random.chance(0.75) ? "short" : "long";
  const common = {
    from: seed,
    seeds: 1,
    story: kind ?? drawn,
    versions: random.chance(0.4) ? "mixed" : "current",
    writeCopies: random.chance(0.85) ? "majority" : random.pick(["all", "1"] as const),
  } as const;
  if (common.story === "short")
    return {
      ...common,
      nodes: random.pick([3, 3, 3, 4, 5]),
      operations: 3,
      contexts: random.chance(0.04) ? 80 : 6,
      membership: random.chance(0.85) ? "slow-swim" : "swim",
      weather: random.pick(["calm", "calm", "calm", "usual", "storm"] as const),
    };
  return {
    ...common,
    nodes: random.pick([3, 5]),
    operations: 200,
    contexts: 2,
    membership: random.pick(["swim", "flapping", "flapping"] as const),
    weather: random.pick(["usual", "storm"] as const),
  };
}
