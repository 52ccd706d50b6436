import { defineCommand, type Grammar, type OptionsOf } from "../command.ts";
import { agentNames } from "../hook/agents.ts";
import { collect, countUpTo, loadSettings, scopeOptions } from "../options.ts";

const grammar = {
  description: "keep the conversations of a coding agent, which runs this command as its hook",
  arguments: [["[AGENT]", "the agent", { choices: agentNames, default: "claude" }]],
  options: {
    "--print-config": "print the setting that lets the agent run this command, and exit",
    "--exclude <DIR>": { help: "keep nothing of this folder and those below it; repeatable", parse: collect },
    "--keep-secrets": "also store passwords, keys and tokens",
    "--recent <N>": {
      help: "at its start, tell the agent of the project's last N conversations",
      parse: countUpTo("--recent", 20),
    },
    "--catch-up": "read no event: store all that earlier runs have missed, and exit with 1 if that fails",
    ...scopeOptions("client"),
  },
  examples: `
Examples:
  converge-ledger hook --print-config
  converge-ledger hook --print-config --recent 5 --exclude ~/clients
  converge-ledger hook --catch-up

The hook reads the agent's event on standard input, and appends the new lines of the transcript. Without an address it uses
the local memory, like mcp. It reports failures on standard error and exits with 0, so that the agent goes on.`,
} as const satisfies Grammar;

export type HookOptions = OptionsOf<typeof grammar>;

/** `hook [AGENT]`: appends the new lines of a coding agent's transcripts. */
export const hookCommand = defineCommand(grammar, async ({ io, tools }, agent, options) => {
  const { settings, config } = await loadSettings(io, "client", options);
  const isLocal = settings.some(({ field, from }) => field.name === "url" && from === "default");
  const hook = { io, tools, agent, options, url: isLocal ? undefined : config.url };
  if (options.printConfig) await (await import("../hook/print-config.ts")).printHookConfig(hook);
  else await (await import("../hook/run-hook.ts")).runHook(hook);
});
