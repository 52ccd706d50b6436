import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { seal } from "../../src/record/store/checksum.ts";
import { type Block, checkFrame } from "../../src/record/store/entries/frame.ts";
import { toBlocks } from "../../src/record/store/entries/packed-blocks.ts";
import { rowsOf } from "../../src/record/store/entries/stored-block.ts";
import { unlessDamaged } from "../../src/record/store/sqlite-failure.ts";
import { sampleRow } from "../store/sample-rows.ts";

const rows = [1, 2, 3, 4, 5, 6].map((n) =>
  sampleRow(1, n, { key: `k${n % 3}`, id: `id${n}`, wireBytes: 9 * n }),
);
const [block] = toBlocks(rows) as [Block];
seal(block.frame, rows.length);
const options = { seed: 7, numRuns: 1000 };

function flipped(bits: readonly number[]): Uint8Array {
  return bits.reduce(
    (bytes, bit) => bytes.with(bit >> 3, (bytes[bit >> 3] ?? 0) ^ (1 << (bit & 7))),
    block.frame,
  );
}

test("any one flipped bit of a frame is noticed, and costs no entry", () => {
  for (let bit = 0; bit < 8 * block.frame.length; bit += 1) {
    expect(checkFrame(flipped([bit]), 6, 6)).toBe("corrected");
    expect(rowsOf({ ...block, frame: flipped([bit]) })).toEqual(rows);
  }
});

test("a block that is changed more is damage", async () => {
  const other = fc.oneof(fc.uint8Array(), fc.string(), fc.integer(), fc.constant(null));
  const changes = fc.oneof(
    fc.record({ frame: fc.uniqueArray(fc.nat(8 * block.frame.length - 1), { minLength: 2 }).map(flipped) }),
    ...["frame", "hashes", "wires"].map((column) => fc.record({ [column]: other })),
    fc.record({ sequence: fc.integer({ min: 2, max: 1000 }) }),
    fc
      .integer({ min: -3, max: 70 })
      .filter((count) => count !== 6)
      .map((count) => ({ count, sequence: 7 - count })),
  );
  await fc.assert(
    fc.property(changes, (change) => {
      expect(
        unlessDamaged(() => rowsOf({ ...block, frame: block.frame.slice(), ...change })),
      ).toBeUndefined();
    }),
    options,
  );
});

test("any frame with a right checksum is read or is damage", async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(8 * block.frame.length - 1), { minLength: 1 }).map(flipped), (frame) => {
      seal(frame, 6);
      expect(unlessDamaged(() => rowsOf({ ...block, frame })) ?? rows).toHaveLength(6);
    }),
    options,
  );
});
