import { homedir } from "node:os";
import { join, resolve } from "node:path";
import type { CliIo } from "../cli-io.ts";
import type { AgentName } from "./agents.ts";

/** Returns the folder in which each coding agent keeps its settings and its history. */
export function agentHomes(env: CliIo["env"]): Record<AgentName, string> {
  const home = env["HOME"] || homedir();
  return {
    claude: resolve(env["CLAUDE_CONFIG_DIR"] || join(home, ".claude")),
    codex: resolve(env["CODEX_HOME"] || join(home, ".codex")),
    gemini: resolve(env["GEMINI_CLI_HOME"] || home, ".gemini"),
  };
}
