/** A ledger equals its model after every step of a random life. */

import { expect, test } from "bun:test";
import { builtRelease } from "../../released/previous/built-release.ts";
import { current, lacksPrevious, needsPrevious, previous } from "../../released/previous/releases.ts";
import { lacksPostgres } from "../../support/postgres-server.ts";
import { isReleaseTier } from "../../support/release-tier.ts";
import { sized } from "../../support/sized.ts";
import { testSeed } from "../../support/test-seed.ts";
import type { Executables } from "./deployment.ts";
import { live } from "./life.ts";
import { drawPlan, type Plan, stepText } from "./plan.ts";
import { SingleServer } from "./single-server.ts";

const usualSeed = 6419;
const usualPlan = drawPlan(usualSeed, { hasPostgres: true, hasPrevious: true });
const firstSeed = testSeed(usualSeed);
const seeds = Array.from({ length: sized(1, 4) }, (_, at) => firstSeed + at);
const limitMs = 600_000;
const lacksSteps = lacksPostgres || lacksPrevious;

async function liveOnOneServer(plan: Plan, executables: Executables): Promise<void> {
  await using deployment = await SingleServer.start(executables, plan.start);
  await live(plan, deployment, "e2e/life/life");
}

for (const seed of seeds) {
  const plan = drawPlan(seed, { hasPostgres: !lacksPostgres, hasPrevious: !lacksPrevious });
  const run = (): Promise<void> =>
    liveOnOneServer(plan, { previous: previous.executable, current: current.executable });
  test.skipIf(lacksSteps)(
    `life ${seed} equals the model, with copies and promotions (needs postgresql) and upgrades ${needsPrevious}`,
    run,
    limitMs,
  );
  if (lacksSteps)
    test(`life ${seed} equals the model, with the steps that this machine can take`, run, limitMs);
}

test("the usual life takes the main variants of each step after its upgrade", () => {
  const steps = usualPlan.steps.map(stepText).join("\n");
  const wanted = [
    ...[
      "appends",
      "erasure of=entries",
      "erasure of=chat",
      "erasure of=user",
      "stop",
      "kill during=erasure",
      "key",
      "compact",
    ],
    ...["copy into=file", "copy into=postgres", "target=former", "standby=lagging", "standby=synchronous"],
    "restore into=file.*backup.*erasure.*restore into=postgres removals=list",
  ];
  const lacking = wanted.filter((pattern) => !new RegExp(`upgrade.*${pattern}`, "s").test(steps));
  expect(lacking, "choose a usual seed that has these").toEqual([]);
});

if (isReleaseTier) {
  const { release, isLacking, needs } = await builtRelease({
    version: "0.6.0",
    commit: "125057affa48a316ec0875fd10913a27025f8996",
  });
  test.skipIf(lacksPostgres || isLacking)(
    `the usual life finds that 0.6.0 takes a copied generation for a failover (needs postgresql) ${needs}`,
    async () => {
      const failure = await liveOnOneServer(usualPlan, {
        previous: release.executable,
        current: release.executable,
      }).catch(String);
      expect(failure).toMatch(
        /\d\. (?:copy|restore) into=postgres.*\nError: [^]*error: the database has failed over/,
      );
      expect(failure).toContain(`CONVERGE_LEDGER_TEST_SEED=${usualSeed} `);
    },
    limitMs,
  );
}
