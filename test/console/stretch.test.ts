import { expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import * as fc from "fast-check";
import { findSequence } from "../../console/context/jump.ts";
import {
  extended,
  type Get,
  matcher,
  readStretch,
  type Stretch,
  windowBound,
} from "../../console/context/stretch.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { ErrorInfoSchema } from "../../src/gen/google/rpc/error_details_pb.ts";

const large = new Uint8Array(4 * 2 ** 20);
const all = (largeEvery: number): Entry[] =>
  Array.from({ length: 600 }, (_, index) =>
    create(EntrySchema, {
      sequence: BigInt(index + 1),
      appendedAtNs: BigInt(index + 1) * 2_000_000_000n,
      key: index % 3 === 0 ? "a" : "b",
      payload: large.subarray(0, (index + 1) % largeEvery === 0 ? large.length : 1),
    }),
  );
const damage = fc.array(fc.bigInt(1n, 600n));

function getOf(entries: readonly Entry[], damaged: readonly bigint[]): Get {
  return async function* ({ after = 0n, before = 0n, key, limit, newestFirst }) {
    const found = entries.filter(
      (entry) => entry.sequence > after && entry.sequence < before && (!key || entry.key === key),
    );
    const page = (newestFirst ? found.reverse() : found).slice(0, limit);
    const lost = damaged.find((sequence) => page.some((entry) => entry.sequence === sequence));
    const value = { domain: "converge-ledger", metadata: { sequence: `${lost}` } };
    if (lost !== undefined)
      throw new ConnectError("damaged", Code.DataLoss, {}, [{ desc: ErrorInfoSchema, value }]);
    yield* page;
  };
}

test("however a window is moved, it is bounded and has each entry of its range once", async () => {
  const moves = fc.array(fc.tuple(fc.constantFrom("older", "newer"), fc.integer({ min: 1, max: 200 })));
  const filters = fc.constantFrom(
    { key: "", search: "" },
    { key: "a", search: "" },
    { key: "", search: "B" },
  );
  await fc.assert(
    fc.property(
      moves,
      filters,
      fc.constantFrom(1, 20, 1000),
      damage,
      async (steps, filter, largeEvery, damaged) => {
        const entries = all(filter.search === "" ? largeEvery : 1000);
        const key = filter.key + filter.search.toLowerCase();
        let window: Stretch = { after: 300n, through: 300n, entries: [], damaged: [] };
        for (const [to, count] of steps) {
          const range =
            to === "older" ? { after: 0n, through: window.after } : { after: window.through, through: 600n };
          const added = await readStretch(getOf(entries, damaged), filter, range, to, {
            entries: count,
            bytes: 2 ** 23,
          });
          expect(added.through > added.after).toBe(range.through > range.after);
          window = extended(window, added, to);
          const due = entries
            .slice(Number(window.after), Number(window.through))
            .filter((entry) => entry.key.startsWith(key))
            .map(({ sequence }) => sequence);
          expect(window.entries.map(({ sequence }) => sequence).reverse()).toEqual(
            due.filter((one) => !damaged.includes(one)),
          );
          expect(window.damaged).toEqual(expect.arrayContaining(due.filter((one) => damaged.includes(one))));
          expect(window.entries.length).toBeLessThanOrEqual(windowBound.entries);
          expect(window.entries.reduce((sum, { payload }) => sum + payload.length, 0)).toBeLessThanOrEqual(
            windowBound.bytes,
          );
        }
      },
    ),
  );
});

test("a time leads to the first readable entry since then, or to the newest", async () => {
  const entries = all(1000);
  await fc.assert(
    fc.property(fc.nat(1300), damage, async (second, damaged) => {
      const due = entries.find(({ sequence }) => 2n * sequence >= second && !damaged.includes(sequence));
      expect(await findSequence(getOf(entries, damaged), new Date(1000 * second).toISOString(), 600n)).toBe(
        due?.sequence ?? 600n,
      );
    }),
  );
});

test("a search ignores the normal form, and the case of escaped letters", () => {
  const entry = create(EntrySchema, { payload: Buffer.from(String.raw`{"city":"MU\u0308NCHEN"}`) });
  expect(matcher({ key: "", search: '"city": "münchen' })(entry)).toBe(true);
});

test("a search takes any text literally, and finds it in JSON too", async () => {
  const finds = (search: string, text: string): boolean =>
    matcher({ key: "", search })(create(EntrySchema, { payload: Buffer.from(text) }));
  await fc.assert(
    fc.property(fc.string(), (text) => finds(text, text) && finds(text, JSON.stringify({ text }))),
  );
  expect([finds("tromsø", String.raw`"Troms\u00f8"`), finds("ø", "Ø"), finds("a.c", "abc")]).toEqual([
    true,
    true,
    false,
  ]);
});
