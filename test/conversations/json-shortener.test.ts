import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { JsonShortener } from "../../src/readers/formats/json-shortener.ts";
import { decodeUtf8, encodeUtf8 } from "../../src/core/utf8.ts";
import { anyCodePoint } from "../support/any-code-point.ts";

const text = fc.string({ unit: fc.oneof(anyCodePoint, fc.constantFrom(...'"\\\n\u0001[]{},:u'.split(""))) });
const value = fc.object({ key: text, values: [text, fc.integer(), fc.boolean(), fc.constant(null)] });
const pieceBytes = fc.integer({ min: 1, max: 50 });

function shortened(bytes: Uint8Array, budget: number, piece = 4096): JsonShortener {
  const shortener = new JsonShortener(budget);
  for (let at = 0; at < bytes.length; at += piece) shortener.add(bytes.subarray(at, at + piece));
  return shortener;
}

const jsonOf = (json: unknown): Uint8Array => encodeUtf8(JSON.stringify(json, undefined, 1));
const parsed = (shortener: JsonShortener): unknown =>
  JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(shortener.result()));

test("a value within the budget stays as it is, however it is cut into pieces", async () => {
  await fc.assert(
    fc.property(value, pieceBytes, (json, piece) => {
      const shortener = shortened(jsonOf(json), 2 ** 20, piece);
      expect([decodeUtf8(shortener.result()), shortener.loss]).toEqual([JSON.stringify(json), "none"]);
    }),
  );
});

test("each beginning of a value gives valid JSON, with any budget", async () => {
  await fc.assert(
    fc.property(value, pieceBytes, fc.nat(), fc.nat(300), (json, piece, end, budget) => {
      const bytes = jsonOf(json);
      const shortener = shortened(bytes.subarray(0, 1 + (end % bytes.length)), budget, piece);
      expect(parsed(shortener)).toBeObject();
    }),
    { numRuns: 1000 },
  );
});

test("a long text loses its end between two characters, and the members after it stay", async () => {
  await fc.assert(
    fc.property(text, pieceBytes, (unit, piece) => {
      const long = `${unit}.`.repeat(1100);
      const shortener = shortened(jsonOf({ long, user: "7" }), 4096, piece);
      const result = parsed(shortener) as { long: string; user: string };
      expect([result.long.at(-1), result.user]).toEqual(["…", "7"]);
      expect([long.startsWith(result.long.slice(0, -1)), shortener.loss]).toEqual([true, "texts"]);
    }),
  );
});

const many = Array.from({ length: 20_000 }, (_, at) => [`k${at}`, { text: '"]}\\' }] as const);

test.each([
  ["list", many],
  ["object", Object.fromEntries(many)],
])("the members after a huge %s stay", (_, huge) => {
  const rest = { messages: [{ role: "user", content: "Hello" }], user: "7" };
  const shortener = shortened(jsonOf({ huge, ...rest }), 4096);
  expect(parsed(shortener)).toMatchObject(rest);
  expect(shortener.loss).toBe("items");
  expect(shortener.keptBytes).toBeLessThan(6 * 4096);
});

test("the loss of outermost members is told", () => {
  expect(shortened(jsonOf(Object.fromEntries(many)), 4096).loss).toBe("members");
});

test.each(["[", '{"a":', "[1", '["a"', "[:", "{}", "text"])("%p without end takes bounded memory", (unit) => {
  const times = 700_000;
  for (const bytes of [unit.repeat(times), unit + unit.slice(-1).repeat(times), `[${unit.repeat(times)}`])
    expect(shortened(encodeUtf8(bytes), 4096).keptBytes).toBeLessThan(600_000);
});
