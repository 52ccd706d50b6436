import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import type { Commit, Head, HeadChange, NewRow } from "../../src/record/ledger/store-port.ts";
import { packCommit, unpackCommit } from "../../src/record/store/packed-commit.ts";
import { seal } from "../../src/record/store/checksum.ts";
import { lastOf } from "../../src/record/store/entries/frame.ts";
import { rowsOf } from "../../src/record/store/entries/stored-block.ts";
import { anyCodePoint } from "../support/any-code-point.ts";

const safe = fc.maxSafeNat();
const text = fc.string({ unit: anyCodePoint, maxLength: 200 });
const int64 = fc.bigInt({ min: 0n, max: 2n ** 63n - 1n });
const head: fc.Arbitrary<Head> = fc.record({
  log: safe,
  latest: safe,
  lamport: int64,
  appendedAtNs: int64,
  bytes: safe,
  createdAtNs: int64,
});
const row: fc.Arbitrary<NewRow> = fc.record({
  log: safe,
  sequence: safe,
  key: text,
  findableId: fc.option(text, { nil: undefined }),
  contentHash: fc.uint8Array({ maxLength: 40 }),
  wire: fc.uint8Array({ maxLength: 300 }),
});
const headChange: fc.Arbitrary<HeadChange> = fc.record({
  contextId: text,
  from: fc.option(head, { nil: undefined }),
  to: head,
});
const commit = fc.record({
  rows: fc.array(row, { maxLength: 20 }),
  heads: fc.array(headChange, { maxLength: 5 }),
  marks: fc.array(fc.record({ log: safe, size: safe }), { maxLength: 5 }),
});

/** What unpacking must give, worked out without packing. */
const unpacked = ({ rows, heads }: Pick<Commit, "rows" | "heads">) => ({
  rows: rows.toSorted((a, b) => a.log - b.log),
  heads: heads.map(({ contextId, from, to }) => ({
    id: encodeUtf8(contextId),
    from: from && baseOf(from),
    to,
  })),
});

const baseOf = ({ log, latest, bytes }: Head) => ({ log, latest, bytes });

describe("packCommit() and unpackCommit()", () => {
  test("give back any commit, also from a buffer that was used before", async () => {
    let spare: ArrayBufferLike = new SharedArrayBuffer(2 ** 16);
    await fc.assert(
      fc.property(commit, (sample) => {
        spare = packCommit(sample, spare);
        const { blocks, heads, marks } = unpackCommit(spare);
        expect(marks).toEqual(sample.marks);
        for (const block of blocks) seal(block.frame, lastOf(block));
        expect({ rows: blocks.flatMap(rowsOf), heads }).toEqual(unpacked(sample));
      }),
      { numRuns: 200, seed: 3 },
    );
  });

  test("use the spare buffer only if the commit fits", () => {
    const spare = new ArrayBuffer(100);
    const empty = { rows: [], heads: [] };
    const large = { log: 1, sequence: 1, key: "k", findableId: undefined, contentHash: new Uint8Array(32) };
    expect(packCommit(empty, spare)).toBe(spare);
    expect(packCommit({ rows: [{ ...large, wire: new Uint8Array(100) }], heads: [] }, spare)).not.toBe(spare);
  });
});
