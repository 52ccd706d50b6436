/** The tree nodes of appends are hashed by the WebAssembly core of the built executable. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { fetchClient } from "../support/fetch-client.ts";
import { answerOf } from "../support/interop-client.ts";
import { scrape } from "../support/scrape.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

async function appendBatch(
  { url }: ServerProcess,
  contextId: string,
  count: number,
  proof = false,
): Promise<void> {
  const entries = Array.from({ length: count }, () => ({ key: "k", payload: btoa("text") }));
  await answerOf(fetchClient(url), "converge.ledger.v1.LedgerService/AppendBatch", {
    contextId,
    entries,
    proof,
  });
}

async function nodes({ url }: ServerProcess, thread: "main" | "writer"): Promise<number> {
  return (await scrape(url)).value(`converge_ledger_merkle_core_nodes_total{thread="${thread}"}`);
}

test("appends complete subtrees, and are proven, in the Merkle core", async () => {
  // Neither the scrub nor the log of logs is to hash anything.
  await using server = await startServerProcess({
    flags: ["--scrub-rate", "0", "--log-interval-ms", "3600000"],
  });
  for (const contextId of ["a", "b", "c"]) await appendBatch(server, contextId, 512);
  await until(
    "the idle writer has merged the appends",
    async () => (await nodes(server, "writer")) >= 3 * 511,
  );
  expect([await nodes(server, "writer"), await nodes(server, "main")]).toEqual([3 * 511, 0]);

  // The first proof puts the frontier in memory.
  await appendBatch(server, "a", 1, true);
  const before = await nodes(server, "main");
  await appendBatch(server, "a", 1, true);
  // Entry 514 joins entry 513, and their parent joins the first 512.
  expect((await nodes(server, "main")) - before).toBe(2);
});
