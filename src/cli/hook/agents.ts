import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ShapeName } from "../../readers/formats/import-shape.ts";

/** The parts of the hook that differ between coding agents. */
export interface CodingAgent {
  /** Reads its transcripts, which are JSON Lines. The path and the first lines of a transcript must decide its context. */
  readonly shape: ShapeName;
  /** The file that its user puts the setting into. */
  readonly settingsFile: string;
  /** The variable with the project's folder, if the `cwd` of its events can move. */
  readonly projectVariable?: string;
  /** The events that run the hook, beside SessionEnd. */
  readonly events: readonly string[];
  /** The time after which it may kill the hook, in the unit of its settings. */
  readonly timeout: number;
  /** Of SessionEnd, if the agent warns of a longer one. */
  readonly endTimeout?: number;
  /** Returns the transcripts of a conversation's subagents, apart from those that events name. */
  readonly subagentsOf?: (transcript: string) => string[];
  /** True if the event at its start may name a file that is no transcript. */
  readonly hasDraftAtStart?: boolean;
}

const claude: CodingAgent = {
  shape: "claude",
  settingsFile: "~/.claude/settings.json",
  projectVariable: "CLAUDE_PROJECT_DIR",
  events: ["SessionStart", "Stop", "StopFailure", "SubagentStop"],
  // Without a timeout, the hooks of SessionEnd get 1.5 s.
  timeout: 30,
  subagentsOf(transcript) {
    const folder = join(transcript.replace(/\.jsonl$/, ""), "subagents");
    const names = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: "utf8" }) : [];
    return names.filter((name) => name.endsWith(".jsonl")).map((name) => join(folder, name));
  },
};

const codex: CodingAgent = {
  shape: "agent",
  settingsFile: "~/.codex/hooks.json",
  events: ["SessionStart", "Stop", "SubagentStop"],
  timeout: 30,
  endTimeout: 3,
};

const gemini: CodingAgent = {
  shape: "agent",
  settingsFile: "~/.gemini/settings.json",
  events: ["SessionStart", "AfterAgent"],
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

export const agentNames = Object.keys(agents) as AgentName[];
