import { expect, test } from "bun:test";
import { bun, projectRoot } from "../../../scripts/steps/project.ts";
import { isReleaseTier, withRepeats } from "../../support/release-tier.ts";
import { sized, sizedLimitMs } from "../../support/sized.ts";

const limitMs = sizedLimitMs(240_000);

test.each(withRepeats(["majority"], ["1"]))(
  "with --write-copies %s a cluster keeps its promises where every bound is reached",
  async (writeCopies) => {
    const options = [
      "--seeds",
      sized(isReleaseTier ? "3" : "1", "12"),
      "--bounds",
      "small",
      "--membership",
      "flapping",
      ...["--story", "long", "--versions", "current", "--nodes", "5", "--weather", "usual"],
    ];
    const child = Bun.spawn([bun, "scripts/simulate.ts", "--write-copies", writeCopies, ...options], {
      ...{ cwd: projectRoot, stdio: ["ignore", "pipe", "inherit"] },
    });
    const printed = await child.stdout.text();
    expect([await child.exited, printed]).toEqual([0, expect.stringContaining(": 0 with violations")]);
  },
  limitMs,
);
