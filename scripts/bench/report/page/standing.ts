import { type Metric, type Report, type System, systemNames } from "../data.ts";
import { list, standingAgainst } from "./ranking.ts";
import { graphTotals, liveBesidePhoenix, questionsBesidePhoenix } from "./workloads.ts";

/** A call's name in a sentence, and its figure. */
type Call = readonly [string, Metric];

const callsByCpu: readonly Call[] = [
  ...liveBesidePhoenix,
  ...graphTotals,
  ...questionsBesidePhoenix,
  ["a sum over a month", "monthSum"],
];

const callsByClock: readonly Call[] = [
  ["the rate of spans", "spanRate"],
  ["reads of active contexts", "readRate"],
  ["reads by key", "keyReadRate"],
  ["reads that miss the cache", "missRate"],
  ["bursts of concurrent appends", "manyWritersRate"],
  ["the p50 of one writer", "oneWriterP50"],
  ["the p99 of appends", "steadyP99"],
  ["live delivery", "deliveryP50"],
];

/** Returns the sentences that say in which everyday calls the ledger is ahead of a peer, and in which it is behind. */
export function standing(report: Report, peer: System): string {
  const peerName = systemNames[peer];
  const sentences = [
    ["ledger", callsByCpu, `The ledger uses less CPU than ${peerName} in`],
    ["ledger", callsByClock, `The ledger is faster than ${peerName} in`],
    ["peer", callsByCpu, `${peerName} uses less CPU in`],
    ["peer", callsByClock, `${peerName} is faster in`],
    ["neither", [...callsByCpu, ...callsByClock], `The ledger and ${peerName} are level in`],
  ] as const;
  return sentences
    .flatMap(([side, calls, opening]) => {
      const names = calls.flatMap(([name, metric]) => {
        const result = standingAgainst(report, metric, peer);
        if (result?.ahead !== side) return [];
        return side === "neither" ? name : `${name} (${result.factor})`;
      });
      return names.length === 0 ? [] : [`${opening} ${list.format(names)}.`];
    })
    .join(" ");
}
