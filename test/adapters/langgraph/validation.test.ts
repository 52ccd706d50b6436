import { expect, test } from "bun:test";
import { frameworksFolder } from "../../../scripts/steps/install.ts";
import { capture } from "../../../scripts/steps/run.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { withoutIndex } from "../without-index.ts";

test.skipIf(Bun.which("node") === null)(
  "@langchain/langgraph-checkpoint-validation passes whole (needs node)",
  async () => {
    await using server = await startServerProcess(withoutIndex);
    using folder = temporaryDirectory();
    const outputFile = `${folder.path}/results.json`;
    const options = {
      ...{
        config: false,
        watch: false,
        globals: true,
        cache: false,
        include: ["langgraph/validation.vitest.ts"],
      },
      ...{ testTimeout: 60_000, hookTimeout: 60_000, reporters: ["json", "dot"], outputFile },
    };
    const program = `await (await import("vitest/node")).startVitest("test", [], ${JSON.stringify(options)})`;
    const { report } = await capture(["node", "--input-type=module", "--eval", program], {
      cwd: frameworksFolder,
      env: { LEDGER_URL: server.url },
    });
    const { numPassedTests, numTotalTests } = await Bun.file(outputFile).json();
    expect([numPassedTests, numTotalTests], report).toEqual([726, 726]);
  },
  300_000,
);
