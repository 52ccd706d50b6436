import { Database } from "bun:sqlite";
import { expect, spyOn, test } from "bun:test";
import { ValueReader } from "../../src/record/store/values/value-reader.ts";

/** The value 1 has the chunk 2 three times. */
function repeatedChunk() {
  const db = new Database(":memory:");
  db.run(`CREATE TABLE shared_value (id INTEGER PRIMARY KEY, chunk BLOB);
    CREATE TABLE shared_part (parent INTEGER, number INTEGER, child INTEGER);
    INSERT INTO shared_part VALUES (1, 0, 2), (1, 1, 2), (1, 2, 2)`);
  const reader = new ValueReader(db);
  return {
    store: (chunk: Uint8Array): unknown => db.run("REPLACE INTO shared_value VALUES (2, ?)", [chunk]),
    read(bytes: number): string | undefined {
      const target = new Uint8Array(bytes);
      return reader.fill(1, target) ? new TextDecoder().decode(target) : undefined;
    },
    [Symbol.dispose]: (): void => db.close(),
  };
}

test("a chunk that is repeated is decompressed once", () => {
  using value = repeatedChunk();
  value.store(Bun.zstdCompressSync("ab"));
  using decompress = spyOn(Bun, "zstdDecompressSync");
  expect([value.read(6), value.read(6)]).toEqual(["ababab", "ababab"]);
  expect(decompress).toHaveBeenCalledTimes(1);
});

test("a chunk that was just read is refused where it does not fit, and read again when it has changed", () => {
  using value = repeatedChunk();
  value.store(Bun.zstdCompressSync("ab"));
  expect([value.read(6), value.read(5)]).toEqual(["ababab", undefined]);
  value.store(Bun.zstdCompressSync("cd"));
  expect(value.read(6)).toBe("cdcdcd");
  value.store(Uint8Array.of(1, 2, 3));
  expect(value.read(6)).toBeUndefined();
});
