import { describe, expect, spyOn, test } from "bun:test";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import type { Progress } from "../../src/record/backup/backup-ports.ts";
import { fillStore } from "../../src/record/backup/fill-store.ts";
import {
  restoreBackup,
  type RestoreRequest,
  type RestoreResult,
  verifyBackup,
  type VerifyResult,
} from "../../src/record/backup/restore-backup.ts";
import { restoredGeneration } from "../../src/record/backup/restored-generation.ts";
import type { SavedBackup } from "../../src/record/backup/saved-backup.ts";
import * as places from "../../src/record/copy/places.ts";
import type { Store } from "../../src/record/ledger/store-port.ts";
import { generationsApart } from "../../src/record/proofs/keys/new-generation.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { erase, replaced, shape } from "../erasure/erasing.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, factsOf, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { createMemoryStore } from "../support/memory-store.ts";
import { failureText, type MemoryServer, memoryServer, quiet } from "./memory-server.ts";

const access = {
  workerUrl: new URL("../../src/server/store-writer.ts", import.meta.url),
  env: {},
  passwordFile: undefined,
};

async function savedServer(idByte?: number): Promise<MemoryServer> {
  const server = await memoryServer(idByte);
  await server.take();
  return server;
}

function fill(backup: SavedBackup, store: Store = createMemoryStore()): Promise<number> {
  return fillStore({ backup, store, hasher, progress: quiet });
}

function restore(
  { place, directory }: MemoryServer,
  more: Partial<RestoreRequest> = {},
): Promise<RestoreResult> {
  const request = { data: `${directory}/data`, store: undefined, keyFile: undefined, trusted: [] };
  return restoreBackup(place, { ...request, progress: quiet, ...more }, access, hasher);
}

function verify({ place }: MemoryServer, trusted: readonly string[] = []): Promise<VerifyResult> {
  return verifyBackup(place, { trusted, progress: quiet }, access, hasher);
}

describe("filling a store", () => {
  test("fails if the entries have another root than the index", async () => {
    using server = await savedServer();
    const backup = await server.open();
    backup.logs.get("c")?.frontier.fill(0);
    expect(await factsOf(fill(backup))).toMatchObject({ reason: "BACKUP_DAMAGED", value: 'context "c"' });
    expect(await failureText(fill(backup))).toContain("do not have the root that the server signed");
  });

  test("fails if a piece has a context that the index lacks", async () => {
    using server = await savedServer();
    const backup = await server.open();
    backup.logs.delete("c");
    expect(await failureText(fill(backup))).toContain('context "c" is not in the index');
  });

  test("fails if the index has a context that no piece has", async () => {
    using server = await savedServer();
    const backup = await server.open();
    for (const log of [...backup.logs.values()].filter(({ contextId }) => contextId === "c"))
      backup.logs.set("d", { ...log, contextId: "d" });
    expect(await failureText(fill(backup))).toContain('context "d": its entries are missing');
  });

  test("fails if the store returns other bytes than it was given", async () => {
    using server = await savedServer();
    const intact = createMemoryStore();
    const read: Store["read"] = async (range) =>
      (await intact.read(range)).map((row) => ({ ...row, wire: replaced(row.wire, "p2", "p3") }));
    const store = { ...intact, read };
    expect(await failureText(fill(await server.open(), store))).toContain('entry 2 of context "c"');
  });

  test("fails, without blaming the backup, if the store has a context of its own", async () => {
    using server = await savedServer();
    const store = createMemoryStore();
    await append(ledgerWorld({ store: new FaultyStore(store) }).ledger, "a");
    expect(await failureText(fill(await server.open(), store))).toContain(
      'the restore that was continued does not verify: context "a"',
    );
  });

  test("from a newer backup erases what was erased since", async () => {
    using server = await savedServer();
    const store = createMemoryStore();
    await fill(await server.open(), store);
    await erase(server.ledger, "c", 1);
    await server.take();
    await fill(await server.open(), store);
    expect(await shape(ledgerWorld({ store: new FaultyStore(store) }).ledger, "c")).toBe("- p2 R");
  });
});

