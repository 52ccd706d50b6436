/**
 * Runs a day from its start to its table.
 *
 * @module
 */

import { verdictOf } from "../bench/line.ts";
import { closingChecks } from "./closing-checks.ts";
import { Journal } from "./journal.ts";
import { levelLines } from "./levels.ts";
import { type Day, setStage } from "./stage.ts";
import { summaryOf } from "./summary.ts";
import { workingHours } from "./working-hours.ts";

/** Returns the exit code, after all processes have ended. */
export async function runDay(day: Day): Promise<number> {
  const journal = new Journal(`${day.folder}/day.log`);
  const store = day.onPostgres ? "PostgreSQL" : day.onCluster ? "three nodes" : "a file";
  journal.note(`${day.chats} chats for ${day.minutes} min on ${store}, --seed ${day.seed}, in ${day.folder}`);
  const interrupted = new Promise<"interrupted">((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
      process.on(signal, () => resolve("interrupted"));
  });
  const stack = new AsyncDisposableStack();
  const playing = play(day, journal, stack).catch((error: unknown) => {
    journal.differ(`the day has broken off: ${Bun.inspect(error)}`);
    journal.close(failure(journal, day));
  });
  const isInterrupted = (await Promise.race([playing, interrupted])) === "interrupted";
  if (isInterrupted) journal.close("interrupted");
  await stack.disposeAsync();
  if (isInterrupted) return 130;
  const { length } = journal.differences;
  journal.close(length === 0 ? "the ledger equals the truth" : failure(journal, day));
  return length === 0 ? 0 : 1;
}

function failure({ differences }: Journal, { folder }: Day): string {
  return `FAILED: ${differences.length} differences, all in ${folder}/day.log`;
}

async function play(day: Day, journal: Journal, stack: AsyncDisposableStack): Promise<void> {
  const stage = await setStage(day, journal, stack);
  stack.defer(
    async () => void (await Bun.write(`${day.folder}/truth.json`, JSON.stringify(stage.crowd.chats))),
  );
  journal.note("the applications are open");
  const levels = (await workingHours(stage)).flatMap((samples) => levelLines(samples, day));
  journal.differ(
    ...levels.filter((line) => verdictOf(line) === "MISSED").map(({ what }) => `${what} is too high`),
  );
  const seen = await closingChecks(stage);
  journal.note(
    `the day in numbers\n\n${summaryOf({ chats: stage.crowd.chats, counts: journal.counts, seen, levels })}\n`,
  );
}
