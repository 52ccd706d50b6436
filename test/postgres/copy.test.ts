import { Database } from "bun:sqlite";
import { afterAll, beforeAll, beforeEach, expect, test } from "bun:test";
import { cpSync, mkdirSync } from "node:fs";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { copyLedger } from "../../src/record/copy/copy-ledger.ts";
import { accessContextId } from "../../src/core/own-contexts.ts";
import { removeMarks } from "../../src/record/store/copy-marks.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { migrate, migrations } from "../../src/record/store/migrations.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { type TemporaryDirectory, temporaryDirectory } from "../store/temporary-directory.ts";
import { filesWith } from "../support/file-contents.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, hasher, ledgerWorld } from "../support/ledger-world.ts";
import {
  type Ended,
  runExecutable,
  type ServerProcess,
  startServerProcess,
} from "../support/server-process.ts";
import { describePostgres, openAt } from "./with-postgres.ts";
import { withEntryTable } from "../store/entry-table.ts";

describePostgres("copy", (database) => {
  let folder: TemporaryDirectory;
  let source: string;
  let nodeCheckpoint: string;
  const run = (...args: string[]): Promise<Ended> => runExecutable(args, { cwd: folder.path });
  const copy = (from: string, to: string, ...flags: string[]) =>
    run("copy", "--from", from, "--to", to, ...flags);
  const serve = (place: string): Promise<ServerProcess> =>
    startServerProcess(
      place.startsWith("/")
        ? { data: place }
        : { flags: ["--store", place, "--key-file", `${source}/node.key`] },
    );
  const stop = async (server: ServerProcess): Promise<void> => {
    server.signal("SIGTERM");
    await server.exited;
  };
  const appendOnce = ({ url }: ServerProcess, idempotencyKey: string) =>
    createLedgerClient({ url }).append("a", "k", "x", { idempotencyKey });

  beforeAll(async () => {
    folder = temporaryDirectory();
    source = `${folder.path}/source`;
    await using server = await serve(source);
    const batch = Array.from({ length: 1000 }, () => ({ key: "k", payload: new Uint8Array(1) }));
    for (let i = 0; i < 9; i += 1) await createLedgerClient({ url: server.url }).appendBatch("long", batch);
    await appendOnce(server, "first");
    await run("checkpoint", "a", "-o", "old", "--url", server.url);
    await Bun.write(`${folder.path}/a.vkey`, (await run("key", "a", "--url", server.url)).stdout);
    nodeCheckpoint = (await run("checkpoint", "--node", "--url", server.url)).stdout;
  });
  beforeEach(() => removeMarks(dataPaths(source)));
  afterAll(() => folder[Symbol.dispose]());

  test("there and back keeps entries, idempotency keys, the log of logs, and what was signed", async () => {
    const url = await database().newDatabase();
    const back = `${folder.path}/back`;
    const there = await copy(source, url);
    expect(there).toMatchObject({
      code: 0,
      stdout: `${url}\tverified\t2 contexts\t9001 entries\t9001 new\n`,
    });
    expect(there.stderr).toMatch(/^copying: \d+ of 9001 entries\n/);
    expect(await database().sql("SELECT size::int FROM ledger.signed WHERE context = 'a'", url)).toEqual([
      [1],
    ]);
    await expect(serve(source)).rejects.toThrow(`has moved to ${url}`);
    await using server = await serve(url);
    expect((await run("checkpoint", "--node", "--url", server.url)).stdout).toBe(nodeCheckpoint);
    expect(await appendOnce(server, "first")).toMatchObject({ duplicate: true });
    await appendOnce(server, "second");
    expect((await copy(url, back)).stderr).toContain("stop all of its servers");
    await stop(server);
    expect((await copy(source, url)).stderr).toContain('entries in context "a" that the source has not');
    expect((await copy(url, back, "--key-file", `${source}/node.key`)).code).toBe(0);
    expect((await run("verify", "--data", back)).code).toBe(0);
    await using again = await serve(back);
    expect(await appendOnce(again, "second")).toMatchObject({ duplicate: true });
    await run("checkpoint", "a", "-o", "new", "--url", again.url);
    const grown = await run("verify", "--old", "old", "--new", "new", "--key", "a.vkey", "--url", again.url);
    expect(grown.code).toBe(0);
  });

  test.each(["database", "directory"])(
    "into a %s goes on where it was cut off, and no server starts until then",
    async (kind) => {
      const to = kind === "database" ? await database().newDatabase() : `${folder.path}/resumed`;
      const progress = async (_: string, done: number): Promise<void> => {
        if (done > 8000) throw new Error("cut off");
      };
      const cut = copyLedger(
        { from: source, to, keyFile: undefined, progress },
        { workerUrl, env: {} },
        hasher,
      );
      await expect(cut).rejects.toThrow("cut off");
      await expect(serve(to)).rejects.toThrow("a copy into it is not finished");
      const result = JSON.parse((await copy(source, to, "--json")).stdout) as { added: number };
      expect(result).toMatchObject({ entries: 9001, verified: true });
      expect(result.added).toBeWithin(1, 5000);
      await using server = await serve(to);
      expect((await run("checkpoint", "--node", "--url", server.url)).stdout).toBe(nodeCheckpoint);
    },
  );

  test("what clients wrote to the access context of a released file grants nothing in its copies", async () => {
    const at = (name: string): string => `${folder.path}/${name}`;
    {
      const world = ledgerWorld();
      await append(world.ledger, accessContextId);
      mkdirSync(at("released"));
      using db = new Database(at("released/ledger.db"));
      migrate(db, "released", migrations.slice(0, 5));
      for (const { rows, heads } of world.store.commits) {
        for (const { log, sequence, key, contentHash, wire } of rows)
          db.run("INSERT INTO entry VALUES (?, ?, NULL, CAST(? AS BLOB), ?, ?)", [
            log,
            sequence,
            key,
            contentHash,
            wire,
          ]);
        for (const { contextId, to } of heads)
          db.run("INSERT INTO context VALUES (CAST(? AS BLOB), ?, ?, ?, ?, ?, ?, 0)", [
            contextId,
            to.log,
            to.latest,
            to.lamport,
            to.appendedAtNs,
            to.bytes,
            to.createdAtNs,
          ]);
      }
    }
    let from = "released";
    for (const to of ["upgraded", await database().newDatabase(), "last"]) {
      expect(await copy(from, to)).toMatchObject({ code: 0 });
      from = to;
    }
    using db = new Database(at("last/ledger.db"));
    expect(db.query("SELECT latest FROM inherited_access").values()).toEqual([[1]]);
  });

  test("a repeated copy erases what was erased since", async () => {
    const [from, to, url] = [
      `${folder.path}/erasing`,
      `${folder.path}/erased`,
      await database().newDatabase(),
    ];
    for (const isKept of [true, false]) {
      await using server = await serve(from);
      const client = createLedgerClient({ url: server.url });
      await (isKept ? client.append("a", "k", "doomed") : client.erase("a", "all"));
      await stop(server);
      for (const target of [to, url])
        expect(await copy(from, target, "--keep-source")).toMatchObject({ code: 0 });
      expect(filesWith(to, "doomed").length > 0).toBe(isKept);
      expect(await database().sql("SELECT 1 FROM ledger.entry WHERE wire LIKE '%doomed%'", url)).toHaveLength(
        Number(isKept),
      );
    }
  });

  test("leaves another ledger alone, and takes a mistyped address for no directory", async () => {
    const url = await database().newDatabase();
    await using other = await serve(url);
    await appendOnce(other, "other");
    await stop(other);
    expect((await copy(source, url)).stderr).toContain("the target holds another ledger");
    expect((await copy(url, url.replace("postgres:", "postgresql:"))).stderr).toContain(
      "it is the target too",
    );
    expect(await database().sql("SELECT is_copying FROM ledger.ledger", url)).toEqual([[false]]);
    expect((await copy(source, "postgress://h/db")).code).toBe(2);
  });

  test("takes no key of another ledger, and keeps a newer one that the target has", async () => {
    await run("keygen", "--key-file", "foreign.key");
    expect((await copy(source, "keyed", "--key-file", "foreign.key")).stderr).toContain(
      "key of another ledger",
    );
    cpSync(source, `${folder.path}/keyed`, { recursive: true });
    const rotated = await run("keygen", "--data", "keyed", "--rotate");
    expect((await copy(source, "keyed")).stdout).toContain("\t0 new");
    expect((await run("key", "--data", "keyed")).stdout).toBe(rotated.stdout);
  });

  test("fails if a process that seemed gone writes to the source meanwhile", async () => {
    const from = await database().newDatabase();
    await using silent = await openAt(from);
    await append(
      ledgerWorld({ store: new FaultyStore({ ...silent.store, query: async () => [] }) }).ledger,
      "c",
    );
    const progress = async (): Promise<void> => void (await silent.store.commit({ rows: [], heads: [] }));
    const request = { from, to: `${folder.path}/overtaken`, keyFile: undefined, progress };
    await expect(copyLedger(request, { workerUrl, env: {} }, hasher)).rejects.toThrow("another process uses");
  });

  test.each([
    ["serve", "--data"],
    ["serve", "--"],
    ["verify", "--data"],
  ])("%s %s refuses an address, and hides its password", async (command, flag) => {
    const { code, stderr } = await run(command, flag, "postgres://u:secret@h/db");
    expect(code).not.toBe(0);
    expect(stderr).toContain("u:***@h");
    expect(stderr).not.toContain("secret");
  });

  test("finds a changed byte in the source, and one in the target", async () => {
    const url = await database().newDatabase();
    cpSync(source, `${folder.path}/damaged`, { recursive: true });
    const db = new Database(`${folder.path}/damaged/ledger.db`);
    withEntryTable(db, () => db.run("UPDATE entry SET content_hash = zeroblob(32) WHERE sequence = 8500"));
    db.close(true);
    expect((await copy("damaged", url)).stderr).toContain(
      'entry 8500 of context "long" is damaged in the source',
    );
    await database().sql("UPDATE ledger.entry SET wire = set_byte(wire, 5, 33) WHERE sequence = 7", url);
    expect((await copy(source, url)).stderr).toContain('the copy of context "long" does not verify: entry 7');
  });
});
