import { expect, test } from "bun:test";
import { frozenCopies, frozenText } from "../../../scripts/steps/frozen-page.ts";
import { capture } from "../../../scripts/steps/run.ts";

for (const copy of frozenCopies) {
  const lacksCommit =
    Bun.which("git") === null || (await capture(["git", "cat-file", "-e", copy.commit])).exitCode !== 0;

  test.skipIf(lacksCommit)(
    `the frozen copy is what scripts/freeze-page.ts generates (needs git, and commit ${copy.commit.slice(0, 7)} in the history)`,
    async () => {
      expect((await Bun.file(copy.file).text()) === (await frozenText(copy))).toBe(true);
    },
  );
}
