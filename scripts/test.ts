/**
 * Runs the tests from a fresh checkout: installs what is missing, and builds the programs that they drive.
 *
 *   npm test                       the quick tier
 *   npm test -- --all              the quick and the long tier
 *   npm test -- --release          those and the release tier, with large samples and a new seed
 *   npm test -- rpc/proofs         the files of all tiers with that in their paths; their repeats need --release
 *   npm test -- --changed[=REF]    the files of all tiers, with their repeats, that test what differs from main or REF
 *   npm test -- --changed --list   prints those files, and runs nothing
 *   npm test -- --forbid-skips     fails if a test is skipped that test/allowed-skips.json does not list
 *   npm test -- --without-peers    with only Node, git and basic commands on the PATH; unless a pattern is given,
 *                                  the tier's files that can use a peer, and the manual's examples
 *
 * Other arguments go to `bun test`.
 *
 * @module
 */

import { barePath } from "./steps/bare-path.ts";
import { chooseChangedTests } from "./steps/changed-tests.ts";
import { buildUnlessCurrent } from "./steps/current-build.ts";
import { buildGoPrograms, goCache } from "./steps/go-programs.ts";
import { installDependencies, installFrameworks } from "./steps/install.ts";
import { peerDependent } from "./steps/peer-dependence.ts";
import { bun } from "./steps/project.ts";
import { findPython, pythonEnvironment } from "./steps/python-environment.ts";
import { run } from "./steps/run.ts";
import { runWithoutSkips } from "./steps/skipped-tests.ts";
import { testEnvironment } from "./steps/test-environment.ts";
import { samplesOf } from "./steps/test-samples.ts";
import { patternsBeyond, runsIn, testFiles, type Tier, timingsFile } from "./steps/test-tiers.ts";
import { bundleTestWorkers } from "./steps/test-workers.ts";

/** Keeps two cores busy while some tests wait for servers. More workers only stretch each step, until real timeouts expire. */
const workers = 4;

const ownFlags = ["--all", "--release", "--forbid-skips", "--without-peers"];
const given = Bun.argv.slice(2);
const tier: Tier = given.includes("--release") ? "release" : given.includes("--all") ? "long" : "quick";
const hidesPeers = given.includes("--without-peers");
// The flag of that name in `bun test` follows imports alone: it misses every test that drives the executable.
const changedFlag = given.findLast(isChangedFlag);
const options = given.filter((option) => !ownFlags.includes(option) && !isChangedFlag(option));
const changedTests = changedFlag === undefined ? undefined : await testsOfChanges(changedFlag);
const hasPattern = changedTests !== undefined || options.some((option) => !option.startsWith("-"));

// Nothing is built within the time limit of a test.
await installDependencies();
await Promise.all([
  buildUnlessCurrent(),
  !hasPattern && !hidesPeers && installPythonPackages(),
  (hasPattern || tier !== "quick") && !hidesPeers && buildGoPrograms(),
]);
await installFrameworks();

const samples = samplesOf(tier, process.env);
// Every file gets its own process state: files that share one have been seen to leak into each other.
const settings = [`--parallel=${workers}`, `--timeout=${samples.timeoutMs}`, `--timings=${timingsFile}`];
using environment = testEnvironment();
using path = hidesPeers ? barePath() : undefined;
const env = {
  ...environment.env,
  ...goCache,
  ...(await bundleTestWorkers()),
  ...(path && { PATH: path.PATH }),
  ...samples.env,
  ...(changedTests !== undefined && { CONVERGE_LEDGER_TEST_RELEASE: "1" }),
};
// Ctrl-C reaches the tests too; this process outlives them to remove their files.
process.once("SIGINT", () => {});
if (samples.note !== undefined) console.error(samples.note);
const runTests = given.includes("--forbid-skips") ? runWithoutSkips : run;
process.exitCode = await runTests([bun, "test", ...settings, ...selection(), ...options], { env });
if (samples.note !== undefined && process.exitCode !== 0) console.error(samples.note);

function isChangedFlag(option: string): boolean {
  return /^--changed(?:=|$)/.test(option);
}

/** Prints and returns the test files for `--changed`. Ends the process if there is nothing to run. */
async function testsOfChanges(flag: string): Promise<string[]> {
  try {
    const next = given[given.lastIndexOf(flag) + 1];
    if (flag === "--changed" && next?.startsWith("-") === false)
      throw new Error(`to compare with ${next}, write --changed=${next}`);
    const { files, report } = await chooseChangedTests(/=(.*)/s.exec(flag)?.[1]);
    const isListing = given.includes("--list");
    console.error(report);
    if (isListing) for (const file of files) console.log(file);
    return isListing || files.length === 0 ? process.exit(0) : files;
  } catch (error) {
    console.error(`--changed: ${(error as Error).message}`);
    return process.exit(2);
  }
}

/** A failure is left to the tests that need the packages: they try again and report it, and the other tests still run. */
async function installPythonPackages(): Promise<void> {
  if ((await findPython()) === undefined) return;
  const sets = tier === "quick" ? (["quick"] as const) : (["quick", "full"] as const);
  await Promise.allSettled(sets.map(pythonEnvironment));
}

/** Returns the arguments of `bun test` that choose the files. */
function selection(): string[] {
  if (changedTests !== undefined) return changedTests.map((file) => `./${file}`);
  if (hasPattern) return [];
  if (!hidesPeers) return patternsBeyond(tier).map((pattern) => `--path-ignore-patterns=${pattern}`);
  const files = peerDependent(testFiles().filter((file) => runsIn(tier, file)));
  return [...new Set([...files, "test/docs/examples.test.ts"])].map((file) => `./${file}`);
}
