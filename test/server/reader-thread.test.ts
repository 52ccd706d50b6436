import { Database } from "bun:sqlite";
import { afterAll, beforeAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { cpSync, existsSync } from "node:fs";
import { fillContexts } from "../../scripts/bench/run/fill-contexts.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { SqliteReader } from "../../src/store/sqlite-reader.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { filesWith } from "../support/file-contents.ts";
import { type InProcessServer, startInProcessServer } from "../support/in-process-server.ts";
import { scrape } from "../support/scrape.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
const filled = temporaryDirectory();
const [contexts, entriesEach] = [21, 200];

beforeAll(() => fillContexts({ directory: filled.path, contexts, entriesEach }));
afterAll(() => filled[Symbol.dispose]());

function copyOfLedger(): ReturnType<typeof temporaryDirectory> {
  const directory = temporaryDirectory();
  cpSync(filled.path, directory.path, { recursive: true });
  return directory;
}

function start(data: string, more: Record<string, string> = {}): Promise<InProcessServer> {
  return startInProcessServer(workerUrl, { data, scrubRate: "10000000", ...more });
}

async function reaches({ url }: InProcessServer, metric: string, least: number): Promise<void> {
  await until(metric, async () => (await scrape(url)).value(`converge_ledger_${metric}`) >= least);
}

test("the scrub and the index read on another thread, which outlasts no erasure and no stop, and may die", async () => {
  using directory = copyOfLedger();
  using reads = spyOn(SqliteReader.prototype, "read");
  using messages = spyOn(Worker.prototype, "postMessage");
  {
    await using server = await start(directory.path, { index: "chat*" });
    const client = createLedgerClient({ url: server.url });
    await reaches(server, "scrub_passes_total", 1);
    await client.append("chat", "said", "zanzibar");
    await reaches(server, "search_index_entries", 1);
    expect(reads.mock.calls.length).toBeLessThan(contexts / 2);
    expect(filesWith(directory.path, "zanzibar")).not.toEqual([]);

    await client.erase("chat", "all");
    const calls = messages.mock.calls.map(([message]) => message.callee);
    expect(calls).toEqual(
      expect.arrayContaining(["isOrderIntact", "isIntact", "intactPage", "batch", "release"]),
    );
    expect(filesWith(directory.path, "zanzibar")).toEqual([]);

    await client.append("chat-2", "said", "once");
    await until("the index has read again", async () => (await client.search("once")).hits.length > 0);
    (messages.mock.contexts[calls.indexOf("batch")] as Worker).terminate();
    await client.appendBatch(
      "chat-3",
      Array.from({ length: 5 }, () => ({ key: "said", payload: "again" })),
    );
    await reaches(server, "search_index_entries", 6);
  }
  expect(existsSync(`${directory.path}/ledger.db-wal`)).toBe(false);
});

test("damage that the thread meets is marked, also by a node of a cluster", async () => {
  using directory = copyOfLedger();
  {
    using db = new Database(`${directory.path}/ledger.db`);
    db.run("UPDATE heap SET hashes = zeroblob(length(hashes)) WHERE last = ?", [entriesEach]);
  }
  await using server = await start(directory.path, { index: "none", gossip: "127.0.0.1:0" });
  await reaches(server, "scrub_damaged", 1);
  expect(server.logged).toContain("damage in the storage");
});
