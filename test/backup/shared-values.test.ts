import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { describe, expect, spyOn, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { type Piece, PieceSchema } from "../../src/gen/converge/backup/v1/files_pb.ts";
import { leftoverPieces, ofKind } from "../../src/record/backup/file-names.ts";
import { fillStore } from "../../src/record/backup/fill-store.ts";
import { directoryPlace } from "../../src/record/backup/places/directory-place.ts";
import type { Place } from "../../src/record/backup/places/place.ts";
import { openBackup, readPacked, type SavedBackup } from "../../src/record/backup/saved-backup.ts";
import { hasValues, numbersIn } from "../../src/record/backup/values/piece-values.ts";
import { ScratchError, ScratchTable } from "../../src/record/backup/values/scratch-table.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { erase, shape } from "../erasure/erasing.ts";
import { historiesOf, photoNamed, textNamed } from "../store/repeating-rows.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { createMemoryStore } from "../support/memory-store.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { sized, sizedLimitMs } from "../support/sized.ts";
import { testSeed } from "../support/test-seed.ts";
import { unpacked } from "./backup-world.ts";
import { failureText, type MemoryServer, memoryServer, quiet } from "./memory-server.ts";

function span({ ledger }: MemoryServer, contextId: string, payload: string): Promise<unknown> {
  return append(ledger, contextId, { key: "span", payload });
}

async function piecesOf(server: MemoryServer): Promise<Piece[]> {
  const { manifest } = await server.open();
  return await Array.fromAsync(manifest.pieces, (file) => readPacked(server.place, file, PieceSchema));
}

async function formatOf({ place }: MemoryServer): Promise<string | undefined> {
  const name = ofKind(await place.list(), "manifest").at(-1)?.name;
  return readFileSync(`${place.name}/${name}`, "utf8").split(" ")[1];
}

/** A chunk may end within a sample, so the one with the most copies counts. */
function copiesOf({ place }: MemoryServer, text: string): number {
  const files = unpacked(place.name);
  const samples = [0.4, 0.6].map((share) => text.slice(share * text.length).slice(0, 24));
  return Math.max(...samples.map((sample) => files.split(sample).length - 1));
}

async function restored(backup: SavedBackup): Promise<Ledger> {
  const store = createMemoryStore();
  await fillStore({ backup, store, hasher, progress: quiet });
  return ledgerWorld({ store: new FaultyStore(store) }).ledger;
}

/** The backup restores these contexts as the server has them, and has exactly the values that it refers to. */
async function expectWhole(server: MemoryServer, contextIds: Iterable<string>): Promise<void> {
  const ledger = await restored(await server.open());
  for (const id of contextIds)
    expect(Bun.hash(await shape(ledger, id)), id).toBe(Bun.hash(await shape(server.ledger, id)));
  const pieces = await piecesOf(server);
  const used = new Set(numbersIn(pieces.flatMap(({ payloads }) => payloads.flatMap(({ ranges }) => ranges))));
  expect(pieces.flatMap(({ valueNumbers }) => valueNumbers.map(Number))).toEqual(
    [...used].sort((a, b) => a - b),
  );
}

/** Runs a backup that fails after its pieces, and returns the names of those that stay. */
async function failLate(server: MemoryServer): Promise<string[]> {
  const write: Place["write"] = (name, bytes) =>
    name.endsWith(".manifest") ? Promise.reject(new Error("gave up")) : server.place.write(name, bytes);
  expect(await failureText(server.take({ place: { write } }))).toContain("gave up");
  return leftoverPieces(await server.place.list()).map(({ name }) => name);
}

/** Runs a backup in which each temporary table runs out of room at its fourth row. */
async function takeWithoutRoom(server: MemoryServer): Promise<void> {
  const ask: ScratchTable["ask"] = Reflect.get(ScratchTable.prototype, "ask");
  using _ = spyOn(ScratchTable.prototype, "ask").mockImplementation(function (
    this: ScratchTable,
    ...statement
  ) {
    if (Number(ask.call(this, "SELECT count(*) FROM scratch")) > 3) throw new ScratchError("no room");
    return ask.apply(this, statement);
  });
  await server.take();
}

test("photos are stored once, although their traces lie in different pieces", async () => {
  using server = await memoryServer();
  const photos = Array.from({ length: 5 }, (_, chat) => photoNamed(`${chat}`, 1_800_000));
  const traces = [0, 1].flatMap((turn) =>
    photos.map((photo, chat) => ({ id: `trace-${turn}-${chat}`, photo })),
  );
  for (const { id, photo } of traces) await span(server, id, `${id} ${photo}`);
  expect((await server.take()).bytes).toBeWithin(9_000_000, 9_300_000);
  expect((await piecesOf(server)).filter(({ values }) => values.length > 0)).toHaveLength(2);

  await erase(server.ledger, "trace-0-0");
  for (const turn of [0, 1]) await erase(server.ledger, `trace-${turn}-1`);
  await server.take();
  expect(photos.map((photo) => copiesOf(server, photo))).toEqual([1, 0, 1, 1, 1]);
  await expectWhole(server, ["trace-1-0", "trace-1-4"]);
});

test("a history is not stored again by each run, also after its pieces were merged", async () => {
  using server = await memoryServer();
  const traces: string[] = [];
  for (let turn = 0, history = ""; turn < 12; turn += 1) {
    traces.push(`trace-${turn}`);
    await span(server, `trace-${turn}`, `call ${turn} ${(history += textNamed(`turn ${turn}`))}`);
    await server.take();
  }
  // The first entry with a text keeps a copy of its own.
  expect(copiesOf(server, textNamed("turn 0"))).toBe(2);
  expect(copiesOf(server, textNamed("turn 3"))).toBe(1);
  await expectWhole(server, traces);
});

test("the first format stays while nothing is shared, and returns with the last reference", async () => {
  using server = await memoryServer();
  for (const name of ["a", "b"]) {
    await span(server, name, textNamed(name));
    await append(server.ledger, name, { payload: photoNamed("of no span") });
    await server.take();
  }
  expect(await formatOf(server)).toBe("1");
  await span(server, "photo", photoNamed("photo"));
  await server.take();
  expect(await formatOf(server)).toBe("2");
  await erase(server.ledger, "photo");
  await server.take();
  expect(await formatOf(server)).toBe("1");
  await expectWhole(server, ["a", "b", "photo"]);
});

test("a damaged value fails a restore, and a run that would refer to it, with the name of its file", async () => {
  using server = await memoryServer();
  await span(server, "first", photoNamed("photo"));
  await server.take();
  const { name } = (await server.open()).manifest.pieces.find(({ values }) => values !== undefined) ?? {};
  const bytes = readFileSync(`${server.place.name}/${name}`);
  writeFileSync(`${server.place.name}/${name}`, bytes.with(20_000, bytes.readUInt8(20_000) ^ 1));
  await span(server, "second", photoNamed("photo"));
  for (const work of [() => server.take(), () => expectWhole(server, [])])
    expect(await failureText(work())).toContain(`is damaged: ${name}`);
});

test("a run without room for temporary files stores repeats again", async () => {
  using server = await memoryServer();
  for (const id of ["first", "second"]) await span(server, id, photoNamed("photo"));
  await takeWithoutRoom(server);
  expect(copiesOf(server, photoNamed("photo"))).toBe(2);
  await expectWhole(server, ["first", "second"]);
});

// Never write these files again to make the test pass: users have such backups.
test("a backup of format 2, taken in two runs with an erasure between them, restores", async () => {
  const place = directoryPlace(`${import.meta.dir}/format-2`);
  const backup = (await openBackup(place, await place.list(), hasher)) ?? expect.unreachable();
  expect(backup.manifest.pieces.filter(hasValues)).toHaveLength(2);
  const ledger = await restored(backup);
  expect(await shape(ledger, "first")).toBe("- R");
  for (const id of ["second", "third"])
    expect(await shape(ledger, id)).toBe(`${textNamed(id, 1500)} ${photoNamed("pinned", 30_000)}`);
});

describe("a piece of a failed run", () => {
  const [earlier, later] = [photoNamed("earlier"), photoNamed("later")];

  async function withLeftover(): Promise<[MemoryServer, string]> {
    const server = await memoryServer();
    await span(server, "first", earlier);
    await server.take();
    await span(server, "second", `${earlier} ${later}`);
    const [name = ""] = await failLate(server);
    await span(server, "third", `again ${later}`);
    return [server, name];
  }

  async function isInBackup(server: MemoryServer, name: string): Promise<boolean> {
    return (await server.open()).manifest.pieces.some((file) => file.name === name);
  }

  test("is reused with its values and its references", async () => {
    const [made, name] = await withLeftover();
    using server = made;
    await server.take();
    expect([await isInBackup(server, name), copiesOf(server, earlier), copiesOf(server, later)]).toEqual([
      true,
      1,
      1,
    ]);
    await expectWhole(server, ["first", "second", "third"]);
  });

  test("is fetched again if there is no room to check it", async () => {
    const [made, name] = await withLeftover();
    using server = made;
    await takeWithoutRoom(server);
    expect(await isInBackup(server, name)).toBe(false);
    await expectWhole(server, ["first", "second", "third"]);
  });

  test.each<[string, (piece: Piece) => unknown]>([
    ["a changed value", ({ values }) => values.at(-1)?.fill(65)],
    ["a missing value", ({ values, valueNumbers }) => [values.pop(), valueNumbers.pop()]],
    [
      "a number that is taken",
      ({ values, valueNumbers }) => [values.unshift(Uint8Array.of(1)), valueNumbers.unshift(0n)],
    ],
  ])("is not reused with %s", async (_, change) => {
    const [made, name] = await withLeftover();
    using server = made;
    const path = `${server.place.name}/${name}`;
    const piece = fromBinary(PieceSchema, Bun.zstdDecompressSync(readFileSync(path)));
    change(piece);
    writeFileSync(path, Bun.zstdCompressSync(toBinary(PieceSchema, piece)));
    await server.take();
    expect(await isInBackup(server, name)).toBe(false);
    await expectWhole(server, ["first", "second", "third"]);
  });
});

const seed = testSeed(1);

test(
  `interleaved chats stay whole through erasures and failed runs, and erased ones leave nothing (seed ${seed})`,
  async () => {
    using server = await memoryServer();
    const random = new SeededRandom(seed);
    const instructions = textNamed("instructions", 6000);
    const chatNamed = (name: string) => ({ name, turns: historiesOf(name, 6), traces: [] as string[] });
    const chats = ["a", "b", "c"].map(chatNamed);
    const [traces, forgotten]: [string[], string[]] = [[], []];
    await server.take();
    for (let step = 0; step < sized(70, 400); step += 1) {
      const chat = random.pick(chats);
      const [turn, chance] = [chat.turns.shift(), random.below(10)];
      if (turn === undefined) {
        for (const id of chat.traces) await erase(server.ledger, id);
        forgotten.push(chat.name);
        chats[chats.indexOf(chat)] = chatNamed(`chat-${step}`);
      } else {
        const id = `trace-${random.below(1000)}-${step}`;
        await span(server, id, `${id} ${instructions} ${turn}`);
        for (const list of [traces, chat.traces]) list.push(id);
      }
      if (chance === 0 && chat.traces.length > 1 && turn !== undefined)
        await erase(server.ledger, chat.traces.shift() ?? "");
      if (chance === 1 || chance === 2) await failLate(server);
      if (chance === 2) await expectWhole(server, []);
      if (chance < 7) continue;
      await server.take();
      await expectWhole(server, traces);
      const texts = forgotten.splice(0).flatMap((name) => [photoNamed(name), textNamed(`${name} 0`, 3000)]);
      for (const text of texts) expect(copiesOf(server, text)).toBe(0);
    }
    expect(await formatOf(server)).toBe("2");
  },
  sizedLimitMs(120_000),
);
