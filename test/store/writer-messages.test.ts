import { expect, spyOn, test } from "bun:test";
import type { Head } from "../../src/record/ledger/store-port.ts";
import { LoneClient } from "../../src/record/store/lone-client.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import type { WriterRequest } from "../../src/record/store/writer-messages.ts";
import { sampleAppend, sequencesOf, workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

test("a part of a large message is written without the rest of it going to the writer", async () => {
  using directory = temporaryDirectory();
  const store = await openSqliteStore({ directory: directory.path, workerUrl });
  const root = new Uint8Array(2 ** 20).fill(7).subarray(100, 132);
  using posted = spyOn(Worker.prototype, "postMessage");
  await store.commit({ rows: [], heads: [], signed: [{ contextId: "c", generation: 1, size: 1, root }] });
  const requests = posted.mock.calls.map(([request]) => request as WriterRequest);
  const sent = requests.flatMap((request) =>
    request.kind === "commit" ? (request.extras.signed ?? []) : [],
  );
  expect(sent.map((head) => head.root.buffer.byteLength)).toEqual([32]);
  expect((await store.signedHead("c"))?.root).toEqual(root);
  await store.close();
});

test("commits are written in the order of their calls, whether by signal or by message", async () => {
  using directory = temporaryDirectory();
  const store = await openSqliteStore({ directory: directory.path, workerUrl, synchronous: "OFF" });
  const log = store.newLog();
  let head: Head | undefined;
  const next = async (isPlain: boolean): Promise<string> => {
    const commit = sampleAppend("c", head, log, (head?.latest ?? 0) + 1);
    head = commit.heads[0]?.to;
    return (await store.commit(isPlain ? commit : { ...commit, signed: [] })).kind;
  };
  const all: Promise<string>[] = [];
  for (let step = 0; step < 900; step += 1) {
    all.push(next(step % 7 !== 0));
    // Waits for all of them, for the older ones, or for none.
    await all.at(-1 - ((step * step) % 5));
  }
  expect(new Set(await Promise.all(all))).toEqual(new Set(["committed"]));
  expect((await store.commit(sampleAppend("c", undefined, store.newLog(), 1))).kind).toBe("head-moved");
  expect(await next(true)).toBe("committed");
  expect(await sequencesOf(store, log)).toHaveLength(901);
  await store.close();
});

test.each([
  ["stay awake for a lone client", 2, 1, 0.5, 0.1, true],
  ["stay awake for a lone client on a slower disk", 2, 1, 1, 0.2, true],
  ["stay awake for a lone client that is slow itself", 2, 1, 1.5, 0.8, true],
  ["sleep under a steady load of 500 appends a second", 2, 1, 2, 1.5, false],
  ["sleep between rare appends", 2, 1, 5, 0.1, false],
  ["sleep if commits have several entries", 2, 3, 0.5, 0.1, false],
  ["sleep if there is one core", 1, 1, 0.5, 0.1, false],
])("threads %s", (_, cores, entries, periodMs, pauseMs, isAwake) => {
  const lone = new LoneClient(cores);
  const times = Array.from({ length: 50 }, (_, index) =>
    lone.awakeAfter(entries, 1, index * periodMs, pauseMs),
  );
  expect([times[0], times.at(-1) !== 0]).toEqual([0, isAwake]);
  expect([1000, 2000, 3000].map((nowMs) => lone.awakeAfter(1, 1, nowMs, 0.1)).at(-1)).toBe(0);
});

test.each([
  ["sleep under a steady load, whose appends share a commit now and then", 3, 0],
  ["stay awake for a lone client, whose appends share a commit only with the log of logs", 1, 1000],
])("threads %s", (_, contexts, awakeCommits) => {
  const lone = new LoneClient(2);
  const times = Array.from({ length: 2000 }, (_, ms) =>
    ms % 200 === 0 ? lone.awakeAfter(3, contexts, ms, 0) : lone.awakeAfter(1, 1, ms, 0.4),
  );
  expect(times.slice(1000).filter((awakeMs) => awakeMs > 0)).toHaveLength(awakeCommits);
  const later = Array.from({ length: 20 }, (_, ms) => lone.awakeAfter(1, 1, 3000 + ms, 0.4));
  expect(later.at(-1)).toBeGreaterThan(0);
});
