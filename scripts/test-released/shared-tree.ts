/**
 * Lets several runs use one tree of a release at once. The first prepares it, and it is prepared again only while nobody uses it.
 *
 * @module
 */

import { rename, rm } from "node:fs/promises";
import { buildUnlessCurrent } from "../steps/current-build.ts";
import { exclusively, sharedLock } from "../steps/exclusively.ts";
import { isFresh } from "../steps/fresh.ts";
import { readModules } from "../steps/module-graph.ts";
import { projectRoot } from "../steps/project.ts";
import { bundleTestWorkers } from "../steps/test-workers.ts";
import { blackBoxFiles } from "./chosen-files.ts";
import {
  checkOut,
  digestOf,
  evaluate,
  installForTests,
  installPackagesOfRelease,
  replaceProducts,
  verifyTree,
} from "./released-tree.ts";
import { standInsFor } from "./stand-ins.ts";

/** What can be read only from a tree that is still as released. It is kept in a file for later runs. */
interface Survey {
  /** Changes with everything that the other fields depend on, besides the release. */
  readonly inputs: string;
  readonly files: readonly string[];
  readonly standIns: readonly (readonly [path: string, text: string])[];
}

export interface UsedTree extends Disposable {
  readonly tree: string;
  /** The value of TEST_WORKER_BUNDLES. */
  readonly workerBundles: string;
  /** Throws unless the tree still has this checkout's products and the release's tests. */
  verify(): Promise<void>;
}

/** Returns the chosen files of the release's quick and long tier, the slowest first. Builds and installs nothing. */
export function filesOf(commit: string, tree: string): Promise<readonly string[]> {
  return exclusively(`${tree}.lock`, async () => (await surveyOf(commit, tree)).files);
}

/** Prepares the tree unless it is ready. No other run changes it until the result is disposed of. */
export function useTree(commit: string, tree: string): Promise<UsedTree> {
  return exclusively(`${tree}.lock`, async () => {
    await buildUnlessCurrent();
    const standIns = new Map((await surveyOf(commit, tree)).standIns);
    const verify = (): Promise<void> => verifyTree(tree, standIns);
    const isReady =
      (await isFresh(readyMarkOf(tree))) &&
      (await verify().then(
        () => true,
        () => false,
      ));
    if (!isReady) {
      await reset(commit, tree);
      await installPackagesOfRelease(tree);
      await replaceProducts(tree, standIns);
      await installForTests(tree);
      await verify();
      // Within `npm test`, other files are loading the bundles that it has made.
      const bundles = process.env["TEST_WORKER_BUNDLES"] ?? (await bundleTestWorkers()).TEST_WORKER_BUNDLES;
      await Bun.write(readyMarkOf(tree), bundles);
    }
    const workerBundles = await Bun.file(readyMarkOf(tree)).text();
    const lock = await sharedLock(usersLockOf(tree));
    return { tree, workerBundles, verify, [Symbol.dispose]: () => lock[Symbol.dispose]() };
  });
}

async function surveyOf(commit: string, tree: string): Promise<Survey> {
  const path = `${tree}/dist/survey.json`;
  const folders = ["scripts/steps", "scripts/test-released", "lib"];
  const digests = await Promise.all(folders.map((folder) => digestOf(`${projectRoot}/${folder}`)));
  const inputs = [projectRoot, ...digests].join(" ");
  const kept = (await Bun.file(path).exists()) ? ((await Bun.file(path).json()) as Survey) : undefined;
  if (kept?.inputs === inputs) return kept;

  await reset(commit, tree);
  const survey = { inputs, files: await chooseFiles(tree), standIns: [...(await standInsFor(tree))] };
  await Bun.write(`${path}.new`, JSON.stringify(survey));
  await rename(`${path}.new`, path);
  return survey;
}

/** Waits for the runs that use the tree. The caller's lock keeps new ones out. */
function reset(commit: string, tree: string): Promise<void> {
  return exclusively(usersLockOf(tree), async () => {
    await rm(readyMarkOf(tree), { force: true });
    await checkOut(commit, tree);
  });
}

async function chooseFiles(tree: string): Promise<string[]> {
  const printTiers = `const { runsIn, testFiles } = await import("./scripts/steps/test-tiers.ts");
console.log(testFiles().filter((file) => runsIn("long", file)).join("\\n"));`;
  const inTiers = new Set((await evaluate(tree, printTiers)).split("\n"));
  const timings = (await Bun.file(`${tree}/test/timings.json`).json()) as { files: Record<string, number> };
  // A file without a recorded duration must not pass for one of the quickest.
  const msOf = (file: string): number => timings.files[file] ?? 10_000;
  return blackBoxFiles(readModules(tree))
    .filter((file) => inTiers.has(file))
    .toSorted((a, b) => msOf(b) - msOf(a));
}

/** The mark holds `workerBundles`. A run that is killed while it prepares the tree leaves no mark. */
function readyMarkOf(tree: string): string {
  return `${tree}/dist/ready`;
}

function usersLockOf(tree: string): string {
  return `${tree}.users.lock`;
}
