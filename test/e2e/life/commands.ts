/**
 * What the operator of any deployment does.
 *
 * @module
 */

import { expect } from "bun:test";
import { runExecutable, type ServerProcess } from "../../support/server-process.ts";
import { patienceMs, within } from "../../support/until.ts";

/** A backup, a restore or a copy goes through all that a story has stored. */
const commandMsMax = 6 * patienceMs;

/** Returns what the command prints. Throws if it fails. */
export async function runCommand(executable: string, args: readonly string[], cwd: string): Promise<string> {
  const { code, stdout, stderr } = await runExecutable(args, { executable, cwd }, commandMsMax);
  if (code !== 0) throw new Error(`converge-ledger ${args.join(" ")} has ended with ${code}:\n${stderr}`);
  return stdout;
}

export async function stopCleanly(server: ServerProcess | undefined): Promise<void> {
  if (server === undefined) throw new Error("No server has started");
  server.signal("SIGTERM");
  expect(await within("the server stops", server.exited), "the exit code of the server").toBe(0);
}

export function lastLogLines(servers: readonly ServerProcess[]): string {
  return servers
    .flatMap((server) => server.stderr().trimEnd().split("\n"))
    .slice(-15)
    .join("\n");
}
