import { Command, InvalidArgumentError } from "commander";
import type { CliIo } from "../cli-io.ts";
import type { Tools } from "../tools.ts";

const examples = `
Examples:
  converge-ledger demo
  converge-ledger demo --port 8090 --no-live

The ledger is in a new temporary directory, which is removed when the demo stops. The demo listens on 127.0.0.1,
and ignores the settings in the environment and in files.`;

const portMax = 65_535;

/** `demo`: serves a temporary ledger with made-up data. */
export function demoCommand(io: CliIo, tools: Tools): Command {
  return new Command("demo")
    .description("try the console on a temporary ledger with a month of made-up agents' work")
    .option("--port <number>", "the port of the console and of HTTP [default: any free port]", parsePort)
    .option("--no-live", "add no new work while the demo runs")
    .addHelpText("after", examples)
    .action(async ({ port = 0, live }: { readonly port?: number; readonly live: boolean }) => {
      if (io.stderr.isTerminal)
        await io.stderr.write("filling a temporary ledger; this takes a few seconds\n");
      await tools.demo({ port, live, print: (text) => io.stdout.write(text) });
    });
}

function parsePort(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) > portMax)
    throw new InvalidArgumentError(`Give a whole number from 0 to ${portMax}.`);
  return Number(text);
}
