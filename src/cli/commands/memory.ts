import type { LocalMemory } from "../../api/mcp/local-memory.ts";
import type { CliIo, Sink } from "../cli-io.ts";
import { defineCommand, type Grammar } from "../command.ts";
import { Ended, interruptedExitCode } from "../errors.ts";

const grammar = {
  description: "run a command on the local memory of hook and mcp, or open its console",
  arguments: [["[COMMAND...]", "a command that talks to a server, with its arguments"]],
  options: { "--until-input-ends": "without a command: keep the memory open only until standard input ends" },
  examples: `
Examples:
  converge-ledger memory
  converge-ledger memory ls
  converge-ledger memory tail memory -f

Without a command it prints the address of the console, and keeps the memory open until Ctrl-C.`,
} as const satisfies Grammar;

/** `memory [COMMAND]`: runs another command on the ledger that `mcp` uses by default. */
export const memoryCommand = defineCommand(grammar, async ({ io, tools, runCli }, args, flags) => {
  await using memory = await tools.localMemory();
  const env = { ...io.env, CONVERGE_LEDGER_DATA: memory.directory };
  // A command that a hint names would call a server, unless it follows `memory` too.
  const hint = /(?<=["` ]converge-ledger )(?=[a-z])(?!memory|serve|help|keygen|removals)/g;
  const write: Sink["write"] = (data) =>
    io.stderr.write(typeof data === "string" ? data.replaceAll(hint, "memory ") : data);
  const exitCode = await (args.length === 0
    ? keepOpen(io, memory, flags.untilInputEnds ?? false)
    : runCli(args, { ...io, env, memory, stderr: { ...io.stderr, write } }, tools));
  if (exitCode !== 0) throw new Ended(exitCode);
});

/** The address changes when another process takes the memory over. */
async function keepOpen(io: CliIo, memory: LocalMemory, untilInputEnds: boolean): Promise<number> {
  let exitCode: number | undefined;
  io.onInterrupt(() => (exitCode ??= interruptedExitCode));
  if (untilInputEnds) {
    io.onInterrupt(() => (exitCode ??= 0), "SIGTERM");
    endOfInput(io)
      .then(() => (exitCode ??= 0))
      .catch(reportError);
  }
  await io.stderr.write(`sign in with the token in ${memory.tokenFile}; Ctrl-C ends\n`);
  for (let shown = ""; exitCode === undefined; await Bun.sleep(250)) {
    const url = await memory.address();
    if (url !== shown) await io.stdout.write(`${url}/console/\n`);
    shown = url;
  }
  io.stdin.close();
  return exitCode;
}

async function endOfInput({ stdin }: CliIo): Promise<void> {
  try {
    for await (const _ of stdin.bytes());
  } catch {
    // Input that cannot be read has ended too.
  }
}
