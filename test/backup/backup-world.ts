import { readdirSync, readFileSync } from "node:fs";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { runExecutable } from "../support/server-process.ts";

/** Runs a command that must succeed, and returns its answer. */
export async function succeeds(
  args: readonly string[],
  env: Record<string, string> = {},
): Promise<Record<string, unknown>> {
  const { code, stdout, stderr } = await runExecutable([...args, "--json"], { env });
  if (code !== 0) throw new Error(`${args.join(" ")} ended with ${code}: ${stderr}`);
  return JSON.parse(stdout) as Record<string, unknown>;
}

/** Runs a command that must fail, and returns what it says. */
export async function fails(args: readonly string[], env: Record<string, string> = {}): Promise<string> {
  const { code, stderr } = await runExecutable(args, { env });
  if (code === 0) throw new Error(`${args.join(" ")} succeeded`);
  return stderr;
}

/** Returns all files of a backup as one text, unpacked. */
export function unpacked(directory: string): string {
  return readdirSync(directory)
    .map((name) => {
      const bytes = readFileSync(`${directory}/${name}`);
      return (/\.(?:piece|index)$/.test(name) ? Bun.zstdDecompressSync(bytes) : bytes).toString("latin1");
    })
    .join("");
}

/** Returns the entries of all contexts that users have made. */
export async function contentsOf(url: string): Promise<Record<string, string[]>> {
  const client = createLedgerClient({ url });
  const contents: Record<string, string[]> = {};
  for await (const { contextId } of client.list()) {
    if (contextId.startsWith("converge-ledger/")) continue;
    contents[contextId] = await Array.fromAsync(
      client.get(contextId),
      ({ contentHash, payload }) => `${contentHash.toHex()} ${Bun.hash(payload)}`,
    );
  }
  return contents;
}

export async function backupLine(url: string): Promise<string> {
  return /^\[\+\]backup .*/m.exec(await (await fetch(`${url}/readyz`)).text())?.[0] ?? "";
}
