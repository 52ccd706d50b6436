import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { type Operator, operators, parseFilter } from "../../../src/core/filter-text.ts";
import { Matcher } from "../../../src/indexes/search/documents/matcher.ts";
import { filterGroups } from "../../../src/indexes/search/documents/terms.ts";
import { entryWith, selectionOf } from "./entries.ts";

/** `hundredths` is the value of a number, and of a string that holds one. */
interface Value {
  readonly text: string;
  readonly type: "number" | "string" | "literal";
  readonly hundredths?: bigint;
}

const number = fc
  .tuple(
    fc.constantFrom(0n, 10n ** 22n, -(10n ** 22n), 100n * 2n ** 53n),
    fc.bigInt(-3n, 3n),
    fc.constantFrom(1n, 100n),
    fc.constantFrom(["", 2], ["0", 3], ["000", 5]),
    fc.constantFrom("number", "string"),
  )
  .map(([base, steps, step, [zeros, exponent], type]): Value => {
    const hundredths = base + steps * step;
    return { text: hundredths === 0n ? "0.0" : `${hundredths}${zeros}e-${exponent}`, type, hundredths };
  });
const word = fc
  .constantFrom("", "a", "ab", "B", "007", "2026-01-02", "2026-01-02T08:00Z", "null", "\uffff", "😀")
  .map((text): Value => ({ text, type: "string" }));
const literal = fc.constantFrom("null", "true").map((text): Value => ({ text, type: "literal" }));

function reference(values: readonly Value[], operator: Operator, bound: Value): boolean {
  if (operator.startsWith("!")) return !reference(values, operator.slice(1) as Operator, bound);
  return values.some(({ text, type, hundredths }) => {
    if (operator === "=") return type === "number" ? hundredths === bound.hundredths : text === bound.text;
    let order = Number.NaN;
    if (bound.hundredths === undefined && type === "string")
      order = Buffer.compare(Buffer.from(text), Buffer.from(bound.text));
    if (bound.hundredths !== undefined && hundredths !== undefined)
      order = Number(hundredths - bound.hundredths);
    return { "<": order < 0, "<=": order <= 0, ">": order > 0, ">=": order >= 0 }[operator as "<"];
  });
}

test("filters on JSON and metadata agree with a plain reference", async () => {
  const values = fc.array(fc.oneof(number, number, word, literal), { maxLength: 3 });
  await fc.assert(
    fc.property(values, fc.constantFrom(...operators), fc.oneof(number, word), (list, operator, bound) => {
      const items = list.map(({ text, type }) => (type === "string" ? JSON.stringify(text) : text));
      const first = list.slice(0, 1).map((value): Value => ({ ...value, type: "string" }));
      const entry = entryWith(
        `{"v":${items.length === 1 ? items.join() : `[${items.join()}]`}}`,
        "note",
        Object.fromEntries(first.map(({ text }) => ["v", text])),
      );
      const matches = (field: string): boolean =>
        new Matcher(selectionOf({ filters: [{ field, operator, values: [bound.text] }] })).matches(entry);
      expect(matches("json.v")).toBe(reference(list, operator, bound));
      expect(matches("meta.v")).toBe(reference(first, operator, bound));
      expect(matches("json.missing")).toBe(operator.startsWith("!"));
    }),
    { seed: 1, numRuns: 2000 },
  );
});

test("the index is not asked for the value of a comparison", () => {
  for (const operator of operators.filter((each) => each !== "="))
    expect(filterGroups({ field: "meta.v", operator, values: ["a"] })).toEqual([]);
});

test("FIELD=VALUE keeps its meaning, whatever signs the two contain", async () => {
  const signs = (...units: string[]): fc.Arbitrary<string> => fc.string({ unit: fc.constantFrom(...units) });
  const fields = signs("a", "<", ">", "!", " ", "\n").filter((name) => !/[!<>] *$/.test(name));
  await fc.assert(
    fc.property(fields, signs("a", "<", ">", "!", " ", "=", "\n"), (name, value) => {
      expect(parseFilter(`json.${name}=${value}`)).toEqual({ field: `json.${name}`, operator: "=", value });
    }),
    { seed: 1, numRuns: 500 },
  );
});

test.each([...operators.slice(1)])("%s is read with and without spaces", (operator) => {
  for (const space of ["", " "])
    expect(parseFilter(["json.a", operator, "5"].join(space))).toEqual({
      field: "json.a",
      operator,
      value: "5",
    });
});
