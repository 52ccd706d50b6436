/**
 * Backups in this process, where a test decides what happens between two steps.
 *
 * @module
 */

import { createClient } from "@connectrpc/connect";
import { afterAll, beforeAll, expect, setDefaultTimeout, test } from "bun:test";
import { cpSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import type { BackupServer, Progress } from "../../src/record/backup/backup-ports.ts";
import { directoryPlace } from "../../src/record/backup/places/directory-place.ts";
import type { Place } from "../../src/record/backup/places/place.ts";
import { restoreBackup, verifyBackup } from "../../src/record/backup/restore-backup.ts";
import { restoredGeneration } from "../../src/record/backup/restored-generation.ts";
import { takeBackup } from "../../src/record/backup/take-backup.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import { ledgerTransport } from "../../src/client/transport.ts";
import { BackupService } from "../../src/gen/converge/ledger/v1/backup_pb.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { filesWith } from "../support/file-contents.ts";
import { runExecutable, type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { patienceMs } from "../support/until.ts";
import { contentsOf, unpacked } from "./backup-world.ts";

setDefaultTimeout(6 * patienceMs);

const hasher = await loadHasher();
const access = {
  workerUrl,
  env: {},
  passwordFile: undefined,
};
const folder = temporaryDirectory();
const at = (name: string): string => `${folder.path}/${name}`;
const quiet: Progress = async () => {};
let running: ServerProcess;
let client: LedgerClient;
let server: BackupServer;

beforeAll(async () => {
  running = await startServerProcess();
  client = createLedgerClient({ url: running.url });
  const calls = createClient(BackupService, ledgerTransport(running));
  await client.append("first", "k", "hello");
  // A new checkpoint takes up to a second.
  const begun = await calls.beginBackup({});
  server = { ...calls, beginBackup: async () => begun };
});
afterAll(async () => {
  await running[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

const take = (name: string, calls: Partial<BackupServer> = {}, place: Partial<Place> = {}) =>
  takeBackup(
    { ...directoryPlace(at(name)), ...place },
    { server: { ...server, ...calls }, keyFile: undefined, progress: quiet },
    hasher,
  );
const verify = (name: string) =>
  verifyBackup(directoryPlace(at(name)), { trusted: [], progress: quiet }, access, hasher);
const failure = (work: Promise<unknown>): Promise<string> => work.then(() => "it succeeded", String);

test("a file that is changed, cut or missing is named", async () => {
  await take("damage");
  for (const name of readdirSync(at("damage")).filter((one) => one !== ".gitignore")) {
    const path = at(`damage/${name}`);
    const bytes = Uint8Array.from(readFileSync(path));
    for (const wrong of [bytes.with(5, (bytes[5] ?? 0) ^ 1), bytes.subarray(0, -1)]) {
      writeFileSync(path, wrong);
      expect(await failure(verify("damage"))).toContain(name);
    }
    rmSync(path);
    for (const work of [verify, take])
      expect(await failure(work("damage"))).toContain(
        `${name.replace(/.*\.manifest/, ".manifest")}: it is missing`,
      );
    writeFileSync(path, bytes);
  }
});

test("after each step of a backup the place is valid, and the next backup leaves no erased bytes", async () => {
  await client.append("steps", "key-to-erase", "payload-to-erase");
  await take("steps");
  expect(unpacked(at("steps"))).toContain("payload-to-erase");
  await client.erase("steps", "all");
  const place = directoryPlace(at("steps"));
  const states: string[] = [];
  await take(
    "steps",
    {},
    {
      async write(name, bytes) {
        await place.write(name, bytes);
        states.push(name);
        cpSync(at("steps"), at(name), {
          recursive: true,
          filter: (path) => !/\.(?:lock|partial)$/.test(path),
        });
      },
    },
  );
  for (const name of states.filter((one) => /piece|index|manifest/.test(one))) {
    await verify(name);
    await take(name);
    expect(unpacked(at(name))).not.toContain("to-erase");
  }
});

test("a second backup is refused while the first runs, and takes over from one that stands still", async () => {
  await take("both");
  const outer = take("both", {
    async listBackupLogs(request) {
      expect(await failure(take("both"))).toContain("another backup is writing");
      for (const name of readdirSync(at("both"))) utimesSync(at(`both/${name}`), 1, 1);
      await take("both");
      return await server.listBackupLogs(request);
    },
  });
  expect(await failure(outer)).toContain("another backup took over");
  await verify("both");
});

test.each([1, 2])("an erasure before page %d of a backup is in it, with its record", async (page) => {
  const contextId = `race-${page}`;
  await take("race");
  // Each fills a page.
  for (let i = 0; i < 2; i += 1) await client.append(contextId, "k", "doomed".padEnd(1_100_000));
  let pages = 0;
  const { added } = await take("race", {
    async readBackupLogs(request) {
      if (request.ranges?.some((range) => range.contextId === contextId) && ++pages === page) {
        await client.append(contextId, "k", "between".padEnd(1_100_000));
        await client.erase(contextId, { from: 1n, to: 2n });
      }
      return await server.readBackupLogs(request);
    },
  });
  expect(added).toBe(4);
  expect(unpacked(at("race")).includes("doomed")).toBe(false);
  await verify("race");
});

test("many contexts share files and calls; a restore that was cut off does not start, and continues", async () => {
  await Promise.all(
    Array.from({ length: 100 }, (_, i) => client.append(`${i}`.padEnd(1024, "x"), "k", "small")),
  );
  for (let i = 0; i < 3; i += 1) await client.append("large", "k", new Uint8Array(4_000_000));
  let calls = 0;
  await take("many", {
    readBackupLogs(request) {
      calls += 1;
      return server.readBackupLogs(request);
    },
  });
  expect(calls).toBeLessThan(20);
  expect(readdirSync(at("many")).length).toBeLessThan(8);
  const request = {
    data: at("restored"),
    store: undefined,
    keyFile: undefined,
    passwordFile: undefined,
    trusted: [],
  };
  const restore = (progress: Progress) =>
    restoreBackup(directoryPlace(at("many")), { ...request, progress }, access, hasher);
  expect(await failure(restore(() => Promise.reject(new Error("cut off"))))).toContain("cut off");
  expect(await failure(startServerProcess(request))).toContain("is not finished");
  await restore(quiet);
  await using restored = await startServerProcess(request);
  expect(await contentsOf(restored.url)).toMatchObject(await contentsOf(running.url));
});

test("a restore that continues from a newer backup erases what was erased since", async () => {
  await client.append("resumed", "k", "erased-meanwhile");
  await take("many");
  const request = { data: at("resumed"), store: undefined, keyFile: undefined, trusted: [] };
  const restore = (progress: Progress) =>
    restoreBackup(directoryPlace(at("many")), { ...request, progress }, access, hasher);
  const isKept = () => filesWith(at("resumed"), "erased-meanwhile").length > 0;
  await failure(
    restore(async (phase) => {
      if (phase === "verifying") throw new Error("cut off");
    }),
  );
  expect(isKept()).toBe(true);
  await client.erase("resumed", "all");
  await take("many");
  expect(await restore(quiet)).toMatchObject({ hasTokens: false });
  expect(isKept()).toBe(false);
});

test("a context that a cluster has lost is named by every backup", async () => {
  const begun = structuredClone(await server.beginBackup({}));
  begun.source?.memberIds.push("0".repeat(32));
  const none = await server.listBackupLogs({ startAfter: "~" });
  for (let run = 0; run < 2; run += 1) {
    const { lostContexts } = await take("lost", {
      beginBackup: async () => begun,
      listBackupLogs: async () => none,
    });
    expect(lostContexts).toEqual(["first"]);
  }
  for (const args of [
    ["backup", "verify", "--offline"],
    ["restore", "--data", at("without")],
  ])
    expect((await runExecutable([...args, at("lost")])).stderr).toMatch(/lost before .* context first/);
});

test("a clock that is behind does not give two restores one generation", async () => {
  const ahead = Date.now() + 1e9;
  const [one, two] = await Promise.all([1, 2].map(() => restoredGeneration(ahead, Date.now(), 0)));
  expect(one).toBeGreaterThan(ahead);
  expect(one).not.toBe(two);
});

test("the server refuses requests that no backup sends", async () => {
  const { nodeId = "", memberIds = [] } = (await server.beginBackup({})).source ?? {};
  const most = 2n ** 64n - 1n;
  expect(await failure(server.readBackupLogs({ nodeId: "other" }))).toContain("another node");
  expect(await failure(server.signBackup({ nodeId }))).toContain("invalid_argument");
  expect(await failure(server.recordVerifiedBackup({ memberIds, takenAtMs: most }))).toContain("future");
  expect(
    await failure(server.readBackupLogs({ nodeId, ranges: [{ after: most - 1n, through: most }] })),
  ).toContain("out_of_range");
});
