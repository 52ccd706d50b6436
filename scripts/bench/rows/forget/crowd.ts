/**
 * The export and the erasure of a user on a small server, while other people's chats are running and while they are silent.
 *
 * @module
 */

import { equal } from "node:assert";
import type { Line } from "../../line.ts";
import type { Bench } from "../../run/bench.ts";
import { Crowd } from "../live/crowd.ts";
import { LedgerTarget } from "../live/ledger-target.ts";
import { RunningChat } from "../live/running-chat.ts";
import { keptMonth } from "./fills.ts";
import { type Engine, engineTexts, type Served, serveCopy } from "./kept-ledger.ts";
import { cpuLine } from "./lines.ts";

interface Costs {
  readonly forgetting: number;
  readonly exporting: number;
}

const memoryMib = 256;
const turnsOfUser = 2;
/** The chats talk until they are stopped. */
const talkMsMax = 86_400_000;
/** Before each call, the chats talk for this share of `--live-seconds`. */
const pauseShare = 1 / 4;

export async function crowdLines(bench: Bench, engine: Engine): Promise<Line[]> {
  const { rounds, live } = bench;
  const { chats, seconds } = live.round;
  await using stack = new AsyncDisposableStack();
  const served = await serveCopy(await keptMonth(bench, engine), stack, ["--memory-mib", `${memoryMib}`]);
  const target = new LedgerTarget(served.ledger);
  const leavers = Array.from(
    { length: 1 + 2 * rounds },
    (_, at) => new RunningChat(target, chats + at, "both"),
  );
  for (const leaver of leavers) await leaver.sendHistory(turnsOfUser);
  const crowd = new Crowd(target, { chats, turnsMax: live.turns });
  await crowd.sendHistories();
  const costsOfNext = (count: number, before: () => Promise<unknown>): Promise<Costs[]> =>
    Array.fromAsync(leavers.splice(0, count), ({ user }) => costsOf(served, user, before));

  // The first erasure after a start compiles its code, and may read the whole file.
  const quiet = (await costsOfNext(1 + rounds, () => target.catchUp())).slice(1);
  const stop = new AbortController();
  const talking = crowd.talk(talkMsMax, stop.signal).catch((error: unknown) => {
    if (!stop.signal.aborted) throw error;
  });
  const measuring = Bun.sleep(1000 * seconds)
    .then(() => costsOfNext(rounds, () => Bun.sleep(1000 * seconds * pauseShare)))
    .finally(() => stop.abort());
  const [beside] = await Promise.all([measuring, talking]);

  return (["forgetting", "exporting"] as const).map((call) =>
    cpuLine({
      what: `${call} a user beside ${chats} running chats at ${memoryMib} MiB, ${engineTexts[engine]}`,
      oursMs: beside.map((costs) => costs[call]),
      against: "while they are silent",
      againstMs: quiet.map((costs) => costs[call]),
      atLeast: 6,
      aim: 2,
    }),
  );
}

async function costsOf(
  { client, cpuMsOf }: Served,
  user: string,
  before: () => Promise<unknown>,
): Promise<Costs> {
  const options = { allApplications: true } as const;
  await before();
  const exporting = await cpuMsOf(async () => {
    equal((await client.exportUser(user, () => {}, options)).conversations, 1, `the chats of ${user}`);
  });
  await before();
  const forgetting = await cpuMsOf(async () => {
    equal((await client.eraseUser(user, options)).conversations.length, 2, `the erased halves of ${user}`);
  });
  return { forgetting, exporting };
}
