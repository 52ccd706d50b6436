import type { Line } from "../../line.ts";
import { compare } from "../../measure/alternate.ts";
import type { Costs, Phase } from "./side.ts";

/** The costs of both sides, which have run at the same time. */
export type Round = readonly [ours: Costs, theirs: Costs];

interface Comparison {
  readonly what: string;
  readonly against: string;
  /** They are added up. */
  readonly costs: readonly Phase[];
  readonly marks?: { readonly atLeast: number; readonly aim: number } | undefined;
}

export function costLine(rounds: readonly Round[], { what, against, costs, marks }: Comparison): Line {
  const sum = (side: Costs): number => costs.reduce((ms, name) => ms + side[name], 0);
  const { ours, theirs, ratio } = compare(rounds.map(([first, second]) => [sum(first), sum(second)]));
  return {
    what,
    ours: { value: ours, unit: "ms" },
    against: { name: against, value: theirs, unit: "ms" },
    ...(marks === undefined
      ? { note: `ratio ${ratio.toFixed(2)}` }
      : { bar: { score: { value: ratio, unit: "x" }, better: "less", ...marks } }),
  };
}
