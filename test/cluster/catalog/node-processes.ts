/**
 * Executables as nodes, and what tests of their catalogs ask them.
 *
 * @module
 */

import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { scrape } from "../../support/scrape.ts";
import {
  type ServerProcess,
  type ServerProcessOptions,
  startServerProcess,
} from "../../support/server-process.ts";
import { patienceMs, until } from "../../support/until.ts";

export interface NodeProcess extends ServerProcess {
  readonly client: LedgerClient;
}

export async function startAlone(options: ServerProcessOptions): Promise<NodeProcess> {
  const server = await startServerProcess(options);
  return { ...server, client: createLedgerClient({ url: server.url }) };
}

export function startNode(
  name: string,
  seed: NodeProcess | undefined,
  options: ServerProcessOptions,
): Promise<NodeProcess> {
  const join = seed === undefined ? [] : ["--join", /gossip +(\S+) /.exec(seed.stdout())?.[1] ?? ""];
  const gossip = ["--node-name", name, "--gossip", "127.0.0.1:0", "--gossip-timing", "local", ...join];
  return startAlone({ ...options, flags: [...gossip, ...(options.flags ?? [])] });
}

/** A round of moves that fails is repeated only after 15 s. */
const balancedMsMax = 4 * patienceMs;

export async function untilBalanced(nodes: readonly ServerProcess[]): Promise<void> {
  for (const { url } of nodes)
    await until(
      "all contexts are on their nodes",
      async () => (await scrape(url)).value("converge_ledger_members_placed") === nodes.length,
      balancedMsMax,
    );
}

/** The user is in the text too. */
export async function say({ client }: NodeProcess, contextId: string, user: string): Promise<void> {
  const payload = JSON.stringify({ role: "user", content: `I am ${user}`, user });
  await client.appendBatch(contextId, [{ key: "message", payload }]);
}

/** Returns the ids of all conversations, followed by the gaps of the answer. */
export async function listed({ client }: NodeProcess): Promise<string[]> {
  const { conversations, gaps } = await client.conversations({ limit: Infinity });
  return [...conversations.map(({ id }) => id).toSorted(), ...gaps];
}
