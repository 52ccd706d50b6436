/**
 * Runs the last release's end-to-end tests, examples and manual's blocks, unchanged, against this checkout's executable and packages.
 * docs/internals/releasing.md explains it.
 *
 * @module
 */

import { mkdir } from "node:fs/promises";
import { parseArgs } from "node:util";
import { installDependencies } from "./steps/install.ts";
import type { TestResult } from "./steps/junit.ts";
import { projectRoot } from "./steps/project.ts";
import { testEnvironment } from "./steps/test-environment.ts";
import { matches } from "./test-released/chosen-files.ts";
import { findCommit, lastRelease } from "./test-released/last-release.ts";
import { logOf, runFile } from "./test-released/run-file.ts";
import { filesOfShard, parseShard, type Shard } from "./test-released/shards.ts";
import { filesOf, type UsedTree, useTree } from "./test-released/shared-tree.ts";
import {
  type Difference,
  isAccepted,
  readDifferences,
  reportOf,
  verdictOf,
} from "./test-released/verdict.ts";

const usage = `usage: npm run test:released -- [PATTERN...] [--list] [--shard I/N] [--workers N] [--commit COMMIT]

  PATTERN          only the files with that in their paths
  --list           print the files, and run nothing
  --shard I/N      only part I of N; several parts can run at once
  --workers N      files that run at once [default: 4]
  --commit COMMIT  the tests of another release, with no difference allowed [default: ${lastRelease.version}]`;

interface Options {
  readonly patterns: readonly string[];
  readonly isListing: boolean;
  readonly shard: Shard;
  readonly workers: number;
  readonly commit: string;
}

try {
  const options = await readOptions();
  await installDependencies();
  await mkdir(`${projectRoot}/dist`, { recursive: true });
  // A short path, because messages cut long ones, and tests expect theirs whole.
  const tree = `${projectRoot}/dist/.${options.commit.slice(0, 7)}`;
  process.exitCode = await testRelease(tree, options);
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
      shard: { type: "string", default: "1/1" },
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
  return {
    patterns: positionals,
    isListing: values.list,
    shard: parseShard(values.shard),
    workers: Number(values.workers),
    commit,
  };
}

/** Returns the exit code. */
async function testRelease(
  tree: string,
  { patterns, isListing, shard, workers, commit }: Options,
): Promise<number> {
  const matching = (await filesOf(commit, tree)).filter((file) => matches(patterns, file));
  for (const pattern of patterns)
    if (!matching.some((file) => matches([pattern], file)))
      throw new Error(`no file has ${JSON.stringify(pattern)} in its path; --list prints the files`);
  const files = filesOfShard(matching, shard);
  if (isListing) {
    console.log(files.join("\n"));
    return 0;
  }

  console.error(`running ${files.length} test files of ${commit.slice(0, 8)} against this checkout`);
  using used = await useTree(commit, tree);
  const listed = commit === lastRelease.commit ? await readDifferences() : [];
  // A difference whose file is in no shard is outdated in each.
  const elsewhere = new Set(matching).difference(new Set(files));
  const differences = listed.filter(({ file }) => matches(patterns, file) && !elsewhere.has(file));
  const verdict = verdictOf(await runFiles(used, files, differences, workers), differences);
  await used.verify();
  console.error(`\n${reportOf(verdict)}`);
  return isAccepted(verdict) ? 0 : 1;
}

/** A released test that fails now and then cannot be mended, so a file with an unlisted failure gets a second run. */
async function runFiles(
  { tree, workerBundles }: UsedTree,
  files: readonly string[],
  differences: readonly Difference[],
  workers: number,
): Promise<TestResult[]> {
  await using environment = testEnvironment();
  // The usual samples and seeds, also within the release tier: the same tests must fail in every run.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^CONVERGE_LEDGER_TEST_(?:LONG|SEED|RELEASE|EXECUTABLE)$/.test(name),
  );
  const env = { ...Object.fromEntries(inherited), ...environment.env, TEST_WORKER_BUNDLES: workerBundles };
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
