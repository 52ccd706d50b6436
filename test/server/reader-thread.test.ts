import { Database } from "bun:sqlite";
import { afterAll, beforeAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { cpSync, existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { fillContexts, filledContextId, openStore } from "../../scripts/bench/run/fill-contexts.ts";
import { CatalogJob } from "../../src/indexes/catalog/catalog-job.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { createReaderThread } from "../../src/server/reader-thread.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { newManifest } from "../../src/indexes/derived/manifest.ts";
import { wordsDefinition } from "../../src/indexes/search/index/word-index.ts";
import { SqliteIndexes } from "../../src/record/store/indexes/sqlite-indexes.ts";
import type { SqliteStore } from "../../src/record/store/sqlite-store.ts";
import { createSystemClock, systemRandom } from "../../src/system/system-clock.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { filesWith } from "../support/file-contents.ts";
import { type InProcessServer, startInProcessServer } from "../support/in-process-server.ts";
import { scrape } from "../support/scrape.ts";
import { silentLog } from "../support/silent-log.ts";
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
  // The catalog reads on this thread, and its reads would count as those of the scrub and the index.
  const idleJob = { crashed: new Promise<Error>(() => {}), stop: () => Promise.resolve() };
  using _ = spyOn(CatalogJob.prototype, "start").mockReturnValue(idleJob);
  using reads = spyOn(SqliteReader.prototype, "read");
  using messages = spyOn(Worker.prototype, "postMessage");
  {
    // The scrub soon rests, with its call to the thread open.
    await using server = await start(directory.path, { index: "chat*", scrubRate: "1" });
    const client = createLedgerClient({ url: server.url });
    const calls = (): unknown[] => messages.mock.calls.map(([message]) => message.callee);
    await until(
      "the scrub has begun",
      () => calls().includes("intactPage") || calls().includes("isOrderIntact"),
    );
    await client.append("chat", "said", "zanzibar");
    await reaches(server, "search_index_entries", 1);
    expect(reads.mock.calls.length).toBeLessThan(contexts / 2);
    expect(filesWith(directory.path, "zanzibar")).not.toEqual([]);

    await client.erase("chat", "all");
    expect(calls()).toEqual(expect.arrayContaining(["builtBatch", "disconnect"]));
    expect(filesWith(directory.path, "zanzibar")).toEqual([]);

    const said = { key: "said", payload: "again" };
    await client.appendBatch("chat-2", [said, said]);
    await reaches(server, "search_index_entries", 2);
    (messages.mock.contexts[calls().indexOf("builtBatch")] as Worker).terminate();
    await client.append("chat-3", said);
    await reaches(server, "search_index_entries", 3);
  }
  expect(existsSync(`${directory.path}/ledger.db-wal`)).toBe(false);
});

test.each(["is refused", "ends at once"])("entries are indexed although the thread %s", async (failure) => {
  using directory = temporaryDirectory();
  const RealWorker = Worker;
  let starts = 0;
  using _ = { [Symbol.dispose]: () => void (globalThis.Worker = RealWorker) };
  globalThis.Worker = new Proxy(RealWorker, {
    construct(target, [url, options]: [URL, WorkerOptions]) {
      if (!String(url).includes("reader-thread-entry")) return new target(url, options);
      starts += 1;
      if (failure === "is refused") throw new Error("no more threads");
      return new target(new URL("missing.ts", import.meta.url));
    },
  });
  await using server = await start(directory.path);
  const client = createLedgerClient({ url: server.url });
  for (const entries of [1, 2]) {
    await client.append("chat", "said", "zanzibar");
    await reaches(server, "search_index_entries", entries);
  }
  expect(starts).toBeGreaterThan(0);
  expect(server.logged.join()).toContain("the thread of the background work");
});

test("the thread checks all that a pass of the scrub does, also across the release after an erasure", async () => {
  using directory = copyOfLedger();
  const store = await openStore(directory.path);
  const thread = createReaderThread(createSystemClock(), silentLog);
  await using _ = { [Symbol.asyncDispose]: () => thread.detach().then(() => store.close()) };
  thread.attach(store);
  let verified = 0;
  const pace = async (entries: number): Promise<boolean> => {
    if (verified === 0) await thread.forget();
    verified += entries;
    return true;
  };
  expect(await thread.reads.intactPage("", 256, pace)).toBe(filledContextId(contexts - 1));
  expect(await thread.reads.isIntact(filledContextId(0), pace)).toBe(true);
  expect(verified).toBe((contexts + 1) * entriesEach);
  expect(await thread.reads.isOrderIntact(pace)).toBe(true);
});

test("the thread reads the rows of a merge itself while it has the file open", async () => {
  using directory = copyOfLedger();
  const store = await openStore(directory.path);
  const thread = createReaderThread(createSystemClock(), silentLog);
  await using _ = { [Symbol.asyncDispose]: () => thread.detach().then(() => store.close()) };
  const indexes = new SqliteIndexes(store as SqliteStore);
  using read = spyOn(indexes, "read");
  const engine = thread.engineOn((index, rows) => indexes.read(index, rows)) ?? expect.unreachable();
  thread.attach(store);
  const manifest = newManifest(wordsDefinition(["*"]), "", systemRandom);
  const batch = await thread.reads.builtBatch(
    manifest,
    { entriesMax: 50, bytesMax: 2 ** 20, end: 50 },
    false,
  );
  const { rows, ...summary } = batch?.segment ?? expect.unreachable();
  await indexes.stage("search", 0, 1, rows);
  const set = { index: "search", seed: manifest.seed, segments: [{ id: 1, ...summary }] };
  expect([(await engine.merge(set, []))?.entries, read.mock.calls]).toEqual([50, []]);
  await thread.forget();
  expect((await engine.merge(set, []))?.entries).toBe(50);
  expect(read).toHaveBeenCalled();
});

test("the main thread reads no entry to bring index and catalog up to date with known chats", async () => {
  using directory = copyOfLedger();
  await using server = await start(directory.path, { index: "chat*", scrubRate: "0" });
  const client = createLedgerClient({ url: server.url });
  const ids = Array.from({ length: 64 }, (_, at) => `chat/${at}`);
  const say = (content: string): Promise<unknown> =>
    Promise.all(ids.map((id) => client.append(id, "said", JSON.stringify({ role: "user", content }))));
  await say("hello");
  await reaches(server, "catalog_rows_read_total", ids.length);
  await reaches(server, "search_index_entries", ids.length);

  using reads = spyOn(SqliteReader.prototype, "read");
  await say("again");
  await reaches(server, "catalog_rows_read_total", 2 * ids.length);
  await reaches(server, "search_index_entries", 2 * ids.length);
  // Each step checks the entry at its position in the commit order.
  expect(reads.mock.calls.length).toBeLessThan(ids.length / 2);
});

test("entry files of Workers are found when the launcher gives the sources a version", async () => {
  const module = fileURLToPath(new URL("../../src/indexes/search/index/engine-worker.ts", import.meta.url));
  const program = `console.log(require(${JSON.stringify(module)}).entryUrl("server/store-writer.ts").href)`;
  const printed = await Bun.$`${process.execPath} ${'--define=BUILD_VERSION:"1"'} --eval ${program}`.text();
  expect(printed.trim()).toBe(workerUrl.href);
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
