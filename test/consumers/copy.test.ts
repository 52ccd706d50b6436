/** `copy` carries consumers: each goes on with the entries that it had not handled. */

import { Database } from "bun:sqlite";
import { expect, setDefaultTimeout, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { describePostgres } from "../postgres/with-postgres.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { releaseTest } from "../support/release-tier.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { patienceMs } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

type Client = ReturnType<typeof createLedgerClient>;

/** A ledger that moves from place to place, and the entries that each of its consumers has not handled. */
class MovingLedger {
  readonly unhandled = new Map<string, { readonly prefix: string; entries: string[] }>();
  readonly #random = new SeededRandom(44, 1);
  readonly #keyFile: string;
  place: string;

  constructor(directory: string) {
    this.place = directory;
    this.#keyFile = `${directory}/node.key`;
  }

  /** Serves the ledger for `work`, and kills the server of a directory. */
  async serve(work: (client: Client, url: string) => Promise<void>): Promise<void> {
    const isDirectory = this.place.startsWith("/");
    const flags = ["--store", this.place, "--key-file", this.#keyFile];
    await using server = await startServerProcess(isDirectory ? { data: this.place } : { flags });
    await work(createLedgerClient({ url: server.url }), server.url);
    if (isDirectory) return await server.kill();
    server.signal("SIGTERM");
    await server.exited;
  }

  async copyTo(place: string, ...flags: string[]): Promise<string> {
    const args = ["copy", "--from", this.place, "--to", place, "--key-file", this.#keyFile, ...flags];
    const { code, stderr } = await runExecutable(args);
    expect({ code, stderr }).toMatchObject({ code: 0 });
    if (flags.length === 0) this.place = place;
    return stderr;
  }

  /** Appends at random, in between saving consumers at the newest entry. Runs to one context make changes that span positions. */
  async work(client: Client, round: string): Promise<void> {
    let contextId = "a/0";
    for (let step = 0; step < 30; step += 1) {
      if (this.#random.below(3) > 0) contextId = `${this.#random.pick(["a", "b"])}/${this.#random.below(4)}`;
      const batch = Array.from({ length: 1 + this.#random.below(3) }, (_, i) => `${round}-${step}-${i}`);
      await client.appendBatch(
        contextId,
        batch.map((payload) => ({ key: "k", payload })),
      );
      for (const { prefix, entries } of this.unhandled.values())
        if (contextId.startsWith(prefix)) entries.push(...batch);
      if (step % 3 !== 2) continue;
      const [name, prefix] = [`${round}-${step}`, this.#random.pick(["a/", "b/", "b/1", ""])];
      await client.consumers.save(name, { prefix, cursor: "now" });
      this.unhandled.set(name, { prefix, entries: [] });
    }
  }

  /** Runs each consumer to the end. Unless `isExact`, it may get more than it lacks. */
  async expectUnhandled(client: Client, isExact: boolean): Promise<void> {
    expect((await Array.fromAsync(await client.consumers.list())).length).toBe(this.unhandled.size);
    for (const [name, consumer] of this.unhandled) {
      const got: string[] = [];
      const onNotice = ({ kind }: { kind: string }): void => expect(kind).toBe("caught-up");
      await client.consume(name, { prefix: consumer.prefix, untilCaughtUp: true, onNotice }, ({ entry }) => {
        got.push(entry.text());
      });
      const counted = isExact ? got : got.filter((text) => consumer.entries.includes(text));
      expect([name, counted.toSorted()]).toEqual([name, consumer.entries.toSorted()]);
      consumer.entries = [];
    }
  }
}

async function movesThereAndBack(other: (folder: string) => Promise<string>): Promise<void> {
  using folder = temporaryDirectory();
  const ledger = new MovingLedger(`${folder.path}/first`);
  await ledger.serve((client) => ledger.work(client, "one"));
  expect(await ledger.copyTo(await other(folder.path))).toContain("copied the positions of 10 consumers\n");
  await ledger.serve(async (client) => {
    await ledger.expectUnhandled(client, true);
    await client.consumers.delete("one-2");
    ledger.unhandled.delete("one-2");
    await ledger.work(client, "two");
  });
  await ledger.copyTo(`${folder.path}/first`);
  await ledger.serve((client) => ledger.expectUnhandled(client, true));
}

test("consumers move to another directory and back", () =>
  movesThereAndBack(async (folder) => `${folder}/second`));

describePostgres("consumers", (database) => {
  releaseTest("move to a database and back", () => movesThereAndBack(() => database().newDatabase()));
  test("get causes before their effects from a copy in a database", () =>
    keepsCauses(async (ledger) => void (await ledger.copyTo(await database().newDatabase()))));
});

test("a consumer misses nothing in a target that was filled in advance, in another order", async () => {
  using folder = temporaryDirectory();
  const ledger = new MovingLedger(`${folder.path}/first`);
  await ledger.serve((client) => ledger.work(client, "one"));
  await ledger.copyTo(`${folder.path}/second`, "--keep-source");
  await ledger.serve(async (client) => {
    const { prefix, cursor } = await client.consumers.get("one-14");
    await client.consumers.delete("one-29");
    await client.consumers.save("one-29", { prefix, cursor });
    ledger.unhandled.set("one-29", { prefix, entries: [...(ledger.unhandled.get("one-14")?.entries ?? [])] });
    await ledger.work(client, "two");
  });
  expect(await ledger.copyTo(`${folder.path}/second`)).toContain("may get handled entries again");
  await ledger.serve((client) => ledger.expectUnhandled(client, false));
});

test.each([
  ["change", 'consumer "one-2" begins again at the oldest entry'],
  ["consumer", "the consumers of the source are damaged"],
])("a source whose table %s is damaged is copied, and the loss of positions is told", async (table, told) => {
  using folder = temporaryDirectory();
  const ledger = new MovingLedger(`${folder.path}/first`);
  await ledger.serve((client) => ledger.work(client, "one"));
  overwriteRootPage(dataPaths(ledger.place).ledger, table);
  const stderr = await ledger.copyTo(`${folder.path}/second`);
  expect(stderr).toContain(told);
  expect(stderr).not.toContain("copied the positions");
});

/** Appends entries with causes at random, moves the ledger, and follows it from the beginning. */
async function keepsCauses(move: (ledger: MovingLedger, folder: string) => Promise<void>): Promise<void> {
  using folder = temporaryDirectory();
  const ledger = new MovingLedger(`${folder.path}/first`);
  const random = new SeededRandom(45, 1);
  const all: string[] = [];
  await ledger.serve(async (client, url) => {
    for (let step = 0; step < 60; step += 1) {
      const causes = step > 5 && random.below(3) > 0 ? [random.pick(all.slice(-4))] : [];
      const { entry } = await client.append(`shop/${random.below(8)}`, "k", "", { causes });
      all.push(`${entry.context}@${entry.sequence}`);
      if (step === 30) await client.consumers.save("halfway", { cursor: "now" });
    }
    expect((await runExecutable(["backup", `${folder.path}/backup`, "--url", url])).code).toBe(0);
  });
  await move(ledger, folder.path);
  const seen = new Set<string>();
  await ledger.serve((client) =>
    client.consume("new", { prefix: "shop/", untilCaughtUp: true }, ({ entry }) => {
      expect(entry.causes.filter(({ context, sequence }) => !seen.has(`${context}@${sequence}`))).toEqual([]);
      seen.add(`${entry.context}@${entry.sequence}`);
    }),
  );
  expect(seen).toEqual(new Set(all));
}

test("a copy gives causes before their effects", () =>
  keepsCauses(async (ledger, folder) => void (await ledger.copyTo(`${folder}/second`))));

test("a restored ledger gives causes before their effects", () =>
  keepsCauses(async (ledger, folder) => {
    ledger.place = `${folder}/restored`;
    expect((await runExecutable(["restore", `${folder}/backup`, "--data", ledger.place])).code).toBe(0);
  }));

function overwriteRootPage(file: string, table: string): void {
  const db = new Database(file);
  db.run("PRAGMA wal_checkpoint(TRUNCATE)");
  const sql = "SELECT rootpage, page_size FROM sqlite_schema, pragma_page_size WHERE name = ?";
  const [[page, size]] = db.query(sql).values(table) as [[number, number]];
  db.close();
  writeFileSync(file, readFileSync(file).fill(0xff, (page - 1) * size, page * size));
}
