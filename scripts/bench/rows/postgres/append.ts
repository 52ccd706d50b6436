import type { Line } from "../../line.ts";
import { alternate } from "../../measure/alternate.ts";
import { type Ledger, startLedger } from "../../peers/ledger.ts";
import { insertRate, startDatabase, startLedgerOn } from "../../peers/postgres.ts";
import type { Bench } from "../../run/bench.ts";
import { type LoadResult, pipeLoad, unaryLoad } from "../../run/load.ts";
import { appendStreamMessage } from "../../run/requests.ts";
import { bareRowRate, rowsPerCommit } from "./bare-rows.ts";
import { appends, rateOf } from "./loads.ts";

const streams = 8;
const clients = 32;

/** Each has 128 entries in flight. */
const loads: Readonly<Record<string, (bench: Bench, at: Ledger) => Promise<LoadResult>>> = {
  "Append, gRPC, 16 contexts x 8 in flight": (bench, at) =>
    unaryLoad(bench, appends(at, "append", streams, bench.seconds)),
  "Append, Connect h2, 16 contexts x 8 in flight": (bench, at) =>
    unaryLoad(bench, {
      ...appends(at, "append", streams, bench.seconds),
      protocol: "connect",
      port: at.ports.connect,
    }),
  "AppendStream, gRPC, 1 entry a message, 4 streams x 32 in flight": (bench, at) =>
    pipeLoad(bench, {
      ...{ protocol: "grpc", port: at.ports.grpc, message: appendStreamMessage("stream", 1) },
      ...{ connections: 4, streams: 1, inFlight: 32, seconds: bench.seconds },
    }),
};

/** Appends of one server against the embedded file, and against plain inserts into the same database. */
export async function appendLines(bench: Bench): Promise<readonly Line[]> {
  await using database = await startDatabase(bench);
  await using ledger = await startLedgerOn(bench, database);
  await using embedded = await startLedger(bench);
  const lines: Line[] = [];
  for (const [what, load] of Object.entries(loads)) {
    const rate = async (at: Ledger): Promise<number> => rateOf(await load(bench, at));
    const peers = [
      ["the embedded file", { atLeast: 0.9, aim: 1 }, () => rate(embedded)],
      [`pgbench inserts, ${clients} clients`, { atLeast: 2 }, () => insertRate(bench, database, clients)],
      [`bare inserts of ${rowsPerCommit} rows`, undefined, () => bareRowRate(bench, database)],
    ] as const;
    for (const [name, marks, peer] of peers) {
      const { ours, theirs, ratio } = await alternate(bench.rounds, () => rate(ledger), peer);
      lines.push({
        what: `PostgreSQL: ${what}`,
        ours: { value: ours, unit: "/s" },
        against: { name, value: theirs, unit: "/s" },
        ...(marks && { bar: { score: { value: ratio, unit: "x" }, better: "more", ...marks } }),
      });
    }
  }
  return lines;
}
