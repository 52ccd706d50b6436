import { InvalidArgumentError } from "commander";
import { defineCommand, type Grammar } from "../command.ts";

const portMax = 65_535;

const grammar = {
  description: "try the console on a temporary ledger with a month of made-up agents' work",
  options: {
    "--port <number>": {
      help: "the port of the console and of HTTP [default: any free port]",
      parse: parsePort,
    },
    "--no-live": "add no new work while the demo runs",
  },
  examples: `
Examples:
  converge-ledger demo
  converge-ledger demo --port 8090 --no-live

The ledger is in a new temporary directory, which is removed when the demo stops. The demo listens on 127.0.0.1,
and ignores the settings in the environment and in files.`,
} as const satisfies Grammar;

/** `demo`: serves a temporary ledger with made-up data. */
export const demoCommand = defineCommand(grammar, async ({ io, tools }, { port = 0, live = true }) => {
  if (io.stderr.isTerminal) await io.stderr.write("filling a temporary ledger; allow half a minute\n");
  await tools.demo({ port, live, print: (text) => io.stdout.write(text) });
});

function parsePort(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) > portMax)
    throw new InvalidArgumentError(`Give a whole number from 0 to ${portMax}.`);
  return Number(text);
}
