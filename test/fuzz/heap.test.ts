/** Digests, pointers and compressed wires, as a damaged file may have them. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { seal, sealed } from "../../src/record/store/checksum.ts";
import { toBlocks } from "../../src/record/store/entries/packed-blocks.ts";
import { DigestBuilder, parseDigest } from "../../src/record/store/heap/digest.ts";
import { type HeapRow, plainWires } from "../../src/record/store/heap/heap-rows.ts";
import {
  idHashAt,
  keyHashAt,
  placeOf,
  pointerBytes,
  positionAt,
  putPointer,
  sealPointers,
  unsealPointers,
} from "../../src/record/store/heap/pointers.ts";
import { Tail } from "../../src/record/store/heap/tail.ts";
import { unlessDamaged } from "../../src/record/store/sqlite-failure.ts";
import { sampleHead, sampleRow, sampleRows } from "../store/sample-rows.ts";

const anyColumn = fc.oneof(fc.uint8Array(), fc.string(), fc.integer(), fc.constant(null));
const large = fc.integer({ min: 1, max: 2 ** 46 });

function flipped(bytes: Uint8Array, bits: readonly number[]): Uint8Array {
  const copy = bytes.slice();
  for (const bit of bits) copy[bit >> 3] = (copy[bit >> 3] ?? 0) ^ (1 << (bit & 7));
  return copy;
}

/** Some bytes overwritten, and the end perhaps cut off. */
function edited(bytes: Uint8Array, placesMax = bytes.length): fc.Arbitrary<Uint8Array> {
  const edits = fc.array(fc.tuple(fc.nat(placesMax - 1), fc.nat(255)), { maxLength: 4 });
  return fc
    .tuple(edits, fc.option(fc.nat(bytes.length), { freq: 2, nil: undefined }))
    .map(([changes, end]) => changes.reduce((all, [at, byte]) => all.with(at, byte), bytes).slice(0, end));
}

/** Log N has a block of `counts[N - 1]` entries that ends at `last`, or with a count of 0 a mark. */
function digestOf(counts: readonly number[], after: number, last: number): Uint8Array {
  const builder = new DigestBuilder();
  for (const [index, count] of counts.entries()) {
    const [log, position] = [index + 1, after + index + 1];
    const [block] = toBlocks(sampleRows(log, last - count + 1, last, { wireBytes: 30 }));
    if (block === undefined) builder.addMark(log, position, last);
    else builder.addBlock(block, position, sampleHead(log, last), 7);
  }
  return builder.finish(after, after + counts.length).slice();
}

const digest = digestOf([2, 0, 1], 10, 5);

test("a tail has the heads, pointers and hashes that went into a digest", async () => {
  // Other numbers of these entries make several blocks.
  const counts = fc.array(fc.oneof(fc.nat(14), fc.constant(64)), { minLength: 1, maxLength: 12 });
  await fc.assert(
    fc.property(
      counts,
      large,
      large.map((n) => n + 64),
      (sizes, after, last) => {
        const parsed = parseDigest(digestOf(sizes, after, last), after + sizes.length);
        expect(parsed?.after).toBe(after);
        const tail = new Tail();
        tail.add(after + sizes.length, parsed?.records ?? new Uint8Array(0));
        for (const [index, count] of sizes.entries()) {
          const log = index + 1;
          const records = tail.blocksOf(log);
          const hashes = sampleRows(log, last - count + 1, last).map(({ contentHash }) =>
            contentHash.toHex(),
          );
          expect(tail.hashesOf(records).toHex()).toBe(hashes.join(""));
          expect(tail.markedSize(log, 0)).toBe(count === 0 ? last : undefined);
          for (const record of records) {
            expect(sampleHead(log, tail.lastOf(record))).toMatchObject(tail.headOf(record));
            expect(positionAt(tail.pointersOf(records, new Uint8Array(0)), 0)).toBe(after + log);
          }
        }
      },
    ),
  );
});

test("one flipped bit of a digest is corrected; more, and any other value, are damage", async () => {
  for (let bit = 0; bit < 8 * digest.length; bit += 1)
    expect(parseDigest(flipped(digest, [bit]), 13)).toEqual(parseDigest(digest.slice(), 13));
  const bits = fc.uniqueArray(fc.nat(8 * digest.length - 1), { minLength: 2 });
  await fc.assert(
    fc.property(
      fc.oneof(
        anyColumn,
        bits.map((some) => flipped(digest, some)),
      ),
      (value) => {
        expect(parseDigest(value, 13)).toBeUndefined();
      },
    ),
    { seed: 7, numRuns: 1000 },
  );
  expect(parseDigest(digest.slice(), 14)).toBeUndefined();
});

