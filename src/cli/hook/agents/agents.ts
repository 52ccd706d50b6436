import { dirname } from "node:path";
import type { CodingAgent } from "./agent.ts";
import { claude } from "./claude.ts";

const codex: CodingAgent = {
  shape: "agent",
  settingsFile: "~/.codex/hooks.json",
  events: ["SessionStart", "Stop", "SubagentStop", "SessionEnd"],
  timeout: 30,
  endTimeout: 3,
};

const gemini: CodingAgent = {
  shape: "agent",
  settingsFile: "~/.gemini/settings.json",
  events: ["SessionStart", "AfterAgent", "SessionEnd"],
  timeout: 30_000,
  hasDraftAtStart: true,
  subagentsOf(transcript) {
    // The name of a transcript ends with the first characters of its session's id, which names the folder.
    const start = /-(\w{8})\.jsonl$/.exec(transcript)?.[1] ?? "-";
    return [...new Bun.Glob(`${start}*/*.jsonl`).scanSync({ cwd: dirname(transcript), absolute: true })];
  },
};

/** By the name that begins the contexts of each: `NAME/PROJECT/SESSION`. */
export const agents = { claude, codex, gemini } satisfies Record<string, CodingAgent>;

export type AgentName = keyof typeof agents;

/** Claude Code cuts a longer name of a project, and adds a hash. */
const projectLengthMax = 200;

/** Returns the beginning of the contexts that have an agent's conversations in a folder. */
export function projectPrefix(agent: string, folder: string): string {
  const project = folder.replaceAll(/[^a-zA-Z\d]/g, "-");
  return `${agent}/${project.length > projectLengthMax ? project.slice(0, projectLengthMax) : `${project}/`}`;
}
