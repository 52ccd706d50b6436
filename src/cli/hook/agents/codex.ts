import type { CodingAgent } from "./agent.ts";

export const codex: CodingAgent = {
  shape: "agent",
  settingsFile: "~/.codex/hooks.json",
  events: ["SessionStart", "Stop", "SubagentStop", "SessionEnd"],
  timeout: 30,
};
