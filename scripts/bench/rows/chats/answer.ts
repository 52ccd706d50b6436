/**
 * The costs of a streamed answer in the chat store, against the adapter for resumable streams.
 *
 * @module
 */

import type { Line } from "../../line.ts";
import { median } from "../../measure/statistics.ts";
import type { Bench } from "../../run/bench.ts";
import { costLine, type Round } from "./cost-line.ts";
import { Side } from "./side.ts";

export async function answerLines(bench: Bench): Promise<Line[]> {
  const { olderServer } = bench;
  await using stack = new AsyncDisposableStack();
  const store = await Side.start(bench, stack, "store");
  const adapterBench = olderServer === undefined ? bench : { ...bench, server: [olderServer] };
  const adapter = await Side.start(adapterBench, stack, "adapter");

  await Promise.all([store.warmUp(), adapter.warmUp()]);
  const [ourRequests, theirRequests] = await Promise.all([store.countedTurn(), adapter.countedTurn()]);
  const [ourKb, theirKb] = [await payloadKb(store), await payloadKb(adapter)];
  const [quiet, listed]: [Round[], Round[]] = [[], []];
  // A server goes on working ahead for some time after a list, so the rounds with lists come last.
  for (const [rounds, hasSidebar] of [
    [quiet, false],
    [listed, true],
  ] as const)
    while (rounds.length < bench.rounds)
      rounds.push(await Promise.all([store.turn({ hasSidebar }), adapter.turn({ hasSidebar })]));
  for (const side of [store, adapter]) await side.check(1 + 2 * bench.rounds);

  const against = olderServer === undefined ? "the adapter" : "the adapter, older server";
  const server = { against, costs: ["serverLoad", "serverStore"] } as const;
  const payload = { value: ourKb, unit: "KB" } as const;
  return [
    {
      what: `stored payload of a turn with ${store.tokens} tokens`,
      ours: payload,
      against: { name: "the adapter", value: theirKb, unit: "KB" },
      bar: { score: payload, better: "less", atLeast: 10, aim: 5 },
    },
    {
      what: "requests to the ledger for an answer",
      ours: { value: ourRequests, unit: "" },
      against: { name: "the adapter", value: theirRequests, unit: "" },
    },
    {
      what: "entries of an answer in the timed rounds",
      ours: { value: median(quiet.map(([ours]) => ours.entries)), unit: "" },
      against: { name: "the adapter", value: median(quiet.map(([, theirs]) => theirs.entries)), unit: "" },
    },
    costLine(quiet, {
      ...server,
      what: "server CPU of a streamed answer",
      marks: { atLeast: 0.7, aim: 0.3 },
    }),
    costLine(listed, { ...server, what: "the same with a sidebar" }),
    costLine(quiet, {
      what: "application CPU of a streamed answer, with the SDK",
      against: "the adapter",
      costs: ["applicationLoad", "applicationStore"],
    }),
  ];
}

/** The mean of the chats. */
async function payloadKb({ client, contextIds }: Side): Promise<number> {
  let bytes = 0;
  for (const contextId of contextIds)
    for await (const { payload } of client.get(contextId)) bytes += payload.length;
  return bytes / contextIds.length / 1000;
}
