import { expect, test } from "bun:test";
import { withRepeats } from "../../support/release-tier.ts";
import { optionsOf } from "./seeds.ts";
import { story } from "./story.ts";

/** Each of these stories has failures that followers are told of. */
const stories = withRepeats(
  [
    [101, "majority", "flapping"],
    [404, "all", "flapping"],
    [201, "1", "swim"],
  ],
  [
    [4, "majority", "swim"],
    [303, "1", "flapping"],
  ],
);

test.each(stories)(
  "followers of all contexts miss nothing in story %d, with --write-copies %s and %s membership",
  async (seed, writeCopies, membership) => {
    const options = optionsOf(
      { from: seed, seeds: 1, nodes: 5, operations: 200, writeCopies, membership },
      seed,
    );
    const { violations, acknowledged, followed } = await story({
      ...options,
      contexts: 4,
      hasFollowers: true,
    });
    expect(violations).toEqual([]);
    expect(Math.min(acknowledged, followed?.replays ?? 0)).toBeGreaterThan(0);
  },
  120_000,
);
