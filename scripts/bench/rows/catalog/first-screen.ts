/**
 * The server's CPU for the calls of the console's first screen, at two sizes of the month.
 *
 * @module
 */

import { createLedgerClient, type LedgerClient } from "../../../../src/client/index.ts";
import type { Line } from "../../line.ts";
import { alternate } from "../../measure/alternate.ts";
import { cpuMsPerCall } from "../../measure/cpu-per-call.ts";
import type { Ledger } from "../../peers/ledger.ts";
import { type FilledMonth, startOn } from "./filled-month.ts";

export const listedRows = 25;

/** Returns the ids of the listed conversations. The screen's small requests for changes are left out. */
export async function openFirstScreen(client: LedgerClient, during?: string): Promise<string[]> {
  const [{ conversations }] = await Promise.all([
    client.conversations({ sort: "time", during, limit: listedRows }),
    client.countConversations({ during, quick: true }),
  ]);
  return conversations.map(({ id }) => id);
}

export async function firstScreenLine(large: FilledMonth, small: FilledMonth): Promise<Line> {
  await using onLarge = await startOn(large);
  await using onSmall = await startOn(small);
  const { ours, theirs, ratio } = await alternate(
    large.bench.rounds,
    () => firstScreenMs(onLarge),
    () => firstScreenMs(onSmall),
  );
  return {
    what: `server CPU among ${large.conversations.toLocaleString("en")}: the console's first screen`,
    ours: { value: ours, unit: "ms" },
    against: { name: `among ${small.conversations.toLocaleString("en")}`, value: theirs, unit: "ms" },
    bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 2, aim: 1.2 },
  };
}

function firstScreenMs({ pid, url }: Ledger): Promise<number> {
  const client = createLedgerClient({ url });
  return cpuMsPerCall(pid, () => openFirstScreen(client, "7d"));
}
