import { create, toBinary } from "@bufbuild/protobuf";
import { describe, expect, spyOn, test } from "bun:test";
import type { BackupServer } from "../../src/record/backup/backup-ports.ts";
import { FileWriter } from "../../src/record/backup/file-writer.ts";
import { ValueSharer } from "../../src/record/backup/values/value-sharer.ts";
import type { Place } from "../../src/record/backup/places/place.ts";
import { runOf } from "../../src/record/backup/runs.ts";
import { erasureRecord } from "../../src/core/erasure.ts";
import { limits } from "../../src/core/limits.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { Recorder } from "../../src/record/erasure/recorder.ts";
import { type BackupPage, BackupService } from "../../src/gen/converge/ledger/v1/backup_pb.ts";
import { erase, replaced, request } from "../erasure/erasing.ts";
import { loadSnapshot, snapshotOfEntries } from "../support/ledger-snapshot.ts";
import { append, appendMany, entriesOf } from "../support/ledger-world.ts";
import { unpacked } from "./backup-world.ts";
import { failureText, fileNames, type MemoryServer, memoryServer } from "./memory-server.ts";

const text = encodeUtf8("text");

/** Returns calls that change the first page of context `c`, and fail after that page. */
function editingPage({ calls }: MemoryServer, edit: (page: BackupPage) => void): Partial<BackupServer> {
  let isEdited = false;
  return {
    async readBackupLogs(ranges) {
      if (isEdited) throw new Error("the page was accepted");
      const response = await calls.readBackupLogs(ranges);
      const page = response.pages.find(({ run }) => run?.contextId === "c");
      isEdited = page !== undefined;
      if (page !== undefined) edit(page);
      return response;
    },
  };
}

/** Returns a place that deletes the lock, as a run that takes over does, after a file of one kind is written. */
function losingLock({ place }: MemoryServer, kind: string): Partial<Place> {
  return {
    async write(name, bytes) {
      await place.write(name, bytes);
      if (name.endsWith(kind))
        await place.remove((await fileNames(place)).filter((one) => one.endsWith(".lock")));
    },
  };
}

describe("a backup is refused, and the place stays as it was,", () => {
  test("if the place has other files and no backup", async () => {
    using server = await memoryServer();
    await server.place.write("notes.txt", text);
    expect(await failureText(server.take())).toContain('other files, such as "notes.txt"');
    expect(await fileNames(server.place)).toEqual(["notes.txt"]);
  });

  test("if the server names no ledger", async () => {
    using server = await memoryServer();
    const begun = { ...(await server.calls.beginBackup({})), source: undefined };
    expect(await failureText(server.take({ calls: { beginBackup: async () => begun } }))).toContain(
      "does not say which ledger",
    );
    expect(await fileNames(server.place)).toEqual([]);
  });

  test.each([
    ["another ledger", 2, 0, "holds a backup of another ledger"],
    ["fewer entries", 1, 0, "it has 2 of 3 entries"],
    ["another history", 1, 1, "its history is another one"],
  ])("if the server has %s", async (_, idByte, added, message) => {
    using server = await memoryServer();
    using other = await memoryServer(idByte);
    await appendMany(server.ledger, "c", 1);
    await appendMany(other.ledger, "c", added, "other");
    await server.take();
    const files = await fileNames(server.place);
    expect(await failureText(server.take({ calls: other.calls }))).toContain(message);
    expect(await fileNames(server.place)).toEqual(files);
  });

  test.each<[string, (run: NonNullable<BackupPage["run"]>) => unknown, string]>([
    ["is of another context", (run) => (run.contextId = "d"), "it was not sent"],
    ["begins elsewhere", (run) => (run.after = 1n), "it was not sent"],
    ["is empty", (run) => (run.entries = []), "it was not sent"],
    [
      "has a changed entry",
      (run) => (run.entries = run.entries.map((wire) => replaced(wire, "p2", "p3"))),
      'entry 2 of context "c" is damaged on the server',
    ],
  ])("if a page %s", async (_, edit, message) => {
    using server = await memoryServer();
    const calls = editingPage(server, ({ run }) => void (run && edit(run)));
    expect(await failureText(server.take({ calls }))).toContain(message);
    expect(await fileNames(server.place)).toEqual([]);
  });

  test("if the log of logs names a context that is not listed", async () => {
    using server = await memoryServer();
    const none = await server.calls.listBackupLogs({ startAfter: "~" });
    expect(await failureText(server.take({ calls: { listBackupLogs: async () => none } }))).toContain(
      "the context is not there",
    );
    expect(await fileNames(server.place)).toEqual([]);
  });

  test.each([1, 2])("if the disk has no space for piece %d", async (failing) => {
    using server = await memoryServer();
    const cause = Object.assign(new Error("full"), { code: "ENOSPC" });
    let pieces = 0;
    const write: Place["write"] = async (name, bytes) => {
      if (name.endsWith(".piece") && ++pieces === failing) throw new Error("no space", { cause });
      await server.place.write(name, bytes);
    };
    expect(await failureText(server.take({ place: { write } }))).toContain("no space");
    expect(await fileNames(server.place)).toEqual([]);
  });
});

