/**
 * After an erasure no word of that person is left, and all other people's data is whole. See docs/internals/contributing.md.
 *
 * @module
 */

import { test } from "bun:test";
import { findPython, needsPython } from "../../../scripts/steps/python-environment.ts";
import type { Deployment } from "../../e2e/life/deployment.ts";
import { SingleServer } from "../../e2e/life/single-server.ts";
import { ThreeNodes } from "../../e2e/life/three-nodes.ts";
import { builtExecutable } from "../../support/built-executable.ts";
import { withRepeats } from "../../support/release-tier.ts";
import { testSeed } from "../../support/test-seed.ts";
import { PythonApplications } from "./python-adapters.ts";
import { type SetUp, Story } from "./story.ts";
import { tracedApplications } from "./traces.ts";
import { typeScriptAdapters } from "./typescript-adapters.ts";

const limitMs = 2_400_000;

const lacksPython = (await findPython()) === undefined;

/** Declares a test for the seed, and in the release tier for the next two. */
export function testStories(setUp: SetUp, usualSeed: number): void {
  const first = testSeed(usualSeed);
  test.skipIf(lacksPython).each(withRepeats([first], [first + 1, first + 2]))(
    `with the seed %d on ${setUp}, only the erased people are gone (${needsPython})`,
    async (seed) => {
      await using python = await PythonApplications.start();
      await using deployment = await start(setUp);
      const { url } = deployment;
      const adapters = [...typeScriptAdapters(url), ...python.adapters(url), ...tracedApplications(url)];
      await new Story(seed, setUp, deployment, adapters).run();
    },
    limitMs,
  );
}

async function start(setUp: SetUp): Promise<Deployment> {
  const current = await builtExecutable();
  const executables = { current, previous: current };
  if (setUp === "three nodes") return await ThreeNodes.start(executables, "current");
  const store = setUp === "a file" ? "file" : "postgres";
  return await SingleServer.start(executables, { store, version: "current" });
}
