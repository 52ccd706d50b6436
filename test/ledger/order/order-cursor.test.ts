import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { isOrderCursor } from "../../../src/client/context-positions.ts";
import { LedgerError } from "../../../src/core/errors.ts";
import { markNumberMax, OrderCursors, shortId } from "../../../src/record/ledger/order/order-cursor.ts";
import { factsOf } from "../../support/ledger-world.ts";

const eightBytes = fc.uint8Array({ minLength: 8, maxLength: 8 });
const number = fc.integer({ min: 0, max: markNumberMax });
const id = eightBytes.map(shortId);
const mark = fc.record({
  nodeId: id,
  orderId: id,
  position: number,
  hashPrefix: eightBytes,
  newestMs: number,
});
const marks = fc.uniqueArray(mark, { minLength: 1, maxLength: 9, selector: ({ nodeId }) => nodeId });
const seeded = { seed: 32 };

test("a cursor is read as it was written, and its length depends on the nodes alone", async () => {
  const check = fc.property(fc.string({ unit: "grapheme" }), marks, (prefix, given) => {
    const text = new OrderCursors(prefix).format(given);
    expect(new OrderCursors(prefix).parse(text, "after")).toEqual(given);
    expect(text).toHaveLength(7 + 48 * given.length);
    expect(isOrderCursor(text)).toBe(true);
  });
  await fc.assert(check, seeded);
});

test("an edited cursor is read or refused as an invalid argument", async () => {
  const cursors = new OrderCursors("a/");
  const check = fc.property(marks, fc.nat(), fc.nat(60), fc.string(), (given, at, cut, inserted) => {
    const text = cursors.format(given);
    const start = at % text.length;
    try {
      const read = cursors.parse(text.slice(0, start) + inserted + text.slice(start + cut), "after");
      expect(read.length).toBeGreaterThan(0);
    } catch (error) {
      expect(error instanceof LedgerError && [error.code, error.facts.field]).toEqual([
        "INVALID_ARGUMENT",
        "after",
      ]);
    }
  });
  await fc.assert(check, { ...seeded, numRuns: 500 });
});

test("a cursor of another prefix, or with a node twice, is refused", async () => {
  const [one] = await fc.sample(mark, { ...seeded, numRuns: 1 });
  const refusal = (prefix: string, given: readonly (typeof one)[]): Promise<object> =>
    factsOf(() =>
      new OrderCursors("a/").parse(new OrderCursors(prefix).format(given.flatMap((m) => m ?? [])), "after"),
    );
  expect(await refusal("a", [one])).toMatchObject({ reason: "POSITION_OUTSIDE_PREFIX" });
  expect(await refusal("a/", [one, one])).toMatchObject({ reason: "CURSOR_INVALID" });
});
