import { mkdir, open, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { exclusively } from "../steps/exclusively.ts";
import { resultsOf, type TestResult } from "../steps/junit.ts";
import { bun } from "../steps/project.ts";
import { samplesOf } from "../steps/test-samples.ts";

type Variables = Readonly<Record<string, string | undefined>>;

const fileTimeoutMs = 30 * 60_000;

/** The name under which a file fails that crashes, or ends its process. */
const outsideTests = "(outside its tests)";

/** Returns the path of what a test file has printed in its latest run. */
export function logOf(tree: string, file: string): string {
  return `${tree}/dist/logs/${file}.log`;
}

/** Runs a test file of a tree in a process of its own, with exactly these variables. */
export async function runFile(tree: string, file: string, env: Variables): Promise<TestResult[]> {
  const log = logOf(tree, file);
  await mkdir(dirname(log), { recursive: true });
  // Two runs of one file would write the same log and report.
  return await exclusively(`${log}.lock`, () => runLogged(tree, file, env));
}

async function runLogged(tree: string, file: string, env: Variables): Promise<TestResult[]> {
  const log = logOf(tree, file);
  const report = `${log}.xml`;
  await rm(report, { force: true });
  // A file, because a pipe would stay open as long as any process that a test left behind.
  await using output = await open(log, "w");
  const settings = [`--timeout=${samplesOf("long", {}).timeoutMs}`, "--only-failures"];
  const reporter = ["--reporter=junit", `--reporter-outfile=${report}`];
  const exitCode = await Bun.spawn([bun, "test", ...settings, ...reporter, `./${file}`], {
    cwd: tree,
    env: { ...env, NO_COLOR: "1", FORCE_COLOR: undefined },
    stdio: ["ignore", output.fd, output.fd],
    timeout: fileTimeoutMs,
    killSignal: "SIGKILL",
  }).exited;

  const hasReport = await Bun.file(report).exists();
  // The report names the module that declares a test, which may be a helper.
  const results = hasReport
    ? resultsOf(await Bun.file(report).text()).map((test) => ({ ...test, file }))
    : [];
  const isExplained = exitCode === 0 ? hasReport : results.some(({ outcome }) => outcome === "failed");
  return isExplained ? results : [...results, { file, name: outsideTests, outcome: "failed" }];
}
