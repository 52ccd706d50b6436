import { median } from "../../measure/statistics.ts";
import { type Metric, metricUnits, type Report, type Samples, systemNames } from "../data.ts";
import { samplesOf, systemsWith } from "./figures.ts";

/** A smaller difference than this factor is a tie, even if the ranges of the rounds do not overlap. */
const tieFactor = 1.05;
/** From this factor on, medians are ranked even if the ranges overlap: one outlying round must not hide a clear lead. */
const clearFactor = 2;
const list = new Intl.ListFormat("en-GB");

/**
 * Returns the sentences that say which peers beat the ledger, which ones it beats, and by what factor, as an item of a list.
 * Returns undefined unless the ledger and a peer have the figure.
 */
export function ranking(report: Report, label: string, metric: Metric): string | undefined {
  const ours = samplesOf(report, metric, "ledger");
  const peers = systemsWith(report, [metric]).filter((system) => system !== "ledger");
  if (ours === undefined || peers.length === 0) return undefined;
  const unit = metricUnits[metric];
  const [winners, losers, ties]: [string[], string[], string[]] = [[], [], []];
  for (const peer of peers) {
    const theirs = samplesOf(report, metric, peer) ?? [];
    const ratio = median(theirs) / median(ours);
    const factor = Math.max(ratio, 1 / ratio);
    const isPeerBetter = unit === "/s" ? ratio > 1 : ratio < 1;
    if (factor < tieFactor || (factor < clearFactor && overlap(ours, theirs))) ties.push(systemNames[peer]);
    else
      (isPeerBetter ? winners : losers).push(
        `${systemNames[peer]} (${factor.toFixed(factor < 10 ? 1 : 0)}×)`,
      );
  }
  const better = unit === "B" || unit === "MB" ? "smaller" : "faster";
  const subject = (names: readonly string[]): string =>
    `${list.format(names)} ${names.length === 1 ? "is" : "are"}`;
  const sentences = [
    ...(winners.length > 0 ? [`${subject(winners)} ${better} than the ledger.`] : []),
    ...(losers.length > 0 ? [`The ledger is ${better} than ${list.format(losers)}.`] : []),
    ...(ties.length > 0 ? [`${subject(ties)} too close to rank.`] : []),
  ];
  return `- **${label}:** ${sentences.join(" ")}`;
}

function overlap(a: Samples, b: Samples): boolean {
  return Math.min(...a) <= Math.max(...b) && Math.min(...b) <= Math.max(...a);
}
