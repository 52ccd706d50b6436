/**
 * Runs the last release's end-to-end tests, examples and manual's blocks, unchanged, against this checkout's executable and packages.
 * docs/internals/releasing.md explains it.
 *
 * @module
 */

import { mkdir } from "node:fs/promises";
import { parseArgs } from "node:util";
import { buildUnlessCurrent } from "./steps/current-build.ts";
import { exclusively } from "./steps/exclusively.ts";
import { installDependencies } from "./steps/install.ts";
import type { TestResult } from "./steps/junit.ts";
import { readModules } from "./steps/module-graph.ts";
import { projectRoot } from "./steps/project.ts";
import { testEnvironment } from "./steps/test-environment.ts";
import { bundleTestWorkers } from "./steps/test-workers.ts";
import { blackBoxFiles, matches } from "./test-released/chosen-files.ts";
import { findCommit, lastRelease } from "./test-released/last-release.ts";
import {
  checkOut,
  evaluate,
  installForTests,
  installPackagesOfRelease,
  replaceProducts,
  verifyTree,
} from "./test-released/released-tree.ts";
import { logOf, runFile } from "./test-released/run-file.ts";
import { standInsFor } from "./test-released/stand-ins.ts";
import {
  type Difference,
  isAccepted,
  readDifferences,
  reportOf,
  verdictOf,
} from "./test-released/verdict.ts";

const usage = `usage: npm run test:released -- [PATTERN...] [--list] [--workers N] [--commit COMMIT]

  PATTERN          only the files with that in their paths
  --list           print the files, and run nothing
  --workers N      files that run at once [default: 4]
  --commit COMMIT  the tests of another release, with no difference allowed [default: ${lastRelease.version}]`;

interface Options {
  readonly patterns: readonly string[];
  readonly isListing: boolean;
  readonly workers: number;
  readonly commit: string;
}

try {
  const options = await readOptions();
  await installDependencies();
  await mkdir(`${projectRoot}/dist`, { recursive: true });
  // A short path, because messages cut long ones, and tests expect theirs whole.
  const tree = `${projectRoot}/dist/.${options.commit.slice(0, 7)}`;
  process.exitCode = await exclusively(`${tree}.lock`, () => testRelease(tree, options));
} catch (error) {
  console.error(`test:released: ${(error as Error).message}`);
  process.exitCode = 2;
}

async function readOptions(): Promise<Options> {
  const { values, positionals } = parseArgs({
    args: Bun.argv.slice(2),
    allowPositionals: true,
    options: {
      help: { type: "boolean", default: false },
      list: { type: "boolean", default: false },
      workers: { type: "string", default: "4" },
      commit: { type: "string", default: lastRelease.commit },
    },
  });
  if (values.help) {
    console.log(usage);
    process.exit(0);
  }
  if (!/^[1-9]\d?$/.test(values.workers))
    throw new Error(`--workers must be a whole number from 1 to 99, not ${JSON.stringify(values.workers)}`);
  const commit = await findCommit(values.commit);
  if (commit === undefined)
    throw new Error(
      `needs git, and ${values.commit} in the history; in a shallow clone, run \`git fetch --unshallow\``,
    );
  return { patterns: positionals, isListing: values.list, workers: Number(values.workers), commit };
}

/** Returns the exit code. */
async function testRelease(tree: string, { patterns, isListing, workers, commit }: Options): Promise<number> {
  await checkOut(commit, tree);
  const files = (await filesOf(tree)).filter((file) => matches(patterns, file));
  for (const pattern of patterns)
    if (!files.some((file) => matches([pattern], file)))
      throw new Error(`no file has ${JSON.stringify(pattern)} in its path; --list prints the files`);
  if (isListing) {
    console.log(files.join("\n"));
    return 0;
  }

  console.error(`running ${files.length} test files of ${commit.slice(0, 8)} against this checkout`);
  await buildUnlessCurrent();
  const standIns = await standInsFor(tree);
  await installPackagesOfRelease(tree);
  await replaceProducts(tree, standIns);
  await installForTests(tree);
  await verifyTree(tree, standIns);
  const listed = commit === lastRelease.commit ? await readDifferences() : [];
  const differences = listed.filter(({ file }) => matches(patterns, file));
  const verdict = verdictOf(await runFiles(tree, files, differences, workers), differences);
  await verifyTree(tree, standIns);
  console.error(`\n${reportOf(verdict)}`);
  return isAccepted(verdict) ? 0 : 1;
}

/** Returns the chosen files of the release's quick and long tier, the slowest first. */
async function filesOf(tree: string): Promise<string[]> {
  const printTiers = `const { runsIn, testFiles } = await import("./scripts/steps/test-tiers.ts");
console.log(testFiles().filter((file) => runsIn("long", file)).join("\\n"));`;
  const inTiers = new Set((await evaluate(tree, printTiers)).split("\n"));
  const timings = (await Bun.file(`${tree}/test/timings.json`).json()) as { files: Record<string, number> };
  return blackBoxFiles(readModules(tree))
    .filter((file) => inTiers.has(file))
    .toSorted((a, b) => (timings.files[b] ?? 0) - (timings.files[a] ?? 0));
}

/** A released test that fails now and then cannot be mended, so a file with an unlisted failure gets a second run. */
async function runFiles(
  tree: string,
  files: readonly string[],
  differences: readonly Difference[],
  workers: number,
): Promise<TestResult[]> {
  using environment = testEnvironment();
  // The usual samples and seeds, also within the release tier: the same tests must fail in every run.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^CONVERGE_LEDGER_TEST_(?:LONG|SEED|RELEASE|EXECUTABLE)$/.test(name),
  );
  const env = { ...Object.fromEntries(inherited), ...environment.env, ...(await bundleTestWorkers()) };
  // Ctrl-C reaches the tests too; this process outlives them to remove their files.
  const interrupt = new AbortController();
  process.once("SIGINT", () => interrupt.abort(new Error("interrupted")));

  const results: TestResult[] = [];
  const hasUnlisted = (own: readonly TestResult[]): boolean =>
    verdictOf(own, differences).unlisted.length > 0;
  let done = 0;
  const waiting = files.values();
  const work = async (): Promise<void> => {
    for (const file of waiting) {
      const first = await runFile(tree, file, env);
      const isRepeated = hasUnlisted(first) && !interrupt.signal.aborted;
      const own = isRepeated ? await runFile(tree, file, env) : first;
      if (interrupt.signal.aborted) return;
      results.push(...own);
      const state = hasUnlisted(own) ? "FAILED" : isRepeated ? "ok at the second try" : "ok";
      console.error(`[${(done += 1)}/${files.length}] ${file}: ${state}`);
      for (const { name } of verdictOf(first, differences).unlisted)
        console.error(`  failed at first: ${name}`);
      if (hasUnlisted(own)) console.error(await Bun.file(logOf(tree, file)).text());
    }
  };
  await Promise.all(Array.from({ length: workers }, work));
  interrupt.signal.throwIfAborted();
  return results.toSorted((a, b) => a.file.localeCompare(b.file));
}
