import type { Line, Unit } from "../../line.ts";
import { median } from "../../measure/statistics.ts";

export interface Series {
  readonly what: string;
  readonly unit: Unit;
  /** Taken at equal intervals. */
  readonly samples: readonly number[];
  /** A level that is harmless, so that a rise from nearly nothing does not count. */
  readonly floor: number;
  readonly growthMax: number;
  /** By default a quarter. */
  readonly part?: keyof typeof partsOfRun;
}

const partsOfRun = { third: 3, quarter: 4 } as const;

/** Compares the median of a run's last part with that of its second. Caches fill during the first. */
export function growthLine({ what, unit, samples, floor, growthMax, part = "quarter" }: Series): Line {
  const length = samples.length / partsOfRun[part];
  const early = median(samples.slice(Math.floor(length), Math.ceil(2 * length)));
  const late = median(samples.slice(Math.floor(samples.length - length)));
  return {
    what: `${what} in the last ${part}`,
    ours: { value: late, unit },
    against: { name: "in the second", value: early, unit },
    bar: { score: { value: late / Math.max(floor, early), unit: "x" }, better: "less", atLeast: growthMax },
  };
}
