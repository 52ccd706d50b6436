import { describe, test } from "bun:test";
import { hostOfBlock } from "./host-of-block.ts";
import { installed, type NextOptions, startNext } from "./hosts.ts";
import { expectAnswer, testApplication } from "./scenarios.ts";

/** With webpack, Next.js compiles the edge route, and then misses a manifest that it should have written. */
const builds: NextOptions[] = [
  { bundler: "turbopack", runtimes: ["nodejs", "edge"] },
  { bundler: "webpack", runtimes: ["nodejs"] },
];

/** Next.js logs this error of Node's server when a page leaves a POST of the edge runtime. Its lines may arrive during two tests. */
const pageLeft = /^.*(?:Error: aborted|\(node:[^)]*\)(?: \{)?|code: 'ECONNRESET')$|^\}$/gm;

describe.skipIf(installed.next === null).each(builds)("Next.js built with $bundler (needs next)", (build) => {
  const host = hostOfBlock((world) => startNext(world, build), pageLeft);
  test("runs the manual's example", () => expectAnswer(host()));
  describe.each([...build.runtimes])("runtime %s", (runtime) => {
    testApplication(() => ({ ...host(), api: `${host().url}/${runtime}` }));
  });
});
