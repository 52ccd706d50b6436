import type { Line } from "../../line.ts";
import { median } from "../../measure/statistics.ts";

interface Comparison {
  readonly what: string;
  readonly oursMs: readonly number[];
  readonly against: string;
  readonly againstMs: readonly number[];
  readonly atLeast: number;
  readonly aim: number;
}

/** Scores the ratio of the medians. */
export function cpuLine({ what, oursMs, against, againstMs, atLeast, aim }: Comparison): Line {
  const [ours, theirs] = [median(oursMs), median(againstMs)];
  return {
    what,
    ours: { value: ours, unit: "ms" },
    against: { name: against, value: theirs, unit: "ms" },
    bar: { score: { value: ours / theirs, unit: "x" }, better: "less", atLeast, aim },
  };
}
