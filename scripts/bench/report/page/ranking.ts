import { median } from "../../measure/statistics.ts";
import { isMoreBetter, type Metric, type Report, type Samples, type System } from "../data.ts";
import { samplesOf } from "./figures.ts";

/** A smaller difference than this factor is a tie, even if the ranges of the rounds do not overlap. */
const tieFactor = 1.05;
/** From this factor on, medians are ranked even if the ranges overlap: one outlying round must not hide a clear lead. */
const clearFactor = 2;

export interface Standing {
  readonly ahead: "ledger" | "peer" | "neither";
  /** Between the medians, as `1.4×`. */
  readonly factor: string;
}

/** Returns undefined unless the ledger and the peer have the figure. */
export function standingAgainst(report: Report, metric: Metric, peer: System): Standing | undefined {
  const [ours, theirs] = [samplesOf(report, metric, "ledger"), samplesOf(report, metric, peer)];
  return ours && theirs && standingOf(metric, ours, theirs);
}

export function standingOf(metric: Metric, ours: Samples, theirs: Samples): Standing {
  const ratio = median(theirs) / median(ours);
  const factor = Math.max(ratio, 1 / ratio);
  const isPeerBetter = isMoreBetter(metric) ? ratio > 1 : ratio < 1;
  const isTie = factor < tieFactor || (factor < clearFactor && overlap(ours, theirs));
  const leader = isPeerBetter ? "peer" : "ledger";
  return { ahead: isTie ? "neither" : leader, factor: `${factor.toFixed(factor < 10 ? 1 : 0)}×` };
}

function overlap(a: Samples, b: Samples): boolean {
  return Math.min(...a) <= Math.max(...b) && Math.min(...b) <= Math.max(...a);
}
