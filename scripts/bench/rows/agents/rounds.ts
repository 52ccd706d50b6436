import type { Line } from "../../line.ts";
import { median } from "../../measure/statistics.ts";
import type { Bench } from "../../run/bench.ts";
import type { Contestant, Turn } from "./contestant.ts";

/** The part of a turn that warms a server up. */
const warmUpShare = 0.3;

/** Warms each contestant up, then gives each one turn a round. Returns the turns of each. */
export async function runRounds<const Contestants extends readonly Contestant[]>(
  { rounds, agentSeconds }: Bench,
  contestants: Contestants,
): Promise<{ [Index in keyof Contestants]: Turn[] }> {
  for (const contestant of contestants) await contestant.turn(agentSeconds * warmUpShare);
  const turns = new Map(contestants.map((contestant) => [contestant, [] as Turn[]]));
  for (let round = 0; round < rounds; round++)
    for (const [contestant, own] of turns) own.push(await contestant.turn(agentSeconds));
  return [...turns.values()] as { [Index in keyof Contestants]: Turn[] };
}

export interface RateComparison {
  readonly what: string;
  readonly ours: readonly Turn[];
  readonly against: string;
  readonly theirs: readonly Turn[];
  readonly atLeast: number;
  readonly aim: number;
}

/** Returns the line that judges the median of each round's ratio of two rates. */
export function rateLine({ what, ours, against, theirs, atLeast, aim }: RateComparison): Line {
  const ratios = ours.map(({ perSecond }, round) => perSecond / (theirs[round]?.perSecond ?? Number.NaN));
  const rate = (turns: readonly Turn[]): number => median(turns.map(({ perSecond }) => perSecond));
  return {
    what,
    ours: { value: rate(ours), unit: "/s" },
    against: { name: against, value: rate(theirs), unit: "/s" },
    bar: { score: { value: median(ratios), unit: "x" }, better: "more", atLeast, aim },
  };
}
