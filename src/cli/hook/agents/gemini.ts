import { dirname } from "node:path";
import type { CodingAgent } from "./agent.ts";

export const gemini: CodingAgent = {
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
