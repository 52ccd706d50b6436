import type { AgentName } from "../hook/agents.ts";
import { countText, escapeText, sizeText } from "../text.ts";
import { type Counts, noCounts } from "./history-sync.ts";

export interface AgentSummary extends Counts {
  readonly agent: AgentName;
  readonly folder: string;
}

export function totalOf(agents: readonly Counts[]): Counts {
  const total = noCounts();
  for (const name of Object.keys(total) as (keyof Counts)[])
    for (const counts of agents) total[name] += counts[name];
  return total;
}

/** Returns a line for each agent, and one for all. */
export function summaryText(agents: readonly AgentSummary[], isDryRun: boolean): string {
  const { added, read, bytes } = totalOf(agents);
  const last = isDryRun
    ? `dry run: nothing is stored; a sync would read ${transcriptsText(read)} with ${sizeText(bytes)}`
    : `${countText(added)} added`;
  return [...agents.map((agent) => agentLine(agent, isDryRun)), last, ""].join("\n");
}

function agentLine(summary: AgentSummary, isDryRun: boolean): string {
  const { agent, folder, transcripts } = summary;
  const outcomes = (["read", "unchanged", "excluded", "skipped", "failed"] as const)
    .filter((outcome) => summary[outcome] > 0)
    .map((outcome) => `${summary[outcome]} ${isDryRun && outcome === "read" ? "to read" : outcome}`);
  return [`${agent}: ${transcriptsText(transcripts)} in ${escapeText(folder)}`, ...outcomes].join(", ");
}

function transcriptsText(count: number): string {
  return countText(count, "transcript", "transcripts");
}
