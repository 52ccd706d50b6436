/**
 * Runs the tests from a fresh checkout: installs what is missing, and builds the programs that they drive.
 *
 *   npm test                       the quick tier
 *   npm test -- --all              the quick and the long tier
 *   npm test -- --release          those and the release tier, with large samples and a new seed
 *   npm test -- rpc/proofs         the files of all tiers with that in their paths; their repeats need --release
 *   npm test -- --changed[=REF]    the files of all tiers, with their repeats, that test what differs from main or REF
 *   npm test -- --list             prints the chosen files, and runs nothing
 *   npm test -- --shard=1/3        a third of the chosen files, by duration
 *   npm test -- --resume           continues the run of this tree that had the same other arguments
 *   npm test -- --update-timings   writes the run's durations to test/timings.json
 *   npm test -- --forbid-skips     fails if a test is skipped that test/allowed-skips.json does not list
 *   npm test -- --without-peers    with only Node, git and basic commands on the PATH; unless a pattern is given,
 *                                  the tier's files that can use a peer, and the manual's examples
 *
 * Other arguments go to `bun test`.
 *
 * @module
 */

import { barePath } from "./steps/bare-path.ts";
import { buildUnlessCurrent } from "./steps/current-build.ts";
import { executable } from "./steps/executable.ts";
import { buildGoPrograms, goCache } from "./steps/go-programs.ts";
import { installDependencies, installFrameworks } from "./steps/install.ts";
import { projectRoot } from "./steps/project.ts";
import { findPython, pythonEnvironment } from "./steps/python-environment.ts";
import { testEnvironment } from "./steps/test-environment.ts";
import { bundleTestWorkers } from "./steps/test-workers.ts";
import { chosenFiles } from "./test-run/chosen-files.ts";
import { type TestOptions, testOptions } from "./test-run/options.ts";
import { runTests } from "./test-run/run-tests.ts";

const { options, files } = await readArguments();
if (options.lists) for (const file of files) console.log(file);
if (options.lists || files.length === 0) process.exit(0);
const { tier, hidesPeers } = options;
const hasPattern = options.changed !== undefined || options.patterns.length > 0;

// Nothing is built within the time limit of a test.
await installDependencies();
await Promise.all([
  buildUnlessCurrent(),
  !hasPattern && !hidesPeers && installPythonPackages(),
  (hasPattern || tier !== "quick") && !hidesPeers && buildGoPrograms(),
]);
await installFrameworks();

await using environment = testEnvironment();
using path = hidesPeers ? barePath() : undefined;
const env = {
  ...environment.env,
  ...goCache,
  TEST_BUILT_EXECUTABLE: executable,
  ...(await bundleTestWorkers()),
  ...(path && { PATH: path.PATH }),
};
process.exitCode = (await runTests(files, options, { cwd: projectRoot, env })) ? 0 : 1;

/** Ends the process if the arguments are wrong. */
async function readArguments(): Promise<{ options: TestOptions; files: string[] }> {
  try {
    const given = testOptions(Bun.argv.slice(2));
    return { options: given, files: await chosenFiles(given) };
  } catch (error) {
    console.error(`npm test: ${(error as Error).message}`);
    return process.exit(2);
  }
}

/** A failure is left to the tests that need the packages: they try again and report it, and the other tests still run. */
async function installPythonPackages(): Promise<void> {
  if ((await findPython()) === undefined) return;
  const sets = tier === "quick" ? (["quick"] as const) : (["quick", "full"] as const);
  await Promise.allSettled(sets.map(pythonEnvironment));
}