describe("a backup", () => {
  test("that loses the lock writes no manifest, and leaves its entries to the run that took over", async () => {
    using server = await memoryServer();
    expect(await failureText(server.take({ place: losingLock(server, ".index") }))).toContain("took over");
    expect((await fileNames(server.place)).map((name) => name.split(".")[1])).toEqual(["piece", "first"]);
  });

  test("deletes nothing if the lock is lost after the manifest", async () => {
    using server = await memoryServer();
    await server.take();
    const files = await fileNames(server.place);
    expect(await failureText(server.take({ place: losingLock(server, ".manifest") }))).toContain("took over");
    expect(await fileNames(server.place)).toEqual(expect.arrayContaining(files));
  });

  test("writes no manifest whose signature does not verify", async () => {
    using server = await memoryServer();
    using other = await memoryServer();
    await server.take();
    const { manifest } = await server.open();
    expect(await failureText(server.take({ calls: { signBackup: other.calls.signBackup } }))).toContain(
      "does not verify",
    );
    expect((await server.open()).manifest).toEqual(manifest);
  });

  test("spares files that are not its own or an earlier run's", async () => {
    using server = await memoryServer();
    const [hidden, notes, later] = [".hidden", "notes.txt", "000009-01234567-1.piece"];
    for (const name of [hidden, "lost+found"]) await server.place.write(name, text);
    await server.take();
    await server.place.write(notes, text);
    const listBackupLogs: BackupServer["listBackupLogs"] = async (range) => {
      await server.place.write(later, text);
      return await server.calls.listBackupLogs(range);
    };
    await server.take({ calls: { listBackupLogs } });
    expect(await fileNames(server.place)).toEqual(
      expect.arrayContaining([hidden, "lost+found", notes, later]),
    );
  });

  test("from another node of a cluster replaces the log of logs", async () => {
    using server = await memoryServer();
    using other = await memoryServer(2);
    other.census.memberIds = () => [server.nodeId];
    const none = await server.calls.listBackupLogs({ startAfter: "~" });
    server.census.memberIds = () => [other.nodeId];
    await server.take({ calls: { listBackupLogs: async () => none } });
    await server.take({ calls: other.calls });
    const { manifest } = await server.open();
    expect(manifest.pieces.filter(({ first }) => first?.contextId === "")).toHaveLength(1);
  });

  test("of contexts with long ids keeps its requests within the server's limit", async () => {
    using server = await memoryServer();
    const count = Math.ceil(limits.smallRequestBytesMax / limits.contextIdBytesMax);
    const ids = Array.from({ length: count }, (_, index) => `${index}`.padEnd(limits.contextIdBytesMax, "x"));
    await Promise.all(ids.map((contextId) => append(server.ledger, contextId)));
    const sizes: number[] = [];
    const readBackupLogs: BackupServer["readBackupLogs"] = (ranges) => {
      const { input } = BackupService.method.readBackupLogs;
      sizes.push(toBinary(input, create(input, ranges)).length);
      return server.calls.readBackupLogs(ranges);
    };
    expect(await server.take({ calls: { readBackupLogs } })).toMatchObject({ contexts: count + 1 });
    expect(Math.max(...sizes)).toBeLessThanOrEqual(limits.smallRequestBytesMax);
  });

  test("reads on to the record of an erasure that overtakes it", async () => {
    using server = await memoryServer();
    const listBackupLogs: BackupServer["listBackupLogs"] = async (range) => {
      const listed = await server.calls.listBackupLogs(range);
      await append(server.ledger, "c", { payload: new Uint8Array(1_100_000) });
      await erase(server.ledger, "c", 1);
      return listed;
    };
    expect(await server.take({ calls: { listBackupLogs } })).toMatchObject({ entries: 4 });
  });

  test("erases the range of a record in its pieces, and nothing else", async () => {
    using server = await memoryServer();
    const payloads = ["kept-before", "erased-between", "kept-after"];
    for (const payload of payloads) await append(server.ledger, "d", { payload });
    await server.take();
    await server.ledger.erasures.record(request("d", 2));
    await server.take();
    const saved = unpacked(server.place.name);
    expect(payloads.filter((payload) => saved.includes(payload))).toEqual(["kept-before", "kept-after"]);
  });

  test("carries out a record that was made while its last entry was damaged", async () => {
    using server = await memoryServer();
    await append(server.ledger, "d", { payload: "erased-entry" });
    const erasure = { from: 1, to: 1, lastAtNs: 0n, isWhole: false, by: "operator", reason: "" };
    await new Recorder(server.ledger["inside"]).append("d", erasure);
    await server.take();
    expect(unpacked(server.place.name)).not.toContain("erased-entry");
  });

  test("fails if a piece is lost while the next one is fetched", async () => {
    using server = await memoryServer();
    spyOn(server.place, "write").mockRejectedValueOnce(new Error("no space"));
    using sharer = new ValueSharer(server.place, []);
    const writer = new FileWriter(server.place, "000001-01234567", sharer);
    const row = {
      sequence: 1,
      contentHash: new Uint8Array(32),
      wire: new Uint8Array(limits.backupPieceBytes),
    };
    await writer.add(runOf("c", 0n, [row]));
    expect(await failureText(writer.add(runOf("c", 1n, [row])))).toContain("no space");
  });

  test("ignores a record that was meant for another history", async () => {
    using server = await memoryServer();
    const erasure = { from: 1, to: 1, lastAtNs: 7n, isWhole: false, erasedAtNs: 1n, by: "x", reason: "" };
    const entries = (await entriesOf(server.ledger, "c")).map((entry, index) => ({
      ...entry,
      ...(index === 0 ? { payload: encodeUtf8("kept-entry") } : erasureRecord(erasure)),
    }));
    await loadSnapshot(server.ledger, "d", snapshotOfEntries({ contextId: "d" }, entries).bytes);
    await server.take();
    expect(unpacked(server.place.name)).toContain("kept-entry");
  });
});

