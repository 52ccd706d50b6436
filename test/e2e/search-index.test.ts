/** The search index of the executable: in its files, across kills, and as the operator sees it. */

import { Database } from "bun:sqlite";
import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { decodeManifest } from "../../src/indexes/derived/manifest.ts";
import { writeSigns } from "../../src/indexes/search/segments/format/vector-records.ts";
import { caughtUp, segmentsWithWord, type StoredRows, storedRows } from "../derived/stored-words.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { fileContents, patternsIn } from "../support/file-contents.ts";
import { hasher } from "../support/ledger-world.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";

function indexIn(data: string): { readonly seed: number; readonly rows: StoredRows } {
  using db = new Database(`${data}/ledger.db`, { readonly: true });
  const manifest = db.query("SELECT manifest FROM index_state WHERE name = 'search'").values()[0]?.[0];
  return {
    seed: decodeManifest(manifest as Uint8Array, hasher)?.seed ?? 0,
    rows: storedRows(db.query("SELECT segment, number, bytes FROM index_row").values()),
  };
}

test("after an erasure no row has the hash of the word, and no file has the vector or the rows that had them", async () => {
  await using server = await startServerProcess();
  const client = createLedgerClient({ url: server.url });
  const keptVector = Buffer.alloc(384, "kept");
  const erasedVector = Buffer.concat(
    ["1", "2", "3", "4", "5", "6"].map((part) => Buffer.from(Bun.SHA512.hash(part, "hex"), "hex")),
  );
  const metadataOf = (vector: Buffer): Record<string, string> => ({
    vector: vector.toString("base64"),
    "vector-model": "m",
  });
  await client.appendBatch("c", [
    { key: "k", payload: "a harmless remark", metadata: metadataOf(keptVector) },
    { key: "k", payload: "zanzibar", metadata: metadataOf(erasedVector) },
  ]);
  await caughtUp(server.url, 2);
  const before = indexIn(server.data);
  expect(await segmentsWithWord(before.rows, [before.seed], "zanzibar")).toHaveLength(1);
  // Hashes are stored as differences, so the files are searched for every piece of the rows that the new rows lack.
  const pieces = before.rows.all.flatMap((row) =>
    Array.from(row.subarray(11), (_, at) => row.subarray(at, at + 12)),
  );
  expect(patternsIn(fileContents(server.data).values(), pieces)).not.toEqual([]);
  const signs = Buffer.alloc(erasedVector.length / 8);
  writeSigns(new Int8Array(erasedVector), signs, 0);
  const traces = [
    erasedVector.subarray(0, 16),
    signs.subarray(0, 16),
    Buffer.from(erasedVector.toString("base64", 0, 24)),
  ];
  expect(patternsIn(fileContents(server.data).values(), traces)).toHaveLength(3);

  expect((await client.erase("c", 2)).pending).toEqual([]);
  await server.kill();
  const left = patternsIn(fileContents(server.data).values(), pieces);
  const { seed, rows } = indexIn(server.data);
  expect(left.filter((piece) => !rows.all.some((row) => row.includes(piece)))).toEqual([]);
  expect(await segmentsWithWord(rows, [seed], "zanzibar")).toEqual([]);
  expect(patternsIn(fileContents(server.data).values(), traces)).toEqual([]);
  expect(rows.all.some((row) => row.includes(keptVector))).toBe(true);
  expect(await segmentsWithWord(rows, [seed], "harmless")).toHaveLength(1);
});

test("a ledger without an index is indexed in the background, across a kill, and shows its progress", async () => {
  using folder = temporaryDirectory();
  const data = `${folder.path}/data`;
  const entries = 30_000;
  {
    await using server = await startServerProcess({ data, flags: ["--index", "none"] });
    const client = createLedgerClient({ url: server.url });
    const batch = Array.from({ length: 1000 }, (_, i) => ({ key: "k", payload: `entry ${i}` }));
    for (let context = 0; context < entries / batch.length; context += 1)
      await client.appendBatch(`c/${context}`, batch);
    const status = () => runExecutable(["status", "--url", server.url]);
    await until("status says so", async () => (await status()).stdout.includes("[+]search-index off\n"));
  }
  {
    await using server = await startServerProcess({ data });
    await until("the log tells of it", () =>
      server.stderr().includes("an index is catching up in the background"),
    );
    await until("a segment is stored", async () => {
      const report = await (await fetch(`${server.url}/readyz?verbose`)).json();
      return (report as { searchIndex: { segments: number } }).searchIndex.segments > 0;
    });
  }
  await using server = await startServerProcess({ data });
  const { segments } = await caughtUp(server.url, entries);
  const { hits, complete } = await createLedgerClient({ url: server.url }).search("777", { limit: 100 });
  expect([complete, new Set(hits.map(({ context }) => context)).size, hits.length]).toEqual([true, 30, 30]);
  await until(
    "no other rows are left",
    async () => (await indexIn(data).rows.segments("")).length <= segments,
  );
});
