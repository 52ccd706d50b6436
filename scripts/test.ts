/**
 * Runs the tests from a fresh checkout: installs what is missing, and builds the executable they drive.
 *
 *   npm test                       the quick tier
 *   npm test -- --all              both tiers; the checks of scripts/check.ts are in the long one
 *   npm test -- rpc/proofs         the files of both tiers with that in their paths; builds only what they ask for
 *   npm test -- --without-peers    with only Node, git and basic commands on the PATH; unless a pattern is given,
 *                                  the tier's files that can use a peer, and the manual's examples
 *
 * Other arguments go to `bun test`.
 *
 * @module
 */

import { barePath } from "./steps/bare-path.ts";
import { executable } from "./steps/executable.ts";
import { isFresh } from "./steps/fresh.ts";
import { goCache, warmGoCache } from "./steps/go-cache.ts";
import { installDependencies, installFrameworks } from "./steps/install.ts";
import { peerDependent } from "./steps/peer-dependence.ts";
import { bun } from "./steps/project.ts";
import { findPython, pythonEnvironment } from "./steps/python-environment.ts";
import { capture, mustRun, run } from "./steps/run.ts";
import { readStamp } from "./steps/stamp.ts";
import { testEnvironment } from "./steps/test-environment.ts";
import { isQuick, longTier, testFiles, timingsFile } from "./steps/test-tiers.ts";
import { bundleTestWriter } from "./steps/test-writer.ts";

/** More than there are cores in small machines: a test of servers mostly waits for them. */
const workers = 6;

const given = Bun.argv.slice(2);
const [wantsAll, hidesPeers] = [given.includes("--all"), given.includes("--without-peers")];
const options = given.filter((option) => option !== "--all" && option !== "--without-peers");
const hasPattern = options.some((option) => !option.startsWith("-"));

await installDependencies();
if (hasPattern) await mustRun([bun, "scripts/wasm.ts"]);
else
  await Promise.all([
    buildUnlessCurrent(),
    installPythonPackages(),
    wantsAll && !hidesPeers && warmGoCache(),
  ]);
await installFrameworks();

// Every file gets its own process state: files that share one have been seen to leak into each other.
const settings = [`--parallel=${workers}`, "--timeout=120000", `--timings=${timingsFile}`];
using environment = testEnvironment();
using path = hidesPeers ? barePath() : undefined;
const env = {
  ...environment.env,
  ...goCache,
  ...(await bundleTestWriter()),
  ...(path && { PATH: path.PATH }),
};
// Ctrl-C reaches the tests too; this process outlives them to remove their files.
process.once("SIGINT", () => {});
process.exitCode = await run([bun, "test", ...settings, ...selection(), ...options], { env });

/** A second run on the same sources and commit uses the executable of the first. */
async function buildUnlessCurrent(): Promise<void> {
  const version = (await isFresh(executable)) ? (await capture([executable, "--version"])).out : "";
  if (!version.includes(`(${(await readStamp()).commit})`)) await mustRun([bun, "scripts/build.ts"]);
}

/** A failure is left to the tests that need the packages: they try again and report it, and the other tests still run. */
async function installPythonPackages(): Promise<void> {
  if (hidesPeers || (await findPython()) === undefined) return;
  await Promise.allSettled([pythonEnvironment("quick"), ...(wantsAll ? [pythonEnvironment("full")] : [])]);
}

/** Returns the arguments of `bun test` that choose the files. */
function selection(): string[] {
  if (hasPattern) return [];
  if (!hidesPeers) return wantsAll ? [] : longTier.map((pattern) => `--path-ignore-patterns=${pattern}`);
  const tier = testFiles().filter((file) => wantsAll || isQuick(file));
  return [...new Set([...peerDependent(tier), "test/docs/examples.test.ts"])].map((file) => `./${file}`);
}
