import { readAllowedSkips } from "../steps/skipped-tests.ts";
import { samplesOf } from "../steps/test-samples.ts";
import { recordTimings } from "../steps/test-timings.ts";
import type { BatchSettings } from "./batch.ts";
import { type Journal, openJournal } from "./journal.ts";
import type { TestOptions } from "./options.ts";
import { runFiles } from "./run-files.ts";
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
  if (journal.isContinued)
    console.error(`--resume: ${journal.results.size} of ${files.length} files have run`);
  else if (options.resumes)
    console.error("--resume: no run of this git tree, seed and arguments is on record; beginning one");

  const samples = samplesOf(options.tier, { ...process.env, [seedVariable]: journal.seed });
  if (samples.note !== undefined) console.error(samples.note);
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
      results.filter(({ failed, skipped, passed }) => failed.length === 0 && skipped.length <= passed),
    );
  const { text, hasPassed } = summaryOf(results, options.forbidsSkips ? await readAllowedSkips() : undefined);
  if (samples.note !== undefined && !hasPassed) console.error(samples.note);
  process.stderr.write(`${text}\n`);
  return hasPassed;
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
