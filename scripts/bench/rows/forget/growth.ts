/**
 * The erasure of a stored and traced chat in a large ledger, against one with a tenth of the chats.
 *
 * @module
 */

import { equal } from "node:assert";
import type { Line } from "../../line.ts";
import type { Bench } from "../../run/bench.ts";
import { untilIdle } from "../catalog/filled-month.ts";
import { keptShortChats, shortChatCounts, shortChatId, tracedInterval } from "./fills.ts";
import { type Engine, engineTexts, type Served, serveCopy } from "./kept-ledger.ts";
import { cpuLine } from "./lines.ts";

/** The first erasures after a start compile their code, and may read the whole file. */
const warmUps = 2;
const erasuresInRound = 3;

export async function growthLines(bench: Bench, engine: Engine): Promise<Line[]> {
  const [many, few] = shortChatCounts(bench);
  const erasures = warmUps + erasuresInRound * bench.rounds;
  if (few < erasures * tracedInterval) throw new Error("Too few chats are traced: raise --agent-contexts");
  await using stack = new AsyncDisposableStack();
  const large = await serveCopy(await keptShortChats(bench, engine, many), stack);
  const small = await serveCopy(await keptShortChats(bench, engine, few), stack);
  const pairs = await Array.fromAsync({ length: erasures }, async (_, at) => ({
    largeMs: await erasureMs(large, (many * at) / erasures),
    smallMs: await erasureMs(small, (few * at) / erasures),
  }));
  const warm = pairs.slice(warmUps);
  return [
    cpuLine({
      what: `deleting a chat among ${many.toLocaleString("en")}, ${engineTexts[engine]}`,
      oursMs: warm.map(({ largeMs }) => largeMs),
      against: `among ${few.toLocaleString("en")}`,
      againstMs: warm.map(({ smallMs }) => smallMs),
      atLeast: 1.5,
      aim: 1.1,
    }),
  ];
}

/** Erases the last traced chat up to the number `near`. */
async function erasureMs({ ledger, client, cpuMsOf }: Served, near: number): Promise<number> {
  const id = shortChatId(tracedInterval * Math.floor(near / tracedInterval));
  await untilIdle(ledger);
  return await cpuMsOf(async () => {
    equal((await client.eraseConversation(id)).conversations.length, 2, `the erased halves of ${id}`);
  });
}
