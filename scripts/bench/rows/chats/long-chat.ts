/**
 * The costs of a turn in a long chat, against one in a short chat.
 *
 * @module
 */

import type { Line } from "../../line.ts";
import type { Bench } from "../../run/bench.ts";
import { catchUp } from "../catalog/filled-month.ts";
import { costLine, type Round } from "./cost-line.ts";
import { repeatFirstTurn } from "./repeated-turns.ts";
import { Side } from "./side.ts";

const earlyTurn = 5;

export async function longChatLines(bench: Bench): Promise<Line[]> {
  const lateTurn = Math.max(earlyTurn, bench.live.turns);
  await using stack = new AsyncDisposableStack();
  const long = await Side.start(bench, stack, "store");
  const short = await Side.start(bench, stack, "store");
  await Promise.all([advanceTo(long, lateTurn), advanceTo(short, earlyTurn)]);
  const rounds: Round[] = [];
  while (rounds.length < bench.rounds) rounds.push(await Promise.all([long.turn(), short.turn()]));
  await long.check(lateTurn - 1 + bench.rounds);
  await short.check(earlyTurn - 1 + bench.rounds);

  const against = `turn ${earlyTurn}`;
  const marks = { atLeast: 2, aim: 1.2 };
  return (["server", "application"] as const).flatMap((side) => [
    costLine(rounds, {
      what: `${side} CPU of storing turn ${lateTurn}`,
      against,
      costs: [`${side}Store`],
      marks,
    }),
    costLine(rounds, { what: `${side} CPU of loading its history`, against, costs: [`${side}Load`] }),
    costLine(rounds, { what: `${side} CPU of both`, against, costs: [`${side}Load`, `${side}Store`] }),
  ]);
}

/** Stores all turns before `turn`. The first and the last are real. */
async function advanceTo(side: Side, turn: number): Promise<void> {
  await side.warmUp();
  await side.turn();
  for (const contextId of side.contextIds) await repeatFirstTurn(side.client, contextId, turn - 3);
  await catchUp(side.ledger);
  await side.turn();
}
