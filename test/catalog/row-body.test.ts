import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { copyOfStep, PackedCursor } from "../../src/indexes/catalog/packed-steps.ts";
import { copyOf, decodeBody, encodeBody, stepCursorOf } from "../../src/indexes/catalog/row-body.ts";
import type { Row } from "../../src/readers/rows/row.ts";
import type { StepRow } from "../../src/readers/rows/step-rows.ts";
import { stepTimeOf, timeNsOf } from "../../src/readers/rows/step-values.ts";
import { testSeed } from "../support/test-seed.ts";

const optional = <Value>(value: fc.Arbitrary<Value>): fc.Arbitrary<Value | undefined> =>
  fc.option(value, { nil: undefined, freq: 2 });
/** `Aa` and `BB` have one hash, the two faces one first half, and `Ã©` has the code units of the bytes of `é`. */
const pieces = ["otel/", "traces/", "/", "Aa", "BB", "é", "Ã©", "😀", "😁", "\ufeff", "\0", "0f".repeat(16)];
const text = fc.string({ unit: fc.constantFrom(...pieces), maxLength: 5 });
const texts = fc.array(text, { maxLength: 4 });
const number = fc
  .oneof(
    fc.nat(5000),
    fc.maxSafeInteger(),
    fc.double(),
    fc.nat().map((units) => units / 1000),
  )
  .filter((value) => !Object.is(value, -0));

const step = fc.record<StepRow>({
  contextId: text,
  sequence: fc.oneof(fc.nat(100), fc.maxSafeNat()),
  requestSequence: optional(fc.maxSafeNat()),
  timeMs: fc.integer({ min: -(2 ** 50), max: 2 ** 50 }),
  restNs: fc.nat(999_999),
  kind: fc.constantFrom("user", "model", "tool", "retrieval", "run"),
  status: fc.constantFrom("ok", "error", "pending", "rejected"),
  isRoutine: fc.boolean(),
  tool: optional(text),
  model: optional(text),
  agent: optional(text),
  error: optional(text),
  tokens: optional(
    fc.record({
      input: number,
      output: number,
      cached: optional(number),
      cacheWritten: optional(number),
      reasoning: optional(number),
      provider: optional(text),
      extras: optional(
        fc.record({
          writtenForAnHour: number,
          audioInput: number,
          audioCached: number,
          audioOutput: number,
          webSearches: number,
        }),
      ),
    }),
  ),
  cost: optional(number),
  isCostInTotal: optional(fc.constant(true)),
  durationMs: optional(number),
  finish: optional(fc.constantFrom("stop", "tool_calls", "length", "filtered", "other")),
  labels: optional(fc.array(fc.oneof(text, fc.constant("release=1.5")), { minLength: 1, maxLength: 3 })),
  feedback: optional(fc.record({ up: fc.nat(300), down: fc.nat(3), notes: fc.nat(3) })),
  marks: fc.array(optional(fc.integer({ min: 0, max: 2 ** 32 - 1 })), { maxLength: 7 }),
  origin: optional(fc.double({ noNaN: true })),
});

const row = fc.record<Row>({
  kind: fc.constantFrom("conversation", "part", "emptied"),
  id: text,
  source: fc.constantFrom("otel", "plain", undefined),
  users: texts,
  members: texts,
  probed: texts,
  listed: texts,
  twins: texts,
  doubtful: texts,
  notices: texts,
  steps: fc.array(step),
  gap: optional(fc.record({ cause: fc.constantFrom("damaged", "too-large", "undecodable"), text })),
});

test("a row is decoded as it was, whichever part is used first and whatever follows it", async () => {
  const packed = new PackedCursor();
  const parts = fc.shuffledSubarray<keyof Row>(["users", "members", "listed", "steps"]);
  await fc.assert(
    fc.property(row, parts, fc.uint8Array(), (written, used, following) => {
      const body = encodeBody(written);
      const decoded = decodeBody(written.id, Uint8Array.of(0, ...body, ...following).subarray(1));
      for (const part of used) expect(decoded[part]).toBeDefined();
      const cursor = stepCursorOf(decoded, packed);
      for (const each of written.steps)
        expect(copyOfStep(cursor.next() ?? expect.unreachable())).toEqual(each);
      expect(cursor.next()).toBeUndefined();
      expect(copyOf(decoded)).toEqual(written);
      expect(encodeBody(decoded)).toEqual(body);
    }),
    { seed: testSeed(7), numRuns: 300 },
  );
});

test.each([0n, -1n, 999_999n, 1_767_225_600_123_456_789n, 2n ** 64n])(
  "a step keeps the time %p",
  (timeNs) => {
    expect(timeNsOf(stepTimeOf(timeNs))).toBe(timeNs);
  },
);
