/**
 * The erasure of a user with six chats in a month at rest, against an earlier release.
 *
 * @module
 */

import { equal } from "node:assert";
import type { Line } from "../../line.ts";
import { releaseOf } from "../../peers/ledger.ts";
import type { Bench } from "../../run/bench.ts";
import { untilIdle } from "../catalog/filled-month.ts";
import { chatsOf, monthUntilToday } from "../catalog/month.ts";
import { keptMonth } from "./fills.ts";
import { type Engine, engineTexts, type Served, serveCopy } from "./kept-ledger.ts";
import { cpuLine } from "./lines.ts";

const chatsOfUser = 6;

export async function userLines(bench: Bench, engine: Engine): Promise<Line[]> {
  const { olderServer, rounds, catalog } = bench;
  if (olderServer === undefined) throw new Error("Give --older-server to compare with");
  const users = usersWithSixChats(catalog.conversations).slice(0, 1 + rounds);
  if (users.length <= rounds) throw new Error("Too few users have six chats: raise --conversations");
  await using stack = new AsyncDisposableStack();
  const ours = await serveCopy(await keptMonth(bench, engine), stack);
  const older = await serveCopy(await keptMonth(bench, engine, olderServer), stack);
  const pairs = await Array.fromAsync(users, async (user) => ({
    oursMs: await erasureMs(ours, user),
    olderMs: await erasureMs(older, user),
  }));
  // The first erasure after a start compiles its code, and may read the whole file.
  const warm = pairs.slice(1);
  return [
    cpuLine({
      what: `forgetting a user with six chats among ${catalog.conversations.toLocaleString("en")}, ${engineTexts[engine]}`,
      oursMs: warm.map(({ oursMs }) => oursMs),
      against: await releaseOf(olderServer),
      againstMs: warm.map(({ olderMs }) => olderMs),
      atLeast: 0.6,
      aim: 0.25,
    }),
  ];
}

/** The session of a coding agent does not name its user. */
function usersWithSixChats(conversations: number): string[] {
  const named = chatsOf(monthUntilToday(conversations)).filter(({ source }) => source !== "coding");
  const byUser = Map.groupBy(
    named.map(({ user }) => user),
    (user) => user,
  );
  return [...byUser].filter(([, chats]) => chats.length === chatsOfUser).map(([user]) => user);
}

async function erasureMs({ ledger, client, cpuMsOf }: Served, user: string): Promise<number> {
  await untilIdle(ledger);
  return await cpuMsOf(async () => {
    const { conversations } = await client.eraseUser(user, { allApplications: true });
    equal(new Set(conversations.map(({ chat }) => chat)).size, chatsOfUser, `the erased chats of ${user}`);
  });
}
