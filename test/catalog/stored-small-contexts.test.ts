/** The job's reader of small contexts gives what the ledger would, and no question waits for it. */

import { afterAll, expect, spyOn, test } from "bun:test";
import { fetchSmall, joinSmall } from "../../src/indexes/catalog/small-rows.ts";
import { readSmallContexts, smallContextMax } from "../../src/indexes/catalog/stored-small-contexts.ts";
import { feedbackContextOf, feedbackKey } from "../../src/readers/feedback/contexts.ts";
import { createReadingThreads } from "../../src/server/conversation-threads.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { catalogWorld } from "./catalog-world.ts";
import { eraseAll, say } from "./chats.ts";
import { freshRows, rowsIn, viewOf } from "./fresh-reading.ts";

const threads = createReadingThreads(1, console);
afterAll(() => threads?.stop());

test("the store gives the small contexts and entries that the ledger gives", async () => {
  const { ledger, store, call } = catalogWorld();
  for (const id of ["plain", "rated", "erased"]) await say(ledger, id, `hello from ${id}`);
  await append(ledger, feedbackContextOf("rated"), { key: feedbackKey, payload: "{}" });
  await eraseAll(ledger, "erased");
  await say(ledger, "large", "x".repeat(smallContextMax.bytes));
  for (let at = 0; at <= smallContextMax.entries; at++) await say(ledger, "long", `message ${at}`);
  const ids = ["plain", "rated", "erased", "large", "long", "missing"];
  const fetched = await Promise.all(ids.map((id) => fetchSmall(call(), id)));
  const expected = joinSmall(fetched.filter((each) => each !== undefined));
  expect(expected.ids).toEqual(["plain", "rated", "erased", "missing"]);
  expect(await readSmallContexts(store, ids)).toEqual(expected);
});

test("a context with a missing entry, and a store with known damage, are left to the ledger", async () => {
  const { ledger, store } = ledgerWorld();
  for (const text of ["one", "two"]) await say(ledger, "chat", text);
  const read = store.read.bind(store);
  spyOn(store, "read").mockImplementationOnce(async (range) => (await read(range)).slice(1));
  expect((await readSmallContexts(store, ["chat"]))?.ids).toEqual([]);
  spyOn(store, "damaged").mockResolvedValueOnce([{ log: 1, sequence: 1 }] as never);
  expect(await readSmallContexts(store, ["chat"])).toBeUndefined();
});

test("a question is answered while the job waits for its reader, whose old entries then change no row", async () => {
  const base = ledgerWorld();
  const [asked, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const smallContexts = async (wanted: readonly string[]) => {
    const small = await readSmallContexts(base.store, wanted);
    asked.resolve();
    await released.promise;
    return small;
  };
  const { ledger, catalog, call } = catalogWorld(base, undefined, {
    threads,
    smallReader: { smallContexts },
  });
  const expectFreshRows = async (): Promise<void> =>
    expect(await rowsIn(await viewOf(call()))).toEqual(await freshRows({ ...call(), threads: undefined }));
  const ids = Array.from({ length: 10 }, (_, at) => `chat/${at}`);
  for (const id of ids) await say(ledger, id, "hello");
  await catalog.writer.follow();
  const job = catalog.refresher.refresh(ids, { signal: new AbortController().signal, isForJob: true });
  await asked.promise;
  await expectFreshRows();

  await say(ledger, "chat/0", "again");
  await eraseAll(ledger, "chat/1");
  await catalog.writer.follow();
  released.resolve();
  await job;
  await expectFreshRows();
});
