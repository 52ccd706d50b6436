import { expect, test } from "bun:test";
import { erasureKey, tombstoneKey } from "../../../src/core/erasure.ts";
import {
  append,
  pendingOf,
  sampleHead,
  sampleRow,
  sampleTombstone,
  wholeLog,
} from "../../store/sample-rows.ts";
import { createClusterStore } from "../support/shared-world.ts";
import { commit } from "./cluster-commit.ts";

test("a truncation takes its records and their hiding along, and its archive can be erased", async () => {
  const store = createClusterStore();
  const from = await append(store, "c", 4, { key: erasureKey });
  const [log, archive] = [from.log, store.newLog()];
  await store.erase([{ log, tombstones: [sampleTombstone(log, 1)], done: 1, hiddenAt: 4 }]);
  await store.commit({
    rows: [],
    heads: [],
    removals: [{ contextId: "c", from, to: sampleHead(log, 2), archive }],
  });
  const head = await append(store, "c", 2);
  expect(await pendingOf(store)).toEqual(["c@2"]);
  expect((await store.erased([log])).get(log)).toEqual({ bytes: 16, hiddenAt: 0 });
  await store.erase([{ log: archive, tombstones: [sampleTombstone(log, 3)] }]);
  expect(await store.read({ ...wholeLog, log: archive, key: tombstoneKey })).toHaveLength(1);
  expect((await store.totals()).bytes).toBe(48);

  await append(store, "d", 2);
  await commit(store, { drops: [{ contextId: "c", from: head }], settled: [archive] });
  await store.discard(archive, 0);
  expect([await pendingOf(store), await store.erased([log, archive])]).toEqual([[], new Map()]);
  expect((await store.totals()).bytes).toBe(32);
});

test("a repair makes later records pending again, and leaves no id beside a tombstone", async () => {
  const store = createClusterStore();
  const { log } = await append(store, "c", 1, { key: erasureKey });
  await append(store, "c", 1, { id: "secret" });
  await append(store, "c", 1, { key: erasureKey });
  await store.erase([1, 3].map((done) => ({ log, tombstones: [], done })));
  await commit(store, { repairs: [sampleRow(log, 2)] });
  expect(await pendingOf(store)).toEqual(["c@3"]);
  await commit(store, { repairs: [{ ...sampleTombstone(log, 2), log, key: tombstoneKey }] });
  expect(await store.findByIds(log, ["secret"])).toEqual(new Map());
});
