/**
 * The previous release's tests take over an hour of one worker. Each file here runs a part of them, so that a run can be sharded and
 * resumed.
 *
 * @module
 */

import { expect, test } from "bun:test";
import { readdirSync } from "node:fs";
import { bun } from "../../../../scripts/steps/project.ts";
import { capture, outputOf } from "../../../../scripts/steps/run.ts";
import { findCommit, lastRelease } from "../../../../scripts/test-released/last-release.ts";
import { sized } from "../../../support/sized.ts";

const { version, commit } = lastRelease;
const lacksCommit = (await findCommit(commit)) === undefined;
// Other test files run beside this one.
const command = [bun, "scripts/test-released.ts", "--workers=1"];
const timeoutMs = 3_600_000;

/** The part follows from the file's place in this folder, so adding or removing a file leaves no released test out. */
export function testPart(fileName: string): void {
  const parts = readdirSync(import.meta.dir)
    .filter((name) => name.endsWith(".test.ts"))
    .toSorted();
  const shard = `${parts.indexOf(fileName) + 1}/${parts.length}`;

  test.skipIf(lacksCommit)(
    `part ${shard} of the tests of ${version} passes with this checkout (needs git, and commit ${commit.slice(0, 7)} in the history)`,
    async () => {
      const whole = `--shard=${shard}`;
      const files = (await outputOf([...command, whole, "--list"])).trim().split("\n");
      // Only `npm test -- --release` runs more than the two quickest files of a part.
      const { exitCode, report } = await capture([...command, ...sized(files.slice(-2), [whole])]);
      expect(exitCode, report).toBe(0);
      console.error(report.slice(report.indexOf("\n\n")));
    },
    timeoutMs,
  );
}
