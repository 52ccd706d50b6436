import { expect, spyOn, test } from "bun:test";
import { packHashes } from "../../src/core/hasher.ts";
import { RecentLeaves, recentLogsMax } from "../../src/record/ledger/recent-leaves.ts";
import type { Head } from "../../src/record/ledger/store-port.ts";
import { SharedCopy } from "../cluster/support/shared-copy.ts";
import { sharedWorld } from "../cluster/support/shared-world.ts";
import { damageOf } from "../erasure/erasing.ts";
import { sampleAppend, sampleHead, sampleRows } from "../store/sample-rows.ts";
import { createMemoryStore } from "../support/memory-store.ts";

function write(leaves: RecentLeaves, log: number, after: number, last: number): void {
  leaves.written(sampleHead(log, after), sampleHead(log, last), sampleRows(log, after + 1, last));
}

/** The store is empty, so whatever this returns is from memory. */
function leavesUpTo(leaves: RecentLeaves, head: Head): Promise<Uint8Array> {
  const commit = sampleAppend("c", head, head.log, head.latest + 1);
  return leaves.before(commit).contentHashes(head.log, 257, head.latest - 256);
}

test("leaves are used only on top of the very head that they were written for", async () => {
  const leaves = new RecentLeaves(createMemoryStore());
  write(leaves, 1, 250, 260);
  write(leaves, 1, 260, 300);
  const head = sampleHead(1, 300);
  expect(await leavesUpTo(leaves, head)).toEqual(
    packHashes(sampleRows(1, 257, 300).map((row) => row.contentHash)),
  );
  expect(await leavesUpTo(leaves, { ...head, appendedAtNs: 1n })).toBeEmpty();
  write(leaves, 1, 301, 310);
  expect(await leavesUpTo(leaves, sampleHead(1, 310))).toBeEmpty();
});

test("the log that has not completed a subtree for the longest time gives way", async () => {
  const leaves = new RecentLeaves(createMemoryStore());
  for (let log = 0; log <= recentLogsMax; log += 1) write(leaves, log, 255, 257);
  expect(await leavesUpTo(leaves, sampleHead(0, 257))).toBeEmpty();
  expect(await leavesUpTo(leaves, sampleHead(1, 257))).toHaveLength(32);
});

test("the appends of a replica read no leaves back, also after a truncation or damage", async () => {
  const copy = await SharedCopy.of(sharedWorld());
  const { ledger, store } = copy.world;
  let next = 0;
  const readsOf = async (count: number): Promise<number> => {
    using read = spyOn(store, "contentHashes");
    await copy.append(Array.from({ length: count }, () => `${next++}`));
    return read.mock.calls.length;
  };
  await readsOf(300);
  expect(await readsOf(256)).toBe(0);
  await copy.truncate(520);
  expect(await readsOf(256)).toBe(0);
  ledger.replicas.repairs.treeDamaged(copy.state, "in doubt");
  expect(await readsOf(256)).toBe(0);
  expect(await damageOf(ledger, "c")).toEqual([]);
});

test("a root is not built on a damaged hash after a repair whose answer was lost", async () => {
  const copy = await SharedCopy.of(sharedWorld());
  const { ledger, store } = copy.world;
  const { trees } = ledger["inside"].proofs;
  await copy.append(Array.from({ length: 21 }, (_, index) => `${index}`));
  const log = copy.state.local?.log ?? 0;
  const [original] = await ledger.replicas.rows(copy.state, { after: 0, through: 1, bytesMax: 1 });
  const row = { ...original, log, key: "k", contentHash: new Uint8Array(32) };
  await store.commit({ rows: [], heads: [], also: [{ kind: "repair", row }] });
  await trees.passingFrontier({ log, size: 20 });

  store.faults.push({ kind: "fails", failure: "unknown", written: true });
  const repairing = ledger.replicas.repairs.repair(copy.state, 1, original, false);
  await expect(repairing).rejects.toMatchObject({ facts: { reason: "OUTCOME_UNKNOWN" } });
  expect(await trees.passingFrontier({ log, size: 21 })).toEqual(await trees.frontier({ log, size: 21 }));
});
