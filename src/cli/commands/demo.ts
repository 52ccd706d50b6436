import { defineCommand, type Grammar } from "../command.ts";
import { wholeNumber } from "../options.ts";

const portMax = 65_535n;

const grammar = {
  description: "try the console on a temporary ledger with a month of made-up agents' work",
  options: {
    "--port <number>": {
      help: "the port of the console and of HTTP [default: any free port]",
      parse: wholeNumber(portMax),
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
export const demoCommand = defineCommand(grammar, async ({ io, tools }, { port = 0n, live = true }) => {
  if (io.stderr.isTerminal) await io.stderr.write("filling a temporary ledger; allow half a minute\n");
  await tools.demo({ port: Number(port), live, print: (text) => io.stdout.write(text) });
});
