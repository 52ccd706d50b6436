/**
 * This version beside the earlier release of the same run.
 *
 * @module
 */

import { median } from "../../measure/statistics.ts";
import { formatQuantity } from "../../table.ts";
import {
  isMoreBetter,
  type Metric,
  metricUnits,
  olderSystems,
  type Report,
  type Samples,
  systemNames,
} from "../data.ts";
import { type Blocks, markdownTable, samplesOf } from "./figures.ts";
import { lossExplanations } from "./loss-explanations.ts";
import { metricLabels } from "./metric-labels.ts";
import { standingOf } from "./ranking.ts";

interface Change {
  readonly what: string;
  readonly metric: Metric;
  /** The medians, with their unit. */
  readonly ours: string;
  readonly theirs: string;
  readonly ratio: string;
  readonly verdict: "better" | "level" | "worse" | "loss";
  /** The medians differ by more than a tenth. Rounds that overlap may still make the verdict "level". */
  readonly hasWorseMedian: boolean;
  readonly hasBetterMedian: boolean;
}

const lossShareMin = 0.1;
const list = new Intl.ListFormat("en-GB");
/** The other systems are peers. */
const ownSystems = ["ledger", "words", "meaning", "embedded", "onPostgres", "cluster"] as const;

/** A report without figures of an earlier release has no such section. */
export function againstOlder(report: Report, explanations = lossExplanations): Blocks {
  const changes = compareVersions(report);
  if (changes.length === 0) return [];
  const older = olderName(report);
  const worse = changes.filter(({ hasWorseMedian }) => hasWorseMedian);
  const gains = changes.filter(({ hasBetterMedian, verdict }) => hasBetterMedian && verdict === "better");
  return [
    `## Against ${older}`,
    `The server of ${older} took turns with this version, with today's clients. Ratios divide this version's figure by the earlier one. Figures compared: ${changes.length}.`,
    gains.length === 0
      ? undefined
      : `Better by more than a tenth: ${gains.map(({ what, ratio }) => `${what} (${ratio})`).join("; ")}.`,
    worse.length === 0
      ? "No median is worse by more than a tenth."
      : markdownTable(
          ["worse by more than a tenth", "now", older, "verdict"],
          worse.map((change) => [
            change.what,
            change.ours,
            change.theirs,
            isLoss(change) ? "**loss**" : "rounds overlap",
          ]),
        ),
    [...Map.groupBy(worse, ({ metric }) => metric)]
      .filter(([metric]) => metric in explanations)
      .map(([metric, each]) => `- **${list.format(each.map(({ what }) => what))}:** ${explanations[metric]}`)
      .join("\n"),
  ];
}

/** Returns the losses above a tenth as text for the end of a run, unless the report has no earlier release. */
export function lossList(report: Report): string | undefined {
  const changes = compareVersions(report);
  if (changes.length === 0) return undefined;
  const lines = changes
    .filter(isLoss)
    .map(
      ({ what, metric, ours, theirs, ratio }) =>
        `- ${what} (${metric}): ${ours} against ${theirs}, ratio ${ratio}`,
    );
  return [`Losses above a tenth against ${olderName(report)}: ${lines.length}`, ...lines].join("\n");
}

function olderName({ versions }: Report): string {
  return versions.older ?? "the earlier release";
}

function isLoss({ verdict }: Change): boolean {
  return verdict === "loss";
}

/** Leaves out the figures that only one version has. */
function compareVersions(report: Report): Change[] {
  const changes: Change[] = [];
  for (const [label, metric] of metricLabels)
    for (const system of ownSystems) {
      const ours = samplesOf(report, metric, system);
      if (ours === undefined) continue;
      const what = system === "ledger" ? label : `${label}, ${systemNames[system]}`;
      const theirs = system === "meaning" ? undefined : samplesOf(report, metric, olderSystems[system]);
      if (theirs !== undefined) changes.push({ what, metric, ...changeOf(metric, ours, theirs) });
    }
  return changes;
}

function changeOf(metric: Metric, ours: Samples, theirs: Samples): Omit<Change, "what" | "metric"> {
  const ratio = median(ours) / median(theirs);
  const [isLower, isHigher] = [ratio < 1 - lossShareMin, ratio > 1 + lossShareMin];
  const [hasWorseMedian, hasBetterMedian] = isMoreBetter(metric) ? [isLower, isHigher] : [isHigher, isLower];
  const verdicts = { ledger: "better", neither: "level", peer: hasWorseMedian ? "loss" : "worse" } as const;
  const text = (samples: Samples): string =>
    formatQuantity({ value: median(samples), unit: metricUnits[metric] });
  return {
    ours: text(ours),
    theirs: text(theirs),
    ratio: ratio < 0.1 ? ratio.toPrecision(2) : ratio.toFixed(2),
    verdict: verdicts[standingOf(metric, ours, theirs).ahead],
    hasWorseMedian,
    hasBetterMedian,
  };
}
