import { Database } from "bun:sqlite";
import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { hasTreeKind, zeroUnused } from "../../src/record/store/wipe/unused-bytes.ts";

test("of any page of the ledger file a wipe only zeroes bytes, and of an unsound one none", async () => {
  using db = new Database(":memory:");
  db.run(`CREATE TABLE t (text TEXT UNIQUE);
    WITH RECURSIVE n (i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 300) INSERT INTO t SELECT i || hex(zeroblob(i * i % 700)) FROM n;
    DELETE FROM t WHERE rowid % 3 = 0`);
  const file = db.serialize();
  const pages = Array.from({ length: file.length / 4096 }, (_, i) =>
    file.subarray(4096 * i, 4096 * (i + 1)),
  ).filter(hasTreeKind);
  const edits = fc.array(fc.tuple(fc.oneof(fc.nat(30), fc.nat(4095)), fc.nat(255)), { maxLength: 4 });
  await fc.assert(
    fc.property(fc.constantFrom(...pages), edits, (sound, changes) => {
      const before = Buffer.from(sound);
      for (const [at, byte] of changes) before[at] = byte;
      const page = Buffer.from(before);
      const outcome = zeroUnused(page);
      expect(page.equals(before)).toBe(outcome !== "changed");
      expect(page.every((byte, at) => byte === 0 || byte === before[at])).toBe(true);
      expect(zeroUnused(page)).toBe(outcome === "unsound" ? outcome : "clean");
    }),
    { numRuns: 2000 },
  );
});
