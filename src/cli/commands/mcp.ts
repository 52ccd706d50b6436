import { resolve } from "node:path";
import { buildInfo } from "../build-info.ts";
import { defineCommand, type Grammar } from "../command.ts";
import { agents } from "../hook/agents.ts";
import { loadSettings, scopeOptions } from "../options.ts";
import { loadTarget } from "../session.ts";

const grammar = {
  description: "give an MCP host a memory, over standard input and output",
  options: {
    "--print-config": "print the setting that lets an MCP host start this command, and exit",
    ...scopeOptions("client"),
  },
  examples: `
Examples:
  converge-ledger mcp --print-config
  converge-ledger mcp
  converge-ledger mcp --url https://ledger.example:8080 --token-file agent.token

An MCP host starts this command. The default of --url does not apply here: without an address it uses the local memory in
~/.converge-ledger, which all hosts of this user share. "converge-ledger memory" shows what is stored there.
Its settings, such as those for search by meaning, are in ~/.converge-ledger/memory.toml.`,
} as const satisfies Grammar;

/** `mcp`: serves the Model Context Protocol on standard input and output. */
export const mcpCommand = defineCommand(grammar, async ({ io, tools }, flags) => {
  const { settings } = await loadSettings(io, "client", flags);
  const isLocal = settings.some(({ field, from }) => field.name === "url" && from === "default");
  if (flags.printConfig === true) {
    const { printHostConfig } = await import("../mcp-host-config.ts");
    return await printHostConfig(io, flags, isLocal);
  }
  await using memory = isLocal ? await tools.localMemory() : undefined;
  const [{ url, timeoutMs, credentials }, { uncheckedClient }, { serveLines }] = await Promise.all([
    loadTarget({ ...io, ...(memory && { memory }) }, flags),
    import("../../client/ledger-client.ts"),
    import("../../api/mcp/stdio.ts"),
  ]);
  const { token, fetch } = credentials;
  const client = uncheckedClient({ url, token, fetch, timeoutMs, retryMs: 10_000, onRetry() {} });
  if (io.stdin.isTerminal) await io.stderr.write("waiting for an MCP host on standard input; Ctrl-C ends\n");
  const { localProject, pathsInWorktrees } = await import("../local-project.ts");
  const { projectPrefix } = await import("../../readers/files/project.ts");
  const disk = { projectOf: localProject, pathsInWorktrees };
  const projectPrefixes = Object.keys(agents).map((agent) => projectPrefix(agent, resolve()));
  await serveLines({ client, version: buildInfo.version, disk, projectPrefixes }, io.stdin.bytes(), (line) =>
    io.stdout.write(line),
  );
});
