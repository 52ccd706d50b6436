import { test } from "bun:test";
import { runsIn } from "../../scripts/steps/test-tiers.ts";
import { runPytest } from "../../scripts/steps/pytest.ts";
import { findPython, needsPython, pythonEnvironment } from "../../scripts/steps/python-environment.ts";
import { pythonFolder } from "../../scripts/steps/python-project.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { sizedLimitMs } from "../support/sized.ts";

const timeoutMs = sizedLimitMs(1_800_000);
const causeLinesMax = 8;
const causeLengthMax = 800;
const seed = process.env["CONVERGE_LEDGER_TEST_SEED"];
const seedOptions = seed === undefined ? [] : [`--hypothesis-seed=${seed}`];

/** Returns the path of the test file that runs a folder of python/tests. */
export function testFileOf(folder: string): string {
  return `test/python/${folder.replaceAll("_", "-")}.test.ts`;
}

/** Runs pytest on a folder of python/tests, and declares a test for each of its cases. The quick tier runs without the frameworks. */
export async function testPytestFolder(folder: string, env: Record<string, string> = {}): Promise<void> {
  if ((await findPython()) === undefined)
    return test.skip(`python/tests/${folder} (${needsPython})`, () => {});
  const [python] = await Promise.all([
    pythonEnvironment(runsIn("quick", testFileOf(folder)) ? "quick" : "full"),
    builtExecutable(),
  ]);
  const cases = await runPytest(python, [...seedOptions, `tests/${folder}`], {
    cwd: pythonFolder,
    env,
    timeoutMs,
  });
  for (const { name, outcome, detail } of cases) {
    if (outcome === "skipped") test.skip(`${name} (${detail})`, () => {});
    else
      test(outcome === "failed" ? `${name} (${causeIn(detail)})` : name, () => {
        if (outcome === "failed") throw new Error(detail);
      });
  }
}

/** The runner's summary has only the names of failed tests, and the end of a long log may be all that is kept. */
function causeIn(traceback: string): string {
  const lines = traceback.split("\n").filter((line) => /^(?:E |\S+:\d+: in )/.test(line));
  return lines.slice(-causeLinesMax).join(" ").replaceAll(/\s+/g, " ").slice(0, causeLengthMax);
}
