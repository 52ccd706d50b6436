import { expect, test } from "bun:test";
import fc from "fast-check";
import { digestOf, piecesOf, tokenOf } from "../../src/answers/transcript/list-changes.ts";
import { readAlone } from "../../src/answers/transcript/read-alone.ts";
import { decodeItem, encodeItem } from "../../src/answers/transcript/view-items.ts";
import { refused } from "../../src/core/reasons.ts";
import { LedgerPort } from "../../src/readers/ledger-port.ts";
import { jsonOf } from "../../src/readers/message.ts";
import { catalogWorld } from "../catalog/catalog-world.ts";
import { append } from "../support/ledger-world.ts";

const digestsOf = (items: readonly number[]): Buffer =>
  Buffer.concat(items.map((item) => digestOf(`${item}`)));
const changesOf = (before: readonly number[], now: readonly number[]) =>
  piecesOf(digestsOf(now), tokenOf(digestsOf(before), [before.length]));

test("the pieces of a list give that list, after any changes", () => {
  const list = fc.array(fc.nat(20), { maxLength: 150, size: "max" });
  const edits = fc.array(fc.tuple(fc.nat(150), fc.nat(5), fc.array(fc.nat(20))), { maxLength: 4 });
  fc.assert(
    fc.property(list, edits, (before, changes) => {
      const now = changes.reduce((items, [at, count, added]) => items.toSpliced(at, count, ...added), before);
      const rebuilt = changesOf(before, now).flatMap((piece) =>
        typeof piece === "number"
          ? (now[piece] ?? -1)
          : before.slice(piece.keptFrom, piece.keptFrom + piece.keptCount),
      );
      expect(rebuilt).toEqual(now);
    }),
  );
});

test("a change at the end costs its own items, and one elsewhere a run", () => {
  const before = Array.from({ length: 1000 }, (_, at) => at);
  expect(changesOf(before, [...before.slice(0, -1), -1, -2])).toEqual([
    { keptFrom: 0, keptCount: 999 },
    999,
    1000,
  ]);
  expect(changesOf(before, before.toSpliced(300, 1)).length).toBeLessThan(35);
  expect(tokenOf(digestsOf(before), [1000]).length).toBeLessThan(1000);
});

test("an item keeps any text, JSON and sequence", () => {
  const value = fc.oneof(fc.jsonValue(), fc.constant({ $int: "1" }));
  fc.assert(
    fc.property(fc.string({ unit: "binary" }), value, fc.bigInt(), (text, json, sequence) => {
      const parts = [{ kind: "data", label: text, value: jsonOf(json) }] as const;
      const item = { message: { contextId: text, role: text, sequence, parts } };
      expect(decodeItem(encodeItem(item))).toEqual(item);
    }),
  );
});

test("a context by itself is read past damage, and from its end if it is too large", async () => {
  const world = catalogWorld();
  for (const content of "abcdefghij")
    await append(world.ledger, "c", { payload: JSON.stringify({ role: "user", content }) });
  class DamagedPort extends LedgerPort {
    override async *entries(contextId: string, after: bigint): ReturnType<LedgerPort["entries"]> {
      for await (const entry of super.entries(contextId, after)) {
        if (entry.sequence === 9n) throw refused("ENTRY_DAMAGED", "damaged", { sequence: 9 });
        yield entry;
      }
    }
  }
  using port = new DamagedPort(world.call());
  const read = async (): Promise<unknown> => {
    const { contents, after, damaged } = await readAlone(port, "c", "plain", { after: 0n, through: 10n });
    return [contents.messages.map(({ sequence }) => sequence).join(), after, damaged];
  };
  expect(await read()).toEqual(["1,2,3,4,5,6,7,8,10", 0n, [9n]]);
  port.options.entries = 8;
  expect(await read()).toEqual(["7,8,10", 6n, [9n]]);
});
