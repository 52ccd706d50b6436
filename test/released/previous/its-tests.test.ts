// All of the previous release's tests take many minutes, so only `npm test -- --release` runs more than two of its files.
import { expect, test } from "bun:test";
import { bun } from "../../../scripts/steps/project.ts";
import { capture } from "../../../scripts/steps/run.ts";
import { findCommit, lastRelease } from "../../../scripts/test-released/last-release.ts";
import { sized } from "../../support/sized.ts";

const { version, commit } = lastRelease;
const patterns = sized(["examples/delete-chats", "conversations/erase.test"], []);
const timeoutMs = 2 * 3_600_000;

test.skipIf((await findCommit(commit)) === undefined)(
  `the tests of ${version} pass with this checkout (needs git, and commit ${commit.slice(0, 7)} in the history)`,
  async () => {
    // Other test files run beside this one.
    const { exitCode, report } = await capture([bun, "scripts/test-released.ts", "--workers=2", ...patterns]);
    expect(exitCode, report).toBe(0);
    console.error(report.slice(report.indexOf("\n\n")));
  },
  timeoutMs,
);
