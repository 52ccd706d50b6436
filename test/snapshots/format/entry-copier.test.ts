import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { contentHash } from "../../../src/core/entry.ts";
import { SnapshotReader } from "../../../src/record/snapshots/format/snapshot-reader.ts";
import { anyCodePoint } from "../../support/any-code-point.ts";
import { copiedId } from "../../support/copied-id.ts";
import { sized } from "../../support/sized.ts";
import { testSeed } from "../../support/test-seed.ts";
import { contextId, decoded, hasher, sampleEntry, write, zstd } from "./snapshot-fixtures.ts";

test("entries of any shape get the ids and hashes of their target, and outlast the rest of their block", async () => {
  const text = fc.string({ unit: anyCodePoint, maxLength: 12 });
  const shape = fc.record({ id: text, key: text, payload: fc.uint8Array({ maxLength: 1200, size: "max" }) });
  const target = fc.constantFrom("c", contextId, "é".repeat(200));
  await fc.assert(
    fc.property(fc.array(shape, { maxLength: 60, size: "max" }), target, (shapes, into) => {
      const entries = shapes.map((one, index) =>
        sampleEntry(index + 1, { ...one, id: `${index} ${one.id}` }),
      );
      const reader = new SnapshotReader({ hasher, zstd, into });
      const loaded = [...reader.push(write(entries).bytes)].flat();
      reader.finish();
      const expected = entries
        .map((entry) =>
          into === contextId ? entry : { ...entry, id: copiedId(into, contextId, entry.id, hasher) },
        )
        .map((entry) => ({ ...entry, contentHash: contentHash(into, entry, hasher) }));
      expect(loaded.map(decoded)).toEqual(expected);
    }),
    { seed: testSeed(20), numRuns: sized(20, 40) },
  );
});
