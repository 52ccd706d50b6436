/** The scanner agrees with JSON.parse, and compact JSON means what its source meant. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { membersOf, scanJson } from "../../src/core/json-scan.ts";
import { isJsonText } from "../../src/core/readable-payload.ts";
import { compactJson } from "../../src/core/json-lines/compact-json.ts";
import { anyCodePoint } from "../support/any-code-point.ts";

function succeeds(action: () => unknown): boolean {
  try {
    action();
    return true;
  } catch {
    return false;
  }
}

function valuesIn(value: unknown): number {
  const inner: unknown[] = typeof value === "object" && value !== null ? Object.values(value) : [];
  return inner.reduce<number>((sum, item) => sum + valuesIn(item), 1);
}

const edit = fc.tuple(fc.nat(), fc.constantFrom("", ...Array.from('{}[]:,"\\ \n\u00a0-+.eE01u/')));
const damaged = fc
  .tuple(fc.json({ maxDepth: 3 }), fc.array(edit, { maxLength: 2 }))
  .map(([json, edits]) =>
    edits.reduce(
      (text, [at, put]) => text.slice(0, at % text.length) + put + text.slice((at % text.length) + 1),
      json,
    ),
  );

test("the scanner accepts what JSON.parse accepts", async () => {
  await fc.assert(
    fc.property(damaged, (text) => {
      const isJson = succeeds(() => JSON.parse(text));
      expect(isJsonText(text)).toBe(isJson);
      expect(succeeds(() => [...membersOf(text, 100)])).toBe(isJson && text.trimStart().startsWith("{"));
    }),
    { numRuns: 4000 },
  );
});

test("values are counted, and compact JSON is that of JSON.stringify", async () => {
  await fc.assert(
    fc.property(fc.json({ maxDepth: 3, stringUnit: anyCodePoint }), (json) => {
      const value: unknown = JSON.parse(json);
      const compact = JSON.stringify(value);
      const loose = JSON.stringify(value, undefined, "\t").replaceAll(
        /[\u0080-\uffff]/g,
        (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
      );
      expect(scanJson(loose, 100).values).toBe(valuesIn(value));
      expect(compactJson(loose, compact.length)).toBe(compact);
      expect(compactJson(loose, compact.length - 1)).toBeUndefined();
    }),
    { numRuns: 1000 },
  );
});

/** Returns a number times 10^500. */
function scaled(number: string): bigint {
  const [mantissa = "", exponent = "0"] = number.split("e");
  const [whole = "", fraction = ""] = mantissa.split(".");
  return BigInt(whole + fraction) * 10n ** BigInt(500 + Number(exponent) - fraction.length);
}

test("every number keeps its exact value", async () => {
  const numbers = fc.stringMatching(/^-?(0|[1-9]\d{0,20})(\.\d{1,20})?(e-?[0-3]?\d?\d)?$/);
  await fc.assert(
    fc.property(numbers, (number) => {
      expect(scaled(compactJson(number, 100) ?? "")).toBe(scaled(number));
    }),
    { numRuns: 4000 },
  );
});

test("depth is counted to the level", () => {
  const text = `${'[{"a":'.repeat(50)}[]${"}]".repeat(50)}`;
  expect(scanJson(text, 101)).toEqual({ end: text.length, values: 101 });
  expect(() => scanJson(text, 100)).toThrow(RangeError);
});
