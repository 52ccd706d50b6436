/**
 * Makes a run fail if it skipped a test, so that a missing program cannot pass for a success.
 *
 * @module
 */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { labelOf, resultsOf, type TestName } from "./junit.ts";
import { projectRoot } from "./project.ts";
import { run, type RunOptions } from "./run.ts";

export interface AllowedSkip extends TestName {
  readonly reason: string;
}

const allowedSkipsFile = "test/allowed-skips.json";

export async function readAllowedSkips(): Promise<AllowedSkip[]> {
  return (await Bun.file(`${projectRoot}/${allowedSkipsFile}`).json()) as AllowedSkip[];
}

/** Runs a command of `bun test` and returns its exit code, or 1 after a skip that is not allowed. Ends with the counts. */
export async function runWithoutSkips(command: readonly string[], options: RunOptions): Promise<number> {
  const folder = await mkdtemp(`${tmpdir()}/converge-ledger-report-`);
  try {
    const report = `${folder}/junit.xml`;
    // With CI, Bun refuses `test.only`, which leaves the other tests of its file out of the report.
    const env = { ...options.env, CI: "true" };
    const exitCode = await run([...command, "--reporter=junit", `--reporter-outfile=${report}`], {
      ...options,
      env,
    });
    if (exitCode !== 0 && !(await Bun.file(report).exists())) return exitCode;
    const results = resultsOf(await Bun.file(report).text());
    const allowed = new Set((await readAllowedSkips()).map(labelOf));
    const skipped = results.filter(({ outcome }) => outcome === "skipped");
    const forbidden = skipped.filter((test) => !allowed.has(labelOf(test)));
    if (forbidden.length > 0) console.error(complaintAbout(forbidden));
    // The report lacks files that failed to load, so after a failure only the runner's own counts are right.
    if (exitCode !== 0) return exitCode;
    const [passed, failed] = [results.length - skipped.length, forbidden.length];
    console.error(`${passed} passed, ${failed} failed, ${skipped.length - failed} skipped`);
    return failed > 0 ? 1 : 0;
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** A test names the program that it lacks as "(needs PROGRAM)". */
function complaintAbout(tests: readonly TestName[]): string {
  const needs = tests.flatMap(({ name }) =>
    [...name.matchAll(/\(needs ([^()]+)\)/g)].map(([, need]) => need),
  );
  return [
    "",
    ...tests.map((test) => `skipped: ${labelOf(test)}`),
    `\n${tests.length} skipped tests are not listed in ${allowedSkipsFile}.`,
    ...[...new Set(needs)].map((need) => `  needed: ${need}`),
    "Install the missing programs with `npm run setup:peers`, as root.\n",
  ].join("\n");
}
