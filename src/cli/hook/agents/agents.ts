import type { CodingAgent } from "./agent.ts";
import { claude } from "./claude.ts";
import { codex } from "./codex.ts";
import { gemini } from "./gemini.ts";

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
