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
}

/** Compares the median of a run's last quarter with that of its second. Caches fill during the first. */
export function growthLine({ what, unit, samples, floor, growthMax }: Series): Line {
  const quarter = samples.length / 4;
  const early = median(samples.slice(Math.floor(quarter), Math.ceil(2 * quarter)));
  const late = median(samples.slice(Math.floor(3 * quarter)));
  return {
    what: `${what} in the last quarter`,
    ours: { value: late, unit },
    against: { name: "in the second", value: early, unit },
    bar: { score: { value: late / Math.max(floor, early), unit: "x" }, better: "less", atLeast: growthMax },
  };
}
