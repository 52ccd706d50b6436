/** A cluster equals its model after every step of a random life, and while a node is away. */

import { test } from "bun:test";
import { current, lacksPrevious, needsPrevious, previous } from "../../released/previous/releases.ts";
import { sized } from "../../support/sized.ts";
import { testSeed } from "../../support/test-seed.ts";
import { live } from "./life.ts";
import { drawPlan } from "./plan.ts";
import { ThreeNodes } from "./three-nodes.ts";

const firstSeed = testSeed(971);
const seeds = Array.from({ length: sized(1, 2) }, (_, at) => firstSeed + at);
const executables = { previous: previous.executable, current: current.executable };

test.skipIf(lacksPrevious).each(seeds)(
  `life %d of three nodes equals the model, with a node killed, paused and replaced ${needsPrevious}`,
  async (seed) => {
    const plan = drawPlan(seed, { hasPostgres: false, hasPrevious: true, isCluster: true });
    await using cluster = await ThreeNodes.start(executables, plan.start.version);
    await live(plan, cluster, "e2e/life/cluster");
  },
  1_200_000,
);
