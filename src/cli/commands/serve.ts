import { defineCommand, type Grammar } from "../command.ts";
import { Ended } from "../errors.ts";
import { loadSettings, scopeOptions } from "../options.ts";

const grammar = {
  description: "run a server",
  options: scopeOptions("server"),
  examples: `
Examples:
  converge-ledger serve
  converge-ledger serve --port 8081 --data second-ledger
  converge-ledger serve --data /var/lib/ledger --http 127.0.0.1:8081 --grpc 127.0.0.1:0

Every option but --port can also be set in the environment and in a settings file; "converge-ledger config" shows
the values in use. SIGTERM and SIGINT end open calls and stop the server. SIGHUP makes it read its certificate again,
or stops it if it was started in a terminal.`,
} as const satisfies Grammar;

/** `serve`: runs a server. */
export const serveCommand = defineCommand(grammar, async ({ io, tools }, flags) => {
  const exitCode = await tools.serve(await loadSettings(io, "server", flags));
  if (exitCode !== 0) throw new Ended(exitCode);
});
