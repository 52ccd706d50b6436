import { expect, spyOn, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { refused } from "../../src/core/reasons.ts";
import { entryDamaged } from "../../src/record/ledger/data-loss.ts";
import { append, factsOf, failureOf, get } from "../support/ledger-world.ts";
import { memoryServer } from "./memory-server.ts";

test("a call for another node is refused", async () => {
  using server = await memoryServer();
  const refusal = { reason: "BACKUP_OF_OTHER_LEDGER", field: "node_id", value: "other" };
  expect(await factsOf(server.calls.readBackupLogs({ nodeId: "other" }))).toMatchObject(refusal);
  const signing = server.calls.signBackup({ nodeId: "other", manifestSha256: new Uint8Array(32) });
  expect(await factsOf(signing)).toMatchObject(refusal);
});

test.each([0, 31, 33])("a manifest hash of %d bytes is not signed", async (value) => {
  using server = await memoryServer();
  const signing = server.calls.signBackup({ nodeId: server.nodeId, manifestSha256: new Uint8Array(value) });
  expect(await factsOf(signing)).toMatchObject({ reason: "BACKUP_REQUEST_INVALID", value, limit: 32 });
});

test("a list is refused if start_after is malformed text", async () => {
  using server = await memoryServer();
  expect(await factsOf(server.calls.listBackupLogs({ startAfter: "\ud800" }))).toMatchObject({
    field: "start_after",
  });
});

test("a list is refused if a node did not answer", async () => {
  using server = await memoryServer();
  spyOn(server.census, "list").mockResolvedValue({ contexts: [], more: false, unanswered: ["n2"] });
  expect(await factsOf(server.calls.listBackupLogs({}))).toMatchObject({
    reason: "BACKUP_INCOMPLETE",
    value: "n2",
  });
});

test("a response ends at the byte limit", async () => {
  using server = await memoryServer();
  await append(server.ledger, "large", { payload: new Uint8Array(limits.backupPageBytes) });
  const ranges = ["large", "c"].map((contextId) => ({ contextId, through: 1n }));
  const reads = spyOn(server.ledger, "get");
  const { pages } = await server.calls.readBackupLogs({ nodeId: server.nodeId, ranges });
  expect(pages.map(({ run }) => run?.contextId)).toEqual(["large"]);
  expect(reads).toHaveBeenCalledTimes(2);
});

test("a response ends at the time limit", async () => {
  using server = await memoryServer();
  let nowMs = 0;
  spyOn(server.clock, "monotonicMs").mockImplementation(() => (nowMs += 1000));
  const ranges = Array.from({ length: 17 }, () => ({ contextId: "c" }));
  expect((await server.calls.readBackupLogs({ nodeId: server.nodeId, ranges })).pages).toHaveLength(16);
});

test("the log of logs is not read beyond its head", async () => {
  using server = await memoryServer();
  await server.calls.beginBackup({});
  server.store.reads.length = 0;
  await server.calls.readBackupLogs({ nodeId: server.nodeId, ranges: [{ through: 2n ** 64n - 1n }] });
  expect(server.store.reads).toMatchObject([{ after: 0, through: 1 }]);
});

test("a copy that is behind is passed over for the leader, which is awaited last", async () => {
  using server = await memoryServer();
  const behind = await get(server.ledger, "c", { afterSequence: 2n });
  const reads = spyOn(server.ledger, "get").mockResolvedValueOnce(behind).mockResolvedValueOnce(behind);
  const ranges = [{ contextId: "c", through: 2n }];
  const { pages } = await server.calls.readBackupLogs({ nodeId: server.nodeId, ranges });
  expect(pages[0]?.run?.entries).toHaveLength(2);
  expect(reads.mock.calls.map(([{ anyCopy = false, minSequence }]) => [anyCopy, minSequence])).toEqual([
    [true, 0n],
    [false, 0n],
    [false, 2n],
  ]);
});

test("only damage is reported with its context and the remedy for backups", async () => {
  using server = await memoryServer();
  const request = { nodeId: server.nodeId, ranges: [{ contextId: "c", through: 2n }] };
  const other = refused("STORAGE_FAILED", "the read failed");
  spyOn(server.ledger, "get").mockRejectedValueOnce(entryDamaged(2)).mockRejectedValueOnce(other);
  const { message, facts } = await failureOf(server.calls.readBackupLogs(request));
  expect(message).toStartWith('context "c": ');
  expect(facts.remedy).toContain("back up again");
  expect(await failureOf(server.calls.readBackupLogs(request))).toBe(other);
});

test("the last signed checkpoint stands in for a new one only if the disk fails or signing is stopped", async () => {
  using server = await memoryServer();
  const { source } = await server.calls.beginBackup({});
  const checkpoint = spyOn(server.ledger.integrity, "checkpoint");
  for (const reason of ["DISK_FULL", "STORAGE_FAILED", "SIGNED_HISTORY_CHANGED"] as const) {
    checkpoint.mockRejectedValueOnce(refused(reason, "no write"));
    expect((await server.calls.beginBackup({})).source?.checkpoint).toBe(source?.checkpoint);
  }
  checkpoint.mockRejectedValueOnce(refused("OVERLOADED", "busy"));
  expect(await factsOf(server.calls.beginBackup({}))).toMatchObject({ reason: "OVERLOADED" });
});

test("a verification of another ledger, or from the future, is not recorded", async () => {
  using server = await memoryServer();
  const limit = server.clock.nowNs() / 1_000_000n + 3_600_000n;
  const record = (memberId: string, takenAtMs: bigint): Promise<object> =>
    factsOf(server.calls.recordVerifiedBackup({ memberIds: [memberId], takenAtMs }));
  expect(await record("other", limit)).toMatchObject({ reason: "BACKUP_OF_OTHER_LEDGER" });
  expect(await record(server.nodeId, limit + 1n)).toMatchObject({ reason: "BACKUP_REQUEST_INVALID", limit });
  expect(server.verified.checks()).toEqual([]);
});

test("a verification of an older backup does not replace that of a newer one", async () => {
  using server = await memoryServer();
  for (const takenAtMs of [2000n, 1000n])
    await server.calls.recordVerifiedBackup({ memberIds: [server.nodeId], takenAtMs });
  expect(server.verified.metrics()).toMatch(/backup_taken_timestamp_seconds 2$/m);
});

test("a record without a time is no verification", async () => {
  using server = await memoryServer();
  await append(server.ledger, "converge-ledger/backups", { key: "verified" });
  // The record is read before the append of a new one fails.
  server.store.faults.push({ kind: "fails", failure: "full", written: false });
  const recording = server.calls.recordVerifiedBackup({ memberIds: [server.nodeId], takenAtMs: 1n });
  expect(await factsOf(recording)).toMatchObject({ reason: "DISK_FULL" });
  expect(server.verified.metrics()).toBe("");
});