describe("the private key", () => {
  const isPrivate = async (): Promise<boolean> => false;

  test("is saved only in a private place, and only if it is wanted", async () => {
    using server = await memoryServer();
    expect(await server.take({ place: { isPrivate } })).toMatchObject({ hasKey: false });
    expect(await server.take()).toMatchObject({ hasKey: true });
    expect(await server.take({ keyFile: false })).toMatchObject({ hasKey: false });
  });

  test("is refused if the server does not sign with it", async () => {
    using server = await memoryServer();
    using other = await memoryServer();
    expect(await failureText(server.take({ keyFile: other.keyFile }))).toContain(
      "is not the key that the server",
    );
  });

  test.each([false, true])(
    "of another ledger is not saved (old signature replayed: %p)",
    async (isReplayed) => {
      using server = await memoryServer();
      using other = await memoryServer();
      const begun = { ...(await server.calls.beginBackup({})), keyFile: other.keyFile };
      const old = await other.calls.signBackup({ nodeId: other.nodeId, manifestSha256: new Uint8Array(32) });
      const replays = isReplayed ? [old] : [];
      const calls: Partial<BackupServer> = {
        beginBackup: async () => begun,
        signBackup: async (hash) => replays.pop() ?? (await server.calls.signBackup(hash)),
      };
      expect(await server.take({ calls })).toMatchObject({ hasKey: false });
    },
  );

  test("is not read from a pipe, which would never end", async () => {
    using server = await memoryServer();
    const keyFile = `${server.directory}/pipe`;
    expect(await Bun.spawn(["mkfifo", "-m", "600", keyFile]).exited).toBe(0);
    const begun = { ...(await server.calls.beginBackup({})), keyFile };
    expect(await server.take({ calls: { beginBackup: async () => begun } })).toMatchObject({ hasKey: false });
  });

  test("of an earlier backup is kept only while the server signs with it", async () => {
    using server = await memoryServer();
    using rotated = await memoryServer();
    await server.take();
    expect(await server.take({ place: { isPrivate } })).toMatchObject({ hasKey: true });
    const begun = await server.calls.beginBackup({});
    const { verifierKeys = [] } = (await rotated.calls.beginBackup({})).source ?? {};
    begun.source?.verifierKeys.unshift(...verifierKeys);
    const calls = { beginBackup: async () => begun };
    expect(await server.take({ calls, place: { isPrivate } })).toMatchObject({ hasKey: false });
  });
});
