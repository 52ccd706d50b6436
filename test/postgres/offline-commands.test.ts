import { expect, test } from "bun:test";
import { existsSync, mkdirSync } from "node:fs";
import { type CopyResult, copyLedger } from "../../src/record/copy/copy-ledger.ts";
import { openTarget } from "../../src/record/copy/places.ts";
import { isPostgresUrl } from "../../src/core/postgres-url.ts";
import { changeKeys } from "../../src/server/node-key-tools.ts";
import { Postgres } from "../../src/record/store/postgres/postgres-store.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { until } from "../support/until.ts";
import { describePostgres, openAt } from "./with-postgres.ts";

const access = { workerUrl, env: {} };
const key = new Uint8Array(32).fill(1);
const claim = { name: "n", publicKeys: [key], retired: [], keyFile: "key", describe: () => "{}" };

function copy(from: string, to: string, keepsSource = false): Promise<CopyResult> {
  return copyLedger({ from, to, keepsSource, keyFile: undefined, progress: async () => {} }, access, hasher);
}

/** Returns "starts", or why a server does not. */
async function start(place: string): Promise<string> {
  try {
    if (isPostgresUrl(place)) {
      await using opened = await openAt(place);
      await opened.postgres.serve({ ...claim, publicKeys: await keysOf(opened.postgres) });
    } else await (await openSqliteStore({ directory: place, workerUrl })).close();
    return "starts";
  } catch (error) {
    return (error as Error).message;
  }
}

async function keysOf(postgres: Postgres): Promise<Uint8Array[]> {
  const rows = await postgres.execute<[string]>("SELECT unnest(keys) FROM ledger.ledger");
  return rows.length === 0 ? [key] : rows.map(([text]) => Uint8Array.fromHex(text));
}

async function keygenRestored(place: string, keyFile: string): Promise<void> {
  const config = { data: place, logName: "l", nodeName: "n", keyFile };
  await changeKeys({ ...config, data: `${keyFile}.data` }, "make", hasher);
  const address = { url: place, env: {} };
  const postgres = isPostgresUrl(place) ? new Postgres({ address, mayCreate: false }) : undefined;
  await changeKeys({ ...config, postgres }, "restored", hasher);
}

describePostgres("offline commands", (server) => {
  test.each(["directory", "database"])(
    "a %s that was copied is not served until it is taken back",
    async (kind) => {
      using folder = temporaryDirectory();
      const source = kind === "database" ? await server().newDatabase() : `${folder.path}/source`;
      const target = `${folder.path}/tärget's`;
      const moved = (to: string): unknown => expect.stringContaining(`has moved to ${to},`);
      const starts = async (): Promise<unknown[]> => [await start(source), await start(target)];
      await start(source);

      await copy(source, target, true);
      expect(await starts()).toEqual(["starts", moved(source)]);
      await copy(source, target);
      expect(await starts()).toEqual([moved(target), "starts"]);
      {
        await using asTarget = await openTarget(source, access);
        expect(await asTarget.isUnfinished()).toBe(false);
      }
      expect(await copy(source, target)).toMatchObject({ added: 0 });
      await expect(copy(source, `${folder.path}/second`)).rejects.toThrow("a second copy would sign");

      await copy(target, source);
      expect(await starts()).toEqual(["starts", moved(source)]);

      await copy(source, target);
      await keygenRestored(source, `${folder.path}/key`);
      expect(await starts()).toEqual(["starts", "starts"]);
      if (kind === "directory") expect(existsSync(`${source}/new-generation`)).toBe(true);
      else expect(await server().sql("SELECT ledger.generation() > 1", source)).toEqual([[true]]);
    },
  );

  test("a directory that cannot be marked is copied, and the result says so", async () => {
    using folder = temporaryDirectory();
    const [from, to] = [`${folder.path}/source`, `${folder.path}/target`];
    const store = await openSqliteStore({ directory: from, workerUrl });
    await append(ledgerWorld({ store: new FaultyStore(store) }).ledger, "c");
    await store.close();
    // Unlike a mode, this stops root too.
    const progress = async (): Promise<void> => void mkdirSync(`${from}/moved`, { recursive: true });
    const result = await copyLedger({ from, to, keyFile: undefined, progress }, access, hasher);
    expect(result.sourceNotMarked).toContain("EISDIR");
    expect(await start(to)).toBe("starts");
  });

  test("nothing is changed under a server", async () => {
    const url = await server().newDatabase();
    await using running = await openAt(url);
    await running.postgres.serve(claim);
    await using command = await openAt(url);
    const { postgres } = command;
    const other = new Uint8Array(32);
    for (const change of [
      () => postgres.beginGeneration([other]),
      () => postgres.beginCopy(other, [other]),
      () => postgres.markMoved("elsewhere"),
    ])
      await expect(change()).rejects.toThrow("stop all of its servers");
    expect(
      await server().sql("SELECT keys, is_copying, ledger.generation()::int FROM ledger.ledger", url),
    ).toEqual([[[key.toHex()], false, 1]]);
  });

  test("a server that was away while its key was replaced does not go on", async () => {
    const url = await server().newDatabase();
    const details: string[] = [];
    const notices = {
      raise: (_: string, { detail }: { detail: string }) => void details.push(detail),
      clear() {},
    };
    const postgres = new Postgres({ address: { url, env: {} }, mayCreate: true, notices });
    await using _ = await postgres.open();
    await postgres.serve(claim);
    await server().sql("UPDATE ledger.ledger SET keys = '{00}'", url);
    await until("it says why", () => details.some((detail) => detail.includes("has got another key")));
    expect(postgres.reading.primary).toBeUndefined();
  });
});
