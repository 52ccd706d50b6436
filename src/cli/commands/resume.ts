import { type Grammar, serverCommand } from "../command.ts";

const grammar = {
  description: "give a conversation back to Claude Code or Codex, and print the command that continues it",
  takesLong: true,
  arguments: [["<ID>", "the conversation, any context or CTX@SEQ of it, or the agent's id of the session"]],
  examples: `
Examples:
  converge-ledger memory resume claude/-shop/0b5c1c0e-7a52-4d0f-9c1b-3f6f2f1d8e44
  converge-ledger resume 0b5c1c0e-7a52-4d0f-9c1b-3f6f2f1d8e44 --url https://ledger.example

It writes the transcript, with subagents and long outputs, below ~/.claude or ~/.codex, or below CLAUDE_CONFIG_DIR or CODEX_HOME.
It replaces no file. Erased lines and redacted secrets stay out.`,
} as const satisfies Grammar;

/** `resume ID`: writes a coding agent's conversation where the agent finds it. */
export const resumeCommand = serverCommand(grammar, async (session, given) => {
  const { resume } = await import("../resume/resume.ts");
  await resume(session, given);
});
