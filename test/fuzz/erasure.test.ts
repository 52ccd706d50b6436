import { expect, test } from "bun:test";
import { fromBinary } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import { ByteWriter } from "../../src/core/byte-writer.ts";
import { decodeEntry, encodeErased } from "../../src/core/entry-wire.ts";
import { erasureRecord, recordedErasure } from "../../src/core/erasure.ts";
import { LedgerError } from "../../src/core/errors.ts";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { erasedHeader } from "../../src/record/snapshots/format/snapshot-format.ts";
import { SnapshotReader } from "../../src/record/snapshots/format/snapshot-reader.ts";
import { block, hasher, header, joined, zstd } from "../snapshots/format/snapshot-fixtures.ts";

const time = fc.bigInt(0n, 2n ** 63n - 1n);
const text = fc.string({ unit: "grapheme" });
const marks = fc.record({
  ...{ erasedAtNs: time, by: text, reason: text, recordSequence: fc.bigInt(0n, 2n ** 53n) },
  ...{ retryHash: fc.uint8Array({ maxLength: 16 }), checksum: fc.constant(new Uint8Array(8)) },
});
const kept = { sequence: 1, appendedAtNs: 5n, lamport: 1n };
const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });

function changed(bytes: Uint8Array, edits: readonly (readonly [number, number])[]): Uint8Array {
  return edits.reduce((before, [at, byte]) => before.with(at % bytes.length, byte), bytes);
}

test("an erased entry is read as it was written, by protobuf too", async () => {
  await fc.assert(
    fc.property(marks, (mark) => {
      const wire = encodeErased(kept, mark);
      expect(decodeEntry(wire)).toMatchObject({ ...kept, erased: mark });
      expect(fromBinary(EntrySchema, wire).erased).toMatchObject(mark);
    }),
  );
});

test("a record is read as it was written, and a changed one names no later entry", async () => {
  await fc.assert(
    fc.property(marks, time, changes, ({ erasedAtNs, by, reason }, lastAtNs, edits) => {
      const erasure = { sequence: 5, from: 2, to: 4, isWhole: false, erasedAtNs, lastAtNs, by, reason };
      const record = { ...erasureRecord(erasure), sequence: 5 };
      expect(recordedErasure(record)).toEqual(erasure);
      expect(recordedErasure({ ...record, payload: changed(record.payload, edits) })?.to ?? 0).toBeLessThan(
        5,
      );
    }),
    { numRuns: 1000 },
  );
});

test("of changed erased entries with a right checksum, a snapshot lets in only what clients can read", async () => {
  await fc.assert(
    fc.property(marks, changes, (mark, edits) => {
      const covered = joined(new Uint8Array(32), changed(encodeErased(kept, mark), edits).subarray(0, -8));
      const record = joined(erasedHeader, covered, hasher.sha256(covered).subarray(0, 8));
      const bytes = joined(header, block(new ByteWriter().u32(record.length).raw(record).copy()));
      try {
        for (const { wire } of [...new SnapshotReader({ hasher, zstd }).push(bytes)].flat())
          expect(fromBinary(EntrySchema, wire)).toMatchObject({ sequence: 1n, erased: {} });
      } catch (error) {
        if (!(error instanceof LedgerError)) throw error;
      }
    }),
    { numRuns: 1000 },
  );
});
