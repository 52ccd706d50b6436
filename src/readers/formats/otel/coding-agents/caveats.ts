/**
 * The settings that supply what a coding agent's telemetry lacks.
 *
 * @module
 */

import type { TelemetryProgram } from "../../../../core/telemetry-program.ts";
import type { Caveat } from "../../../caveat.ts";

export type LackingText = "prompts" | "answers" | "arguments" | "results";

const codexLogs = "Codex's spans have no texts of tools: set exporter under [otel] in its config.toml";

const texts: Record<TelemetryProgram, Record<LackingText, string>> = {
  claude: {
    prompts: "Claude Code does not send the prompts: set OTEL_LOG_USER_PROMPTS=1",
    answers:
      "Claude Code does not send the answers: set OTEL_LOG_ASSISTANT_RESPONSES=1 and OTEL_LOGS_EXPORTER=otlp, in a current version",
    arguments: "Claude Code does not send the arguments of tools: set OTEL_LOG_TOOL_DETAILS=1",
    results:
      "Claude Code does not send the results of tools: set OTEL_LOG_TOOL_CONTENT=1, OTEL_TRACES_EXPORTER=otlp and CLAUDE_CODE_ENHANCED_TELEMETRY_BETA=1",
  },
  codex: {
    prompts:
      "Codex does not send the prompts: set exporter and log_user_prompt = true under [otel] in its config.toml",
    answers:
      "Codex does not send the answers: set exporter and log_agent_responses = true under [otel] in its config.toml",
    arguments: codexLogs,
    results: codexLogs,
  },
};

/** A stored transcript has all that these name. */
export const lackingTextNotices: readonly string[] = Object.values(texts).flatMap((own) =>
  Object.values(own),
);

export function lackOf(program: TelemetryProgram, lacking: LackingText): Caveat {
  return { kind: "missing", text: texts[program][lacking], affectsSums: false, lack: { fact: "text" } };
}

export const separateSubagents: Caveat = {
  kind: "missing",
  text: "Codex logs each subagent as a conversation of its own: show and erase it by the agent_id in the result of spawn_agent",
  affectsSums: false,
};

export const unloggedCalls: Caveat = {
  kind: "missing",
  text: "an answer is logged without the tokens of its model call: check that the agent's log records all arrive, at servers newer than 0.5.0",
  affectsSums: true,
};

export const doubtfulCopies: Caveat = {
  kind: "missing",
  text: "a coding agent has logged calls during a span of the same model with other tokens, and only the span is counted: give the agent a service.name of its own to see its calls",
  affectsSums: true,
};