test("any digest with a right checksum is damage, or has whole records of its own positions", async () => {
  await fc.assert(
    fc.property(edited(digest), (value) => {
      if (value.length >= 4) seal(value, 13);
      const parsed = parseDigest(value, 13);
      if (parsed === undefined) return;
      expect(parsed.after).toBeWithin(0, 13);
      const tail = new Tail();
      tail.add(13, parsed.records);
      expect(tail.entries).toBeLessThanOrEqual(parsed.records.length / 25);
      for (const log of tail.sortedLogs()) {
        expect(Number.isSafeInteger(log)).toBe(true);
        for (const record of tail.blocksOf(log)) {
          expect(record + tail.bytesOf(record).length).toBeLessThanOrEqual(parsed.records.length);
          expect(tail.positionOf(record)).toBeWithin(1, 14);
          expect(tail.spanOf(record).first).toBeWithin(1, 2 ** 53);
        }
      }
    }),
    { numRuns: 2000 },
  );
});

test("a pointer has its position and hashes", async () => {
  const position = fc.integer({ min: 0, max: 2 ** 47 - 1 });
  await fc.assert(
    fc.property(
      position,
      fc.integer(),
      fc.option(fc.integer(), { nil: undefined }),
      (at, keyHash, idHash) => {
        const bytes = new Uint8Array(3 + pointerBytes).fill(0xff);
        putPointer(bytes, 3, at, keyHash, idHash);
        const stored = unsealPointers(sealPointers(bytes.subarray(3), 5, 64), 5, 64);
        expect([positionAt(stored, 0), keyHashAt(stored, 0), idHashAt(stored, 0)]).toEqual([
          at,
          keyHash,
          idHash,
        ]);
      },
    ),
    { numRuns: 1000 },
  );
});

test("stored pointers that are changed, cut, or of another place are damage", async () => {
  const { wire: pointers } = sampleRow(1, 1, { wireBytes: 64 * pointerBytes });
  const value = sealPointers(pointers, 5, 64);
  const bit = fc.nat(8 * value.length - 1);
  const damaged = fc.oneof(
    anyColumn,
    fc.uniqueArray(bit, { minLength: 2 }).map((bits) => flipped(value, bits)),
    fc.nat(63).map((count) => sealed(pointers.subarray(0, count * pointerBytes + 1), placeOf(5, 64))),
    fc.integer({ min: 6, max: 10_000 }).map((log) => sealPointers(pointers, log, 64)),
    fc.integer({ min: 2, max: 10_000 }).map((stretches) => sealPointers(pointers, 5, 64 * stretches)),
  );
  await fc.assert(
    fc.property(damaged, bit, (other, oneBit) => {
      expect(unlessDamaged(() => unsealPointers(other, 5, 64))).toBeUndefined();
      expect(unsealPointers(flipped(value, [oneBit]), 5, 64)).toEqual(pointers);
    }),
    { seed: 7, numRuns: 1000 },
  );
});

function decompressed(wires: unknown, plainBytes: number): Uint8Array | undefined {
  return unlessDamaged(() => plainWires({ last: 1, count: 1, plainBytes, wires } as HeapRow));
}

test("the size in a zstd frame is read in each of its widths, and must be that of the row", async () => {
  const edges = fc.constantFrom(255, 256, 65_791, 65_792, 2 ** 19, 2 ** 19 + 1, 5 * 2 ** 20);
  await fc.assert(
    fc.property(fc.oneof(edges, fc.integer({ min: 1, max: 100_000 })), (size) => {
      const wires = Bun.zstdCompressSync(new Uint8Array(size), { level: 1 });
      const lengths = [size - 1, size, size + 1].map((plainBytes) => decompressed(wires, plainBytes)?.length);
      expect(lengths).toEqual([undefined, size, undefined]);
    }),
    { numRuns: 60 },
  );
});

test("any compressed wires are damage, or have the size of the row", async () => {
  const plain = Buffer.from(sampleRow(1, 1, { wireBytes: 300 }).wire.toHex().repeat(2));
  const wires = new Uint8Array(Bun.zstdCompressSync(plain, { level: 1 }));
  const followed = edited(wires).map((more) => Buffer.concat([wires, more]));
  await fc.assert(
    fc.property(fc.oneof(anyColumn, edited(wires), edited(wires, 12), followed), (value) => {
      expect(decompressed(value, plain.length) ?? plain).toHaveLength(plain.length);
    }),
    { numRuns: 2000 },
  );
});
