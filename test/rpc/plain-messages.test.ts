import { expect, test } from "bun:test";
import { create, toBinary } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import { WireReader } from "../../src/core/wire-reader.ts";
import {
  AppendBatchResponseSchema,
  AppendStreamResponseSchema,
} from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import {
  appendAnswerParts,
  framed,
  writeAppendAnswer,
  writeBatchAnswer,
  writeStreamAnswer,
} from "../../src/api/rpc/fast/plain-answers.ts";

const hash = fc.uint8Array({ minLength: 32, maxLength: 32 });
const positive = fc.maxSafeNat().map((value) => Math.max(1, value));
const receipt = fc.record(
  {
    id: fc.string({ unit: "grapheme", minLength: 1, maxLength: 64, size: "max" }),
    sequence: positive,
    appendedAtNs: fc.bigInt(1n, 2n ** 63n - 1n),
    lamport: fc.bigInt(0n, 2n ** 62n),
    contentHash: hash,
    duplicate: fc.boolean(),
    inclusion: fc.record({
      index: fc.maxSafeNat(),
      size: positive,
      root: hash,
      leaf: hash,
      hashes: fc.array(hash),
    }),
  },
  { requiredKeys: ["id", "sequence", "appendedAtNs", "lamport", "contentHash", "duplicate"] },
);

test("receipts are written as protobuf-es writes them", async () => {
  const some = fc.array(receipt, { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(some, fc.constantFrom(1, 2, 300), fc.integer({ min: 1, max: 3 }), (few, times, copies) => {
      const durability = { copies, holders: copies };
      const all = Array.from({ length: times }, () => few.map((one) => ({ ...one, ...durability }))).flat();
      const receipts = all.map(({ inclusion, ...one }) => ({
        ...one,
        sequence: BigInt(one.sequence),
        ...(inclusion && {
          proof: { ...inclusion, leafIndex: BigInt(inclusion.index), treeSize: BigInt(inclusion.size) },
        }),
      }));
      const value = create(AppendBatchResponseSchema, { receipts, durability });
      const inStream = create(AppendStreamResponseSchema, { result: { case: "appended", value } });
      const written: Uint8Array[] = [writeBatchAnswer(all, 5).subarray(5), writeStreamAnswer(all)];
      expect(written).toEqual([
        toBinary(AppendBatchResponseSchema, value),
        framed(toBinary(AppendStreamResponseSchema, inStream)),
      ]);
    }),
    { numRuns: 60, seed: 20 },
  );
});

test.each([
  ["facts", "facts"],
  ["facts", "factz"],
  ["fact", "facts"],
  ["é", "Ã©"],
])("%s is read as itself where %s is likely", (text, likely) => {
  const bytes = Buffer.from(text);
  expect(new WireReader(Uint8Array.of(bytes.length, ...bytes)).text(likely)).toBe(text);
});

test("an answer to Append in parts has the bytes of the whole one", () => {
  const receipt = { id: "", sequence: 1, appendedAtNs: 1n, lamport: 1n, duplicate: false, holders: 3 };
  const contentHash = new Uint8Array(32).fill(7);
  for (const copies of [1, 2])
    for (const bytes of [1, 93, 94, 1500, 16_349, 16_350]) {
      const appended = { ...receipt, copies, contentHash, wire: new Uint8Array(bytes).fill(9) };
      const whole = Buffer.from(framed(writeAppendAnswer(appended, 0)));
      expect(Buffer.concat(appendAnswerParts(appended))).toEqual(whole);
    }
});