describe("a restore", () => {
  test("is refused if the place has no backup", async () => {
    using server = await memoryServer();
    expect(await failureText(restore(server))).toContain("holds no finished backup");
  });

  test("is refused if no trusted key has signed the backup", async () => {
    using server = await savedServer();
    using other = await savedServer();
    const trusted = (await other.open()).manifest.source.verifierKeys;
    for (const work of [() => restore(server, { trusted }), () => verify(server, trusted)])
      expect(await factsOf(work)).toMatchObject({ reason: "BACKUP_NOT_TRUSTED" });
  });

  test("is refused if the directory has other files", async () => {
    using server = await savedServer();
    expect(await failureText(restore(server, { data: server.directory }))).toContain(
      'not empty: it has "place"',
    );
  });

  test("is refused if the named key, or the key in the directory, has not signed the backup", async () => {
    using server = await savedServer();
    using other = await memoryServer();
    mkdirSync(`${other.directory}/lost+found`);
    for (const more of [{ keyFile: other.keyFile }, { data: other.directory }])
      expect(await failureText(restore(server, more))).toContain("is not the key that signed the backup");
  });

  test("that was cut off continues, but not from the backup of another ledger", async () => {
    using server = await savedServer();
    using other = await savedServer(2);
    const data = `${server.directory}/data`;
    const progress: Progress = async (phase) => {
      if (phase === "verifying") throw new Error("cut off");
    };
    expect(await failureText(restore(server, { progress }))).toContain("cut off");
    expect(await failureText(restore(other, { data }))).toContain("holds a ledger");
    expect(await restore(server)).toMatchObject({ entries: 2 });
  });

  test("is refused if the store holds the same ledger, finished", async () => {
    using server = await savedServer();
    await restore(server);
    const more = { store: `${server.directory}/data`, data: `${server.directory}/key` };
    expect(await failureText(restore(server, more))).toContain("holds a ledger");
  });

  test("marks the directory as unfinished before it opens the store", async () => {
    using server = await savedServer();
    const data = `${server.directory}/data`;
    using _ = spyOn(places, "openTarget").mockRejectedValue(new Error("cut off"));
    expect(await failureText(restore(server))).toContain("cut off");
    expect(existsSync(dataPaths(data).unfinishedCopy)).toBe(true);
  });

  test("gets a generation that is later than the backup's, and has passed", async () => {
    const nowMs = Date.now();
    const ahead = nowMs + 1e12;
    using sleep = spyOn(Bun, "sleep").mockResolvedValue();
    expect(await restoredGeneration(ahead, nowMs, 0)).toBeGreaterThanOrEqual(ahead + generationsApart);
    expect(await restoredGeneration(1, nowMs, ahead)).toBeGreaterThanOrEqual(ahead);
    expect(sleep).not.toHaveBeenCalled();
    const generation = await restoredGeneration(1, nowMs, 0);
    expect(generation).toBeGreaterThanOrEqual(nowMs);
    expect(Date.now() + Number(sleep.mock.calls[0]?.[0])).toBeGreaterThan(generation);
  });
});

describe("a verification", () => {
  test.each(["key", "piece"])("names a changed %s file", async (kind) => {
    using server = await savedServer();
    const name = readdirSync(server.place.name).find((one) => one.endsWith(kind));
    const path = `${server.place.name}/${name}`;
    writeFileSync(path, readFileSync(path).reverse());
    expect(await failureText(verify(server))).toContain(`${name}: its bytes do not have the SHA-256`);
  });

  test("uses a directory that no server starts on, and deletes it", async () => {
    using server = await savedServer();
    const marked = new Map<string, boolean>();
    using _ = spyOn(places, "openTarget").mockImplementation((directory) => {
      marked.set(directory, existsSync(dataPaths(directory).unfinishedCopy));
      return Promise.reject(new Error("cut off"));
    });
    expect(await failureText(verify(server))).toContain("cut off");
    expect([...marked].map(([directory, isMarked]) => [isMarked, existsSync(directory)])).toEqual([
      [true, false],
    ]);
  });
});
