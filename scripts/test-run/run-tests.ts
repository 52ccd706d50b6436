import { readAllowedSkips } from "../steps/skipped-tests.ts";
import { type Samples, samplesOf } from "../steps/test-samples.ts";
import { runsIn } from "../steps/test-tiers.ts";
import { recordTimings } from "../steps/test-timings.ts";
import type { BatchSettings, FileResult } from "./batch.ts";
import { type Journal, openJournal } from "./journal.ts";
import type { TestOptions } from "./options.ts";
import { runFiles } from "./run-files.ts";
import { say } from "./say.ts";
import { summaryOf } from "./summary.ts";

const seedVariable = "CONVERGE_LEDGER_TEST_SEED";
const usualBatchMs = 60_000;

/** Begins or continues a run of the files, prints its counts, and tells whether it has passed. */
export async function runTests(
  files: readonly string[],
  options: TestOptions,
  { cwd, env }: Pick<BatchSettings, "cwd" | "env">,
): Promise<boolean> {
  const journal = await journalOf(options, cwd);
  if (journal.isContinued) say(`--resume: ${journal.results.size} of ${files.length} files have run`);
  else if (options.resumes)
    say("--resume: no run of this git tree, seed and arguments is on record; beginning one");

  const samples = samplesOf(options.tier, { ...process.env, [seedVariable]: journal.seed });
  if (samples.note !== undefined) say(samples.note);
  const results = await runFiles(files, journal, {
    cwd,
    args: [`--timeout=${samples.timeoutMs}`, ...options.passedOn],
    env: {
      ...env,
      ...samples.env,
      ...(options.changed !== undefined && { CONVERGE_LEDGER_TEST_RELEASE: "1" }),
      // With CI, Bun refuses `test.only`, which leaves the other tests of its file out of the report.
      ...(options.forbidsSkips && { CI: "true" }),
    },
    // With large samples, a file can take a hundred times its recorded duration.
    batchMs: samples.areLarge ? 0 : usualBatchMs,
  });

  if (options.updatesTimings)
    recordTimings(
      cwd,
      results.filter((result) => hasUsualDuration(result, samples)),
    );
  const { text, hasPassed } = summaryOf(results, {
    allowedSkips: options.forbidsSkips ? await readAllowedSkips() : undefined,
    isFiltered: options.passedOn.some((arg) => /^(?:-t|--test-name-pattern)/.test(arg)),
  });
  if (samples.note !== undefined && !hasPassed) say(samples.note);
  say(text);
  return hasPassed;
}

/** Tells whether a file has done the work that it does in its own tier. */
function hasUsualDuration({ file, failed, skipped, passed }: FileResult, { areLarge }: Samples): boolean {
  return failed.length === 0 && skipped.length <= passed && areLarge !== runsIn("long", file);
}

function journalOf(options: TestOptions, cwd: string): Promise<Journal> {
  const { resumes, updatesTimings: _, ...deciding } = options;
  const variables = Object.keys(process.env)
    .filter((name) => name.startsWith("CONVERGE_LEDGER_TEST_") && name !== seedVariable)
    .map((name) => `${name}=${process.env[name]}`);
  const given = process.env[seedVariable];
  const seed = given ?? samplesOf(options.tier, process.env).env[seedVariable];
  const kind = [deciding, variables.toSorted(), Bun.version];
  return openJournal({ cwd, kind, seed, isSeedDrawn: seed !== given, resumes });
}
