/**
 * The ceiling of three servers on one database against that of one. A thread can use one core, so the busiest one gives the ceiling,
 * however many cores there are.
 *
 * @module
 */

import { strictEqual } from "node:assert";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { until } from "../../../../test/support/until.ts";
import type { Line } from "../../line.ts";
import { compare } from "../../measure/alternate.ts";
import { threadCpuMs } from "../../measure/thread-cpu.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import { postgresProgram, startDatabase, storeFlags } from "../../peers/postgres.ts";
import type { Bench, Row } from "../../run/bench.ts";
import { hasCaughtUp } from "../catalog/filled-month.ts";
import { sendSpans } from "./expiry.ts";
import { exportedBatchesOf, shortChats } from "./load.ts";
import { protobufRequestOf } from "./protobuf.ts";

/** Each look at the metrics costs a server several statements. */
const pollMs = 3000;
const catchUpMsMax = 600_000;

export const postgresCeiling: Row = {
  name: "postgres-ceiling",
  needs: [postgresProgram("initdb")],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    const rounds: [three: number[], one: number[]][] = [];
    while (rounds.length < bench.rounds)
      rounds.push([await ceilingsOf(bench, 3), await ceilingsOf(bench, 1)]);
    const ofLoad = (at: number) =>
      compare(rounds.map(([three, one]) => [three.at(at) ?? 0, one.at(at) ?? 0]));
    const [young, warm] = [ofLoad(0), ofLoad(-1)];
    return [
      {
        what: "spans of three servers on PostgreSQL, by the busiest thread",
        ours: { value: warm.ours, unit: "/s" },
        against: { name: "one server", value: warm.theirs, unit: "/s" },
        bar: { score: { value: warm.ratio, unit: "x" }, better: "more", atLeast: 2, aim: 2.7 },
      },
      {
        what: "the same while each has had a third of the warm-up",
        ours: { value: young.ours, unit: "/s" },
        against: { name: "one server", value: young.theirs, unit: "/s" },
      },
    ];
  },
};

/** Returns the ceiling of each load but the first. Every process compiles for itself, so the last load follows one for each server. */
async function ceilingsOf(bench: Bench, count: number): Promise<number[]> {
  await using stack = new AsyncDisposableStack();
  const flags = [...(await storeFlags(bench, stack.use(await startDatabase(bench)))), "--scrub-rate", "0"];
  const servers: Ledger[] = [];
  while (servers.length < count) servers.push(stack.use(await startDefaultLedger(bench, undefined, flags)));
  await takeIn(servers, 0);
  const ceilings: number[] = [];
  for (let load = 1; load <= count; load += 1)
    ceilings.push(await ceilingOf(bench, servers, load * shortChats.chats));
  return ceilings;
}

/** Returns the spans for a second of the busiest thread's CPU. */
async function ceilingOf(bench: Bench, servers: readonly Ledger[], chatsBefore: number): Promise<number> {
  const before = servers.map(({ pid }) => threadCpuMs(pid));
  const spans = await takeIn(servers, chatsBefore);
  const usedMs = servers.map(({ pid }, at) =>
    Array.from(threadCpuMs(pid), ([id, ms]) => ms - (before[at]?.get(id) ?? 0)),
  );
  const micros = usedMs.map((threads) => threads.map((ms) => Math.round((1000 * ms) / spans)).join(" "));
  bench.log(`µs for a span, in the main thread and the Workers of each server: ${micros.join(", ")}`);
  return (1000 * spans) / Math.max(...usedMs.flat());
}

/** The servers get the requests in turn. Returns the number of spans, once the index and the catalog have them. */
async function takeIn(servers: readonly Ledger[], chatsBefore: number): Promise<number> {
  const batches = [...exportedBatchesOf({ ...shortChats, firstChat: shortChats.firstChat + chatsBefore })];
  const requests = batches.map(protobufRequestOf);
  await Promise.all(
    servers.map((server, at) =>
      sendSpans(server, { requests: requests.filter((_, index) => index % servers.length === at) }),
    ),
  );
  // A question would do the work of the catalog's jobs. A busy server may report an old lag, so each is asked.
  for (const server of servers.toReversed())
    await until("the index and the catalog have caught up", () => hasCaughtUp(server), catchUpMsMax, pollMs);
  const client = createLedgerClient({ url: servers.at(-1)?.url ?? "" });
  strictEqual((await client.countConversations({})).all?.count, chatsBefore + shortChats.chats);
  return batches.flat().length;
}
