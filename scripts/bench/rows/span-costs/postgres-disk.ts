import type { Line } from "../../line.ts";
import { startDefaultLedger } from "../../peers/ledger.ts";
import { postgresProgram, startDatabase, storeFlags, tableBytes } from "../../peers/postgres.ts";
import type { Bench, Row } from "../../run/bench.ts";
import { SpanMix } from "../phoenix/span-mix.ts";
import { ledgerRates } from "../phoenix-spans.ts";

/** All tables and indexes, with the search index and the catalog. Both executables get the same spans, each in a new database. */
export const postgresSpanDisk: Row = {
  name: "postgres-span-disk",
  needs: [postgresProgram("initdb")],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    if (bench.olderServer === undefined) throw new Error("give the older executable with --older-server");
    const [ours, theirs] = [
      await bytesOfSpan(bench),
      await bytesOfSpan({ ...bench, server: [bench.olderServer] }),
    ];
    return [
      {
        what: "disk for a span in PostgreSQL",
        ours: { value: ours, unit: "B" },
        against: { name: "the older server", value: theirs, unit: "B" },
        bar: { score: { value: ours / theirs, unit: "x" }, better: "less", atLeast: 0.9, aim: 0.6 },
      },
    ];
  },
};

async function bytesOfSpan(bench: Bench): Promise<number> {
  await using database = await startDatabase(bench);
  await using ledger = await startDefaultLedger(bench, undefined, await storeFlags(bench, database));
  const before = await tableBytes(database);
  const { roundSpans } = await ledgerRates(ledger, new SpanMix(), Math.ceil(bench.agentSeconds));
  return ((await tableBytes(database)) - before) / roundSpans;
}
