import { expect, test } from "bun:test";
import { frozenCommit, frozenFile, frozenText } from "../../../scripts/steps/frozen-page.ts";
import { capture } from "../../../scripts/steps/run.ts";

const lacksCommit =
  Bun.which("git") === null || (await capture(["git", "cat-file", "-e", frozenCommit])).exitCode !== 0;

test.skipIf(lacksCommit)(
  `the frozen copy is what scripts/freeze-page.ts generates (needs git, and commit ${frozenCommit.slice(0, 7)} in the history)`,
  async () => {
    expect((await Bun.file(frozenFile).text()) === (await frozenText())).toBe(true);
  },
);
