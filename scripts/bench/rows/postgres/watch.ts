import { createLedgerClient } from "../../../../src/client/ledger-client.ts";
import type { Line } from "../../line.ts";
import { alternate } from "../../measure/alternate.ts";
import { median } from "../../measure/statistics.ts";
import type { Ledger } from "../../peers/ledger.ts";
import { startDatabase, startLedgerOn } from "../../peers/postgres.ts";
import type { Bench } from "../../run/bench.ts";
import { key, payload } from "../../run/requests.ts";

const lateMsMax = 30_000;

/** How long after the answer to an append a watcher has the entry: at another server, and at the same. */
export async function watchLines(bench: Bench): Promise<readonly Line[]> {
  await using database = await startDatabase(bench);
  await using writer = await startLedgerOn(bench, database);
  await using other = await startLedgerOn(bench, database);
  const { ours, theirs } = await alternate(
    bench.rounds,
    async () => await medianDelayMs(bench, writer, other),
    async () => await medianDelayMs(bench, writer, writer),
  );
  const p50 = { value: ours, unit: "ms" } as const;
  return [
    {
      what: "PostgreSQL: from the answer to an Append to a watcher at another server, p50",
      ours: p50,
      against: { name: "at the same server", value: theirs, unit: "ms" },
      bar: { score: p50, better: "less", atLeast: 5 },
    },
  ];
}

/** One entry is under way at a time. The delay is negative if the watcher has it before the answer comes. */
async function medianDelayMs({ seconds }: Bench, writer: Ledger, watched: Ledger): Promise<number> {
  const contextId = crypto.randomUUID();
  const client = createLedgerClient({ url: writer.url, attemptsMax: 1 });
  const signal = AbortSignal.timeout(1000 * seconds + lateMsMax);
  await client.append(contextId, key, payload());
  const delays: number[] = [];
  const endMs = performance.now() + 1000 * seconds;
  await using entries = createLedgerClient({ url: watched.url }).entries(contextId, { signal });
  await entries.next();
  do {
    const [[seen, seenMs], [answer, answerMs]] = await Promise.all([
      timed(entries.next()),
      timed(client.append(contextId, key, payload(), { signal })),
    ]);
    if (seen.value.sequence !== answer.entry.sequence) throw new Error("a delivery was out of order");
    delays.push(seenMs - answerMs);
  } while (performance.now() < endMs);
  return median(delays);
}

async function timed<T>(coming: Promise<T>): Promise<[value: T, atMs: number]> {
  return [await coming, performance.now()];
}
