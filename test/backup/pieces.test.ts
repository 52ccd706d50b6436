import { fromJsonString, toJsonString } from "@bufbuild/protobuf";
import { describe, expect, test } from "bun:test";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import type { BackupServer, Progress } from "../../src/record/backup/backup-ports.ts";
import { leftoverPieces, ofKind } from "../../src/record/backup/file-names.ts";
import { fillStore } from "../../src/record/backup/fill-store.ts";
import { formatManifest } from "../../src/record/backup/manifest.ts";
import type { Place } from "../../src/record/backup/places/place.ts";
import { ManifestSchema } from "../../src/gen/converge/backup/v1/files_pb.ts";
import { erase, shape } from "../erasure/erasing.ts";
import { photoNamed } from "../store/repeating-rows.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, appendMany, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { createMemoryStore } from "../support/memory-store.ts";
import { unpacked } from "./backup-world.ts";
import { failureText, fileNames, type MemoryServer, memoryServer, quiet } from "./memory-server.ts";
import { sha256Hex } from "../../src/system/sha256.ts";

/** Restores and verifies the backup, and returns the shape of context `c`. */
async function restored(server: MemoryServer, progress: Progress = quiet): Promise<string> {
  const store = createMemoryStore();
  await fillStore({ backup: await server.open(), store, hasher, progress });
  return await shape(ledgerWorld({ store: new FaultyStore(store) }).ledger, "c");
}

/** Runs a backup that fails after its pieces, and returns the names of those that stay. */
async function failLate(
  server: MemoryServer,
  error: Error,
  calls: Partial<BackupServer> = {},
): Promise<string[]> {
  const write: Place["write"] = (name, bytes) =>
    name.endsWith(".index") ? Promise.reject(error) : server.place.write(name, bytes);
  expect(await failureText(server.take({ calls, place: { write } }))).toContain(error.message);
  return leftoverPieces(await server.place.list()).map(({ name }) => name);
}

test("a piece has a photo once, however far apart its repeats are", async () => {
  using server = await memoryServer();
  const photo = photoNamed("photo", 1_800_000);
  for (const contextId of ["a", "b", "d"]) await append(server.ledger, contextId, { payload: photo });
  expect((await server.take()).bytes).toBeWithin(1_800_000, 2_000_000);
});

describe("the pieces of a failed run", () => {
  const gaveUp = new Error("gave up");

  test.each([false, true])("are reused (after an earlier backup: %p)", async (hasEarlier) => {
    using server = await memoryServer();
    if (hasEarlier) await server.take();
    await append(server.ledger, "c", { payload: "p3" });
    await failLate(server, gaveUp);
    await append(server.ledger, "c", { payload: "p4" });
    const kept = await failLate(server, gaveUp);
    expect(kept).toHaveLength(2);
    expect(await server.take()).toMatchObject({ added: hasEarlier ? 2 : 4 });
    expect((await server.open()).manifest.pieces.map(({ name }) => name)).toEqual(
      expect.arrayContaining(kept),
    );
    expect(await restored(server)).toBe("p1 p2 p3 p4");
  });

  test("lose the entries that were erased since", async () => {
    using server = await memoryServer();
    await append(server.ledger, "c", { payload: "erased-entry" });
    await failLate(server, gaveUp);
    await erase(server.ledger, "c", 3);
    await server.take();
    expect(unpacked(server.place.name)).not.toContain("erased-entry");
    expect(await restored(server)).toBe("p1 p2 - R");
  });

  test.each(["changed", "of another history", "longer", "of a run that may delete them"])(
    "are not reused if they are %s",
    async (kind) => {
      using server = await memoryServer();
      using other = await memoryServer();
      await append(server.ledger, "c", { payload: "p3" });
      await appendMany(other.ledger, "c", kind === "longer" ? 2 : 1, "other");
      const isForeign = kind === "of another history" || kind === "longer";
      const [name] = await failLate(server, gaveUp, isForeign ? other.calls : {});
      const path = `${server.place.name}/${name}`;
      if (kind === "changed") {
        const piece = Bun.zstdDecompressSync(readFileSync(path));
        piece.write("p9", piece.indexOf("p3"));
        writeFileSync(path, Bun.zstdCompressSync(piece));
      } else if (!isForeign) renameSync(path, path.replace(/-0+(\d\.piece)$/, "-$1"));
      await server.take();
      expect((await fileNames(server.place)).filter((one) => one.startsWith("000001"))).toEqual([]);
      expect(await restored(server)).toBe("p1 p2 p3");
    },
  );

  test("are deleted if the disk is full", async () => {
    using server = await memoryServer();
    const cause = Object.assign(new Error("full"), { code: "ENOSPC" });
    await failLate(server, new Error("no space", { cause }));
    expect(await fileNames(server.place)).toEqual([]);
  });
});

describe("small pieces", () => {
  /** Rewrites the manifest as the versions do that record no sizes. */
  async function forgetSizes({ place, calls, nodeId }: MemoryServer): Promise<void> {
    const name = ofKind(await place.list(), "manifest").at(-1)?.name ?? "";
    const manifest = fromJsonString(
      ManifestSchema,
      readFileSync(`${place.name}/${name}`, "utf8").split("\n")[1] ?? "",
    );
    for (const piece of manifest.pieces) [piece.entries, piece.unpackedBytes] = [0, 0];
    const json = toJsonString(ManifestSchema, manifest);
    const { note } = await calls.signBackup({ nodeId, manifestSha256: Uint8Array.fromHex(sha256Hex(json)) });
    await place.write(name, formatManifest(json, note));
  }

  test.each([true, false])("of many runs are merged (sizes recorded: %p)", async (hasSizes) => {
    using server = await memoryServer();
    const counts: number[] = [];
    for (let run = 3; run < 19; run += 1) {
      await append(server.ledger, "c", { payload: `p${run}` });
      await server.take();
      if (!hasSizes) await forgetSizes(server);
      counts.push(ofKind(await server.place.list(), "piece").length);
    }
    expect(counts).toEqual([2, 4, 6, 8, 10, 12, 14, 2, 4, 6, 8, 10, 12, 14, 2, 4]);
    await erase(server.ledger, "c", 5);
    await server.take();
    expect(await restored(server)).toBe(await shape(server.ledger, "c"));
  });

  test("are merged before a large one, which stays", async () => {
    using server = await memoryServer();
    await server.take();
    await append(server.ledger, "c", { payload: "p3" });
    await server.take();
    for (let i = 0; i < 2; i += 1) await append(server.ledger, "d", { payload: new Uint8Array(2_200_000) });
    await server.take();
    const pieces = (await server.open()).manifest.pieces.filter(({ first }) => first?.contextId !== "");
    expect(pieces.map(({ entries }) => entries)).toEqual([3, 2]);
    expect(await restored(server)).toBe("p1 p2 p3");
  });

  test("may be merged while a restore reads the backup", async () => {
    using server = await memoryServer();
    const grow = async (): Promise<unknown> => append(server.ledger, "d").then(() => server.take());
    for (let run = 0; run < 7; run += 1) await grow();
    let merging: Promise<unknown> | undefined;
    expect(await restored(server, async () => void (await (merging ??= grow())))).toBe("p1 p2");
  });
});
