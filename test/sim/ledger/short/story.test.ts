import { describe, expect, test } from "bun:test";
import { releaseTest } from "../../../support/release-tier.ts";
import { sized, sizedLimitMs } from "../../../support/sized.ts";
import { mixedRange } from "../mix.ts";
import { commandOf, runSeed } from "../seeds.ts";
import { lacksRelease, needsRelease, type Versions } from "../versions.ts";

const limitMs = sizedLimitMs(240_000);
const isLacking = await lacksRelease();

describe("short contexts keep one history while nodes are silent and rosters change", () => {
  test(
    "among nodes of this checkout",
    async () => {
      expect(await checkSeeds("current")).toEqual({ crossesVersions: false });
    },
    limitMs,
  );

  test.skipIf(isLacking)(
    `beside nodes of the last release ${needsRelease}`,
    async () => {
      expect(await checkSeeds("mixed")).toEqual({ crossesVersions: true });
    },
    limitMs,
  );
});

releaseTest(
  "one seed tells the same short story each time",
  async () => {
    const range = { ...mixedRange(2, "short"), versions: "current" } as const;
    expect(await runSeed(range, 2)).toEqual(await runSeed(range, 2));
  },
  limitMs,
);

async function checkSeeds(versions: Versions): Promise<{ crossesVersions: boolean }> {
  let crossesVersions = false;
  for (let seed = 1; seed <= sized(1, 16); seed++) {
    const range = { ...mixedRange(seed, "short"), versions };
    const { violations, acknowledged, callsAcrossVersions } = await runSeed(range, seed);
    expect(violations, commandOf(range, seed)).toEqual([]);
    expect(acknowledged).toBeGreaterThan(0);
    crossesVersions ||= callsAcrossVersions > 0;
  }
  return { crossesVersions };
}
