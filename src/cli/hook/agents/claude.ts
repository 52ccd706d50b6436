import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { CodingAgent } from "./agent.ts";

export const claude: CodingAgent = {
  shape: "claude",
  settingsFile: "~/.claude/settings.json",
  projectVariable: "CLAUDE_PROJECT_DIR",
  events: ["SessionStart", "Stop", "StopFailure", "SubagentStop", "SessionEnd"],
  // Without a timeout, the hooks of SessionEnd get 1.5 s.
  timeout: 30,
  subagentsOf(transcript) {
    const folder = join(transcript.replace(/\.jsonl$/, ""), "subagents");
    const names = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: "utf8" }) : [];
    return names.filter((name) => name.endsWith(".jsonl")).map((name) => join(folder, name));
  },
};
