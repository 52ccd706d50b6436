import { describe, expect, test } from "bun:test";
import { mutants, rangeOf } from "./mutants/mutants.ts";
import noticing from "./mutants/seeds.json";
import { commandOf, optionsOf, runSeeds, type SeedRange } from "./seeds.ts";
import { story } from "./story.ts";
import { isReleaseTier, withRepeats } from "../../support/release-tier.ts";
import { sized, sizedLimitMs } from "../../support/sized.ts";

const limitMs = sizedLimitMs(480_000);
const common = { from: 1, nodes: 5, operations: 200 } as const;

/** `scripts/simulate.ts` tells thousands. */
const ranges: readonly SeedRange[] = withRepeats<SeedRange, SeedRange>(
  [
    { ...common, seeds: sized(1, 8), writeCopies: "majority", membership: "swim" },
    // Views that no protocol would have let happen.
    { ...common, seeds: sized(isReleaseTier ? 2 : 1, 16), writeCopies: "majority", membership: "flapping" },
    { ...common, seeds: sized(isReleaseTier ? 2 : 1, 8), writeCopies: "all", membership: "flapping" },
    { ...common, seeds: sized(isReleaseTier ? 3 : 1, 8), writeCopies: "1", membership: "flapping" },
    // In a quarter of these all nodes but one leave, or nearly.
    { ...common, nodes: 3, operations: 400, seeds: sized(1, 8), writeCopies: "majority", membership: "swim" },
  ],
  [
    { ...common, seeds: sized(1, 4), writeCopies: "all", membership: "swim" },
    { ...common, seeds: sized(1, 4), writeCopies: "1", membership: "swim" },
  ],
);

describe("a cluster in which everything fails keeps its promises", () => {
  test.each(ranges)(
    "of $nodes nodes with --write-copies $writeCopies and $membership membership",
    async (range) => {
      const { violating, acknowledged, ...shown } = await runSeeds(range);
      let { resets, generations } = shown;
      expect(complaints(range, violating)).toEqual([]);
      expect(acknowledged).toBeGreaterThan(range.seeds);
      if (range.writeCopies !== "1") return;
      // Further stories are told until watchers have gone back and a context has begun again.
      for (let from = range.from + range.seeds; from <= 8 && (resets === 0 || generations === 1); from++) {
        const further = await runSeeds({ ...range, from, seeds: 1 });
        expect(complaints(range, further.violating)).toEqual([]);
        resets += further.resets;
        generations = Math.max(generations, further.generations);
      }
      expect(Math.min(resets, generations - 1)).toBeGreaterThan(0);
    },
    limitMs,
  );

  const seedOf = new Map(Object.entries(noticing));
  /** By their commands: some show the use of several rules. */
  const telling = new Map(
    mutants
      .filter(({ range }) => range.versions === undefined)
      .map((mutant) => ({ ...rangeOf(mutant), from: seedOf.get(mutant.name) ?? 1 }))
      .map((range) => [commandOf(range, range.from), range]),
  );
  // The first of these seeds runs every time; the others repeat its modes.
  const [first, ...further] = telling;
  test.each(withRepeats(first === undefined ? [] : [first], further))(
    "where it would break them if a rule were missing: %s",
    async (_, range) => {
      expect(complaints(range, (await runSeeds(range)).violating)).toEqual([]);
    },
    limitMs,
  );
});

function complaints(range: SeedRange, violating: ReadonlyMap<number, readonly string[]>): string[][] {
  return [...violating].map(([seed, violations]) => [commandOf(range, seed), ...violations.slice(0, 5)]);
}

describe("one seed", () => {
  test.each(withRepeats(["flapping"], ["swim"]))(
    "tells the same story each time with %s membership, and another than the next",
    async (membership) => {
      const told = (seed: number) =>
        story(
          optionsOf({ ...common, operations: sized(60, 200), seeds: 1, writeCopies: "1", membership }, seed),
        );
      const first = await told(77);
      expect(await told(77)).toEqual(first);
      expect((await told(78)).trace).not.toBe(first.trace);
    },
    limitMs,
  );
});
