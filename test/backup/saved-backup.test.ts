import { expect, spyOn, test } from "bun:test";
import { FileWriter } from "../../src/record/backup/file-writer.ts";
import { ValueSharer } from "../../src/record/backup/values/value-sharer.ts";
import { formatManifest, parseManifest } from "../../src/record/backup/manifest.ts";
import { openBackup, readPacked } from "../../src/record/backup/saved-backup.ts";
import { limits } from "../../src/core/limits.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { PieceSchema } from "../../src/gen/converge/backup/v1/files_pb.ts";
import { append, factsOf, hasher } from "../support/ledger-world.ts";
import { failureText, fileNames, type MemoryServer, memoryServer } from "./memory-server.ts";
import { sha256Hex } from "../../src/system/sha256.ts";

/** Takes a backup, and returns the name of a file of one kind. */
async function savedFile(server: MemoryServer, kind: string): Promise<string> {
  await server.take();
  return (await fileNames(server.place)).find((name) => name.endsWith(kind)) ?? "";
}

/** Returns a manifest that the server has signed, with changed fields in its source. */
async function manifestWith({ calls, nodeId }: MemoryServer, fields: object): Promise<Uint8Array> {
  const { checkpoint, verifierKeys } = (await calls.beginBackup({})).source ?? {};
  const json = JSON.stringify({ source: { nodeId, checkpoint, verifierKeys, ...fields } });
  const { note } = await calls.signBackup({ nodeId, manifestSha256: Uint8Array.fromHex(sha256Hex(json)) });
  return formatManifest(json, note);
}

test("pieces without a manifest are damage, unless a first backup was cut off", async () => {
  using server = await memoryServer();
  const { place } = server;
  await place.remove([await savedFile(server, ".manifest")]);
  expect(await factsOf(server.open())).toMatchObject({ reason: "BACKUP_DAMAGED", value: "*.manifest" });
  await place.remove(await fileNames(place));
  const write: typeof place.write = (name, bytes) =>
    name.endsWith(".manifest") ? Promise.reject(new Error("cut off")) : place.write(name, bytes);
  expect(await failureText(server.take({ place: { write } }))).toContain("cut off");
  expect(await openBackup(place, await place.list(), hasher)).toBeUndefined();
});

test("a piece that is cut or missing is named when the backup is opened", async () => {
  using server = await memoryServer();
  const name = await savedFile(server, ".piece");
  await server.place.write(name, new Uint8Array(3));
  expect(await failureText(server.open())).toContain(`${name}: it has 3 bytes instead of`);
  await server.place.remove([name]);
  expect(await failureText(server.open())).toContain(`${name}: it is missing`);
});

test("a file that is deleted after the listing is no damage", async () => {
  using server = await memoryServer();
  const name = await savedFile(server, ".index");
  const files = await server.place.list();
  await server.place.remove([name]);
  expect(await failureText(openBackup(server.place, files, hasher))).toContain(`${name} was deleted`);
});

test("a manifest above the size limit is not read", async () => {
  using server = await memoryServer();
  const name = await savedFile(server, ".manifest");
  const read = spyOn(server.place, "read");
  const files = [{ name, bytes: limits.backupFileBytesMax + 1, modifiedMs: 0 }];
  expect(await factsOf(openBackup(server.place, files, hasher))).toMatchObject({
    reason: "BACKUP_DAMAGED",
    value: name,
  });
  expect(read).not.toHaveBeenCalled();
});

test("a file is not unpacked beyond the size limit", async () => {
  using server = await memoryServer();
  const packed = Bun.zstdCompressSync(new Uint8Array(limits.backupFileBytesMax + 1), { level: 1 });
  using sharer = new ValueSharer(server.place, []);
  const file = await new FileWriter(server.place, "000001-01234567", sharer).file("piece", packed);
  expect(await failureText(readPacked(server.place, file, PieceSchema))).toContain(
    `larger than ${limits.backupFileBytesMax} bytes`,
  );
});

test("a manifest of a later format is refused as such", () => {
  expect(() => parseManifest(encodeUtf8("converge-ledger-backup 3 00\n"), hasher)).toThrow("a later version");
});

test("a signed manifest is refused if its node id is malformed", async () => {
  using server = await memoryServer();
  const bytes = await manifestWith(server, { nodeId: "01" });
  expect(() => parseManifest(bytes, hasher)).toThrow("names no ledger");
});

test("a signed manifest is refused if another key has signed its checkpoint", async () => {
  using server = await memoryServer();
  using other = await memoryServer();
  const bytes = await manifestWith(server, {
    checkpoint: (await other.calls.beginBackup({})).source?.checkpoint,
  });
  expect(() => parseManifest(bytes, hasher)).toThrow("does not verify");
});

test("a signed manifest is refused if its checkpoint is not of a log of logs", async () => {
  using server = await memoryServer();
  await append(server.ledger, "a b");
  const { note } = await server.ledger.integrity.checkpoint({ kind: "context", contextId: "a b" });
  const bytes = await manifestWith(server, { checkpoint: note });
  expect(() => parseManifest(bytes, hasher)).toThrow("of no log of logs");
});
