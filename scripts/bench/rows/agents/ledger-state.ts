import { createLedgerClient } from "../../../../src/client/ledger-client.ts";
import type { Ledger } from "../../peers/ledger.ts";
import type { Bench } from "../../run/bench.ts";
import { agentLoad } from "./load.ts";
import { fillTemplates, contextPrefix } from "./templates.ts";

/** Creates the contexts of the load with small entries; the contexts take the `lengths` in turn. Returns the number of entries. */
export async function fillLedger(
  bench: Bench,
  ledger: Ledger,
  contexts: number,
  lengths: readonly number[] = [1],
): Promise<number> {
  const templates = await fillTemplates(bench, lengths);
  const port = ledger.ports.grpc;
  const { entries, seconds } = await agentLoad(bench, { port, templates, contexts, seconds: "each-context" });
  bench.log(`filled ${contexts} contexts with ${entries} entries in ${seconds.toFixed(1)} s`);
  await updateLogOfLogs(ledger);
  return entries;
}

/** Returns when the log of logs has the heads of all contexts. */
export async function updateLogOfLogs({ url }: Ledger): Promise<void> {
  const answer = await fetch(`${url}/tlog/node/checkpoint`, { keepalive: false });
  const text = await answer.text();
  if (!answer.ok) throw new Error(`Cannot update the log of logs: ${answer.status} ${text}`);
}

/** Returns the number of entries in the contexts of the load. */
export async function storedEntries(url: string): Promise<number> {
  let stored = 0;
  for await (const { latestSequence } of createLedgerClient({ url }).list({ prefix: contextPrefix }))
    stored += Number(latestSequence);
  return stored;
}

/** Throws unless the contexts of the load have exactly the acknowledged entries. A repeated idempotency key would leave one out. */
export async function checkStoredEntries({ url }: Ledger, acknowledged: number): Promise<void> {
  const stored = await storedEntries(url);
  if (stored !== acknowledged)
    throw new Error(`${acknowledged} entries were acknowledged, ${stored} are stored`);
}
