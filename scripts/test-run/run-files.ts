import { type BatchSettings, type FileResult, runAlone, runBatch } from "./batch.ts";
import type { Journal } from "./journal.ts";
import { say } from "./say.ts";
import { runInBatches } from "./schedule.ts";

export interface RunSettings extends BatchSettings {
  /** How much work of each process an interruption may lose, unless one file takes longer. */
  readonly batchMs: number;
}

/** If more files fail, it is not by chance. */
const repeatsMax = 10;

/** Runs the files that have no result in the journal, and then each failed one again, alone. Returns the results of all. */
export async function runFiles(
  files: readonly string[],
  journal: Journal,
  settings: RunSettings,
): Promise<FileResult[]> {
  const results = (): FileResult[] => files.flatMap((file) => journal.results.get(file) ?? []);
  const left = files.filter((file) => !journal.results.has(file));
  if (files.length === 1) {
    for (const file of left) await journal.add(await runAlone(file, settings));
    return results();
  }
  await runInBatches(left, settings.batchMs, async (batch) => {
    await journal.add(await runBatch(batch, settings));
    say(`[${results().length} of ${files.length} files]`);
  });
  const failures = results().filter(({ failed }) => failed.length > 0);
  for (const failure of failures.length > repeatsMax ? [] : failures) {
    if (failure.passesAlone !== undefined) continue;
    say(`\n${failure.file} has failed; running it again, alone`);
    const [again] = await runAlone(failure.file, settings);
    const added = again?.messages.filter((message) => !failure.messages.includes(message)) ?? [];
    const messages = [...failure.messages, ...added.map((message) => `alone: ${message}`)];
    await journal.add([{ ...failure, messages, passesAlone: again?.failed.length === 0 }]);
  }
  return results();
}
