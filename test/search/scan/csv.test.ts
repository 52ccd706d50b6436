import { expect, test } from "bun:test";
import { csvRecord } from "../../../src/answers/scan/output/csv.ts";

test.each(["=A1", "+A1", "-1+A1", "@SUM(A1)", "  =A1", "\0=A1", "\u{ff1d}A1"])(
  "the formula %j stays text",
  (cell) => {
    expect(csvRecord([cell])).toBe(`'${cell}\r\n`);
  },
);

test.each(["\tA1", "\rA1", "\n=A1"])("%j stays text, in quotes", (cell) => {
  expect(csvRecord([cell])).toBe(`"'${cell}"\r\n`);
});

test("numbers and other text are unchanged, and an empty cell differs from a missing one", () => {
  expect(csvRecord(["-1.5", "+2e-3", "a=b", 'x;"y"', "", null])).toBe('-1.5,+2e-3,a=b,"x;""y""","",\r\n');
});
