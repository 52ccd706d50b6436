import type { Line } from "../../line.ts";
import { alternate } from "../../measure/alternate.ts";
import { type Ledger, startLedger } from "../../peers/ledger.ts";
import { insertRate, startDatabase, startLedgerOn } from "../../peers/postgres.ts";
import type { Bench } from "../../run/bench.ts";
import { unaryLoad } from "../../run/load.ts";
import { appends, rateOf } from "./loads.ts";

const streams = 8;
const clients = 32;

/** Appends of one server against the embedded file, and against plain inserts into the same database. */
export async function appendLines(bench: Bench): Promise<readonly Line[]> {
  await using database = await startDatabase(bench);
  await using ledger = await startLedgerOn(bench, database);
  await using embedded = await startLedger(bench);
  const rate = async (at: Ledger): Promise<number> =>
    rateOf(await unaryLoad(bench, appends(at, "append", streams, bench.seconds)));
  const against = async (name: string, atLeast: number, peer: () => Promise<number>): Promise<Line> => {
    const { ours, theirs, ratio } = await alternate(bench.rounds, async () => await rate(ledger), peer);
    return {
      what: `PostgreSQL: durable Append, gRPC, 16 contexts x ${streams} in flight`,
      ours: { value: ours, unit: "/s" },
      against: { name, value: theirs, unit: "/s" },
      bar: { score: { value: ratio, unit: "x" }, better: "more", atLeast },
    };
  };
  return [
    await against("the embedded file", 0.7, async () => await rate(embedded)),
    await against(
      `pgbench inserts, ${clients} clients`,
      2,
      async () => await insertRate(bench, database, clients),
    ),
  ];
}
