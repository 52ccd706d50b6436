import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import type { ImportOptions } from "../../../src/cli/import/grammar.ts";
import { readJsonRecords } from "../../../src/cli/import/read/json-records.ts";
import { readRecords } from "../../../src/cli/import/read/read-records.ts";
import { LineError, type SourceRecord } from "../../../src/cli/import/read/record.ts";
import { isoTimeOf } from "../../../src/cli/import/source-time.ts";
import { itemsOf } from "../../../src/core/json-scan.ts";

async function* inChunks(bytes: Buffer, size: number): AsyncGenerator<Uint8Array, void> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

function reader(input: string | Buffer, options: ImportOptions = {}, size = 7): AsyncIterable<SourceRecord> {
  return readRecords(inChunks(Buffer.from(input), size), "-", options);
}

async function jsonOf(input: string | Buffer, options: ImportOptions = {}, size = 7): Promise<string[]> {
  return (await Array.fromAsync(reader(input, options, size))).map(({ json }) => json);
}

const chunkSize = fc.integer({ min: 1, max: 60 });
const lineEnd = fc.constantFrom("\n", "\r\n", "\r");
const encode = fc.constantFrom<(text: string) => Buffer>(
  (text) => Buffer.from(text),
  (text) => Buffer.from(`\u{feff}${text}`),
  (text) => Buffer.from(`\u{feff}${text}`, "utf16le"),
  (text) => Buffer.from(`\u{feff}${text}`, "utf16le").swap16(),
);
const values = fc.array(fc.jsonValue({ maxDepth: 3, stringUnit: "binary" }), { maxLength: 5 });

describe("JSON", () => {
  test("values and their lines do not depend on layout, encoding or chunks", async () => {
    await fc.assert(
      fc.property(
        values,
        fc.nat(2),
        fc.boolean(),
        lineEnd,
        encode,
        chunkSize,
        async (items, indent, isArray, end, bytesOf, size) => {
          const texts = items.map((item) => JSON.stringify(item, null, indent));
          const text = isArray ? `[${texts.join(",\n")}]` : texts.join("\n");
          const records = reader(
            bytesOf(text.replaceAll("\n", end)),
            { format: isArray ? "json" : "jsonl" },
            size,
          );
          expect(await Array.fromAsync(records)).toEqual(
            items.map((item, at) => ({
              line: texts.slice(0, at).reduce((sum, before) => sum + before.split("\n").length, 1),
              json: JSON.stringify(item),
            })),
          );
          expect([...itemsOf(JSON.stringify(items), 10)]).toEqual(items.map((item) => JSON.stringify(item)));
        },
      ),
    );
  });

  test("a damaged array is refused unless JSON.parse takes it", async () => {
    const damage = fc.constantFrom("", ",", '"', "]", "{", "}", " ", "\\", "1");
    await fc.assert(
      fc.property(values, fc.nat(), damage, chunkSize, async (items, place, put, size) => {
        const whole = JSON.stringify(items);
        const at = 1 + (place % (whole.length - 1));
        const text = (whole.slice(0, at) + put + whole.slice(at + 1)).toWellFormed();
        const expected: unknown = await Promise.try(() => JSON.parse(text)).catch(() => undefined);
        const read = jsonOf(text, { format: "json" }, size);
        if (expected === undefined) await expect(read).rejects.toBeInstanceOf(LineError);
        else expect(expected).toEqual((await read).map((json) => JSON.parse(json)));
      }),
      { numRuns: 300 },
    );
  });

  test.each([
    [
      '{ "a": 1.50, "b": 12345678901234567890, "c": 1E3, "d": "a b" }',
      ['{"a":1.50,"b":12345678901234567890,"c":1E3,"d":"a b"}'],
    ],
    ['[NaN, -Infinity]\n{"a": "NaN"}\n', ['["NaN","-Infinity"]', '{"a":"NaN"}']],
    ["[1,2]\n[3]\n", ["[1,2]", "[3]"]],
    ["\n[\n1,\n2\n]\n", ["1", "2"]],
    ["[1,2]\n", ["1", "2"]],
  ])("%j", async (text, expected) => {
    expect(await jsonOf(text)).toEqual(expected);
  });

  test("a record without an end is refused at the limit", async () => {
    async function* endless(): AsyncGenerator<string, void> {
      for (yield '1\n"'; ;) yield "text";
    }
    await expect(Array.fromAsync(readJsonRecords(endless(), false, 100))).rejects.toMatchObject({
      line: 2,
      message: expect.stringContaining("longer than 100 characters"),
    });
  });
});

describe("CSV", () => {
  test("cells and lines do not depend on delimiter, encoding or chunks", async () => {
    const cell = fc.string({ unit: fc.constantFrom(...Array.from('a0 ,;\t"\né€😀я上ب')), maxLength: 6 });
    const rows = fc.array(
      fc.tuple(
        cell.map((text) => `0${text}`),
        cell,
      ),
      { maxLength: 6 },
    );
    await fc.assert(
      fc.property(
        rows,
        fc.constantFrom(",", ";", "\t"),
        lineEnd,
        encode,
        chunkSize,
        async (table, delimiter, end, bytesOf, size) => {
          const written = (text: string): string =>
            text.includes(delimiter) || /["\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
          const lines = [["a", "b"], ...table].map((row) => row.map(written).join(delimiter));
          // Text above numbers would look like a second row of the header. A record may also have a notice.
          expect(
            await Array.fromAsync(reader(bytesOf(lines.join(end)), { headerRows: 1 }, size)),
          ).toMatchObject(
            table.map(([a, b], at) => ({
              isRow: true,
              line:
                lines
                  .slice(0, at + 1)
                  .join("\n")
                  .split("\n").length + 1,
              json: JSON.stringify({ a, b }),
            })),
          );
        },
      ),
    );
  });

  test("spaces after the delimiters and decimal commas give the records of a clean file", async () => {
    const row = fc.tuple(
      fc.integer(),
      fc.nat(99),
      fc.string({ unit: fc.constantFrom(...Array.from('a ;"')) }),
    );
    await fc.assert(
      fc.property(fc.array(row), lineEnd, chunkSize, async (rows, end, size) => {
        const lines = rows.map(
          ([whole, cents, text]) =>
            `x; ${whole.toLocaleString("de")},${cents}; "${text.replaceAll('"', '""')}"`,
        );
        expect(await jsonOf(["a; b; c", ...lines].join(end), { decimal: "comma" }, size)).toEqual(
          rows.map(([whole, cents, c]) => JSON.stringify({ a: "x", b: `${whole}.${cents}`, c })),
        );
      }),
      { seed: 1 },
    );
  });

  test.each<[string | Buffer, ImportOptions, object[]]>([
    ["sep=;\r\na,b;c\r\n007;1,5\r\n", {}, [{ "a,b": "007", c: "1,5" }]],
    ["Price, net, EUR;n\n1;2\n", {}, [{ "Price, net, EUR": "1", n: "2" }]],
    ["\na,b\n\n,\n1,2,\n", {}, [{ a: "1", b: "2" }]],
    [
      "a,b,c\n1,x,y\n2,z\n",
      {},
      [
        { a: "1", b: "x", c: "y" },
        { a: "2", b: "z" },
      ],
    ],
    ["1\n1,2\n", { headerLine: 0 }, [{ column_1: "1" }, { column_1: "1", column_2: "2" }]],
    ...["Report", "Report;", "Report, May", '"Report\nof May"', "Report\nFrom;\n", "Made;today;\n"].map(
      (title): [string, ImportOptions, object[]] => [
        `${title}\na;b;c\n1;x;y\n`,
        {},
        [{ a: "1", b: "x", c: "y" }],
      ],
    ),
    ["Made,today\na,b,c\nx,1,y\n", {}, [{ a: "x", b: "1", c: "y" }]],
    ["a,a,,a_2, b \n1,2,3,4,5\n", {}, [{ a: "1", a_3: "2", column_3: "3", a_2: "4", b: "5" }]],
    ['a,b\n5" disk,"""x"""\n', {}, [{ a: '5" disk', b: '"x"' }]],
    [
      Buffer.from("name;cost\nabc;1\nJos\xe9;\x80\n", "latin1"),
      { encoding: "windows-1252" },
      [
        { name: "abc", cost: "1" },
        { name: "José", cost: "€" },
      ],
    ],
    [Buffer.from("a\n\xe4\xe0\n", "latin1"), { encoding: "windows-1251" }, [{ a: "да" }]],
    ["Report, May\n\na;b\n1;2\n", { headerLine: 3 }, [{ a: "1", b: "2" }]],
    ['a, b, c\n1, "x, y", " z"\n', {}, [{ a: "1", b: "x, y", c: " z" }]],
    ["a,b,c\n1, x, y\n", {}, [{ a: "1", b: "x", c: "y" }]],
    ["a,b\n1, x\n", {}, [{ a: "1", b: " x" }]],
    [
      "a;b;c;d\n1.250;-1.250,5;192.168.100.200;04.03.2026\n",
      { decimal: "comma" },
      [{ a: "1250", b: "-1250.5", c: "192.168.100.200", d: "04.03.2026" }],
    ],
    ["a;b\n1.250;1,2\n", { decimal: "point" }, [{ a: "1.250", b: "1,2" }]],
    ['a,b\n1.250,"1,250"\n', {}, [{ a: "1.250", b: "1,250" }]],
    [
      "Item,Size,\n,Width,Height\nfern,1,2\n",
      { headerRows: 2 },
      [{ Item: "fern", "Size Width": "1", "Size Height": "2" }],
    ],
    [
      "a,b\nx,y\n1,2\n",
      { headerRows: 1 },
      [
        { a: "x", b: "y" },
        { a: "1", b: "2" },
      ],
    ],
    [
      "a,b\nn/a,-\n1,2\n",
      {},
      [
        { a: "n/a", b: "-" },
        { a: "1", b: "2" },
      ],
    ],
    ["1:2\n", { headerLine: 0, delimiter: ":" }, [{ column_1: "1", column_2: "2" }]],
  ])("example %#", async (input, options, expected) => {
    expect(await jsonOf(input, options)).toEqual(expected.map((record) => JSON.stringify(record)));
  });
});

test.each([
  ["a,b\nx,1\ny,2\nTotal,3", [4]],
  ['a,b\nx,"$1,200.10"\ny,(0.10)\nGrand Total:,"$1,200.00"', [4]],
  ["a;b\nx;1.200,5\ny;2\nSumme;1.202,5", [4]],
  ["a,b\nx,1\nx,2\nx Total,3\ny,4\nSubtotal,4\nTotal,7", [4, 6, 7]],
  ["a,b,c\nx,1,5\ny,2,6\n,3,11", [4]],
  ["a,b,c\nx,p,q\ny,p,q\nTotal,2,", [4]],
  ["a,b\nx,1\na,b\ny,2", [3]],
  ["a,b,c\nx,Rome,1\nTotal,Paris,1", []],
  ["a,b\nx,1\ny,2\nTotal (2 orders),3", [4]],
  ["a,Sales\nx,1\ny,2\nTotal sales:,3", [4]],
  ["a,b\nx,1\ny,2\nTotal Energy,4\nz,7", []],
])("the totals and repeated headers of %j are in the lines %j", async (text, lines) => {
  const records = await Array.fromAsync(reader(text));
  expect(records.filter(({ isLeftOut }) => isLeftOut).map(({ line }) => line)).toEqual(lines);
});

test.each<[string | Buffer, number, number, string]>([
  ['{"a":1}\n{"a":1\n{"a":2}\n', 1, 2, "expected a comma or }"],
  ['{"a":1}\n\n{"a":"x\n', 1, 3, "expected the end of the string"],
  ['[{"a":1},\n12', 1, 2, "ends before the ]"],
  [Buffer.from('{"a":1}\n{"a":"\xe9"}\n', "latin1"), 1, 2, "not UTF-8"],
  [Buffer.from("a,b\nx,1\n\xe9,2\n", "latin1"), 1, 3, "not UTF-8"],
  [Buffer.from("a,b\n\xc3\xa9,1\n\xe9,2\n", "latin1"), 1, 3, "not UTF-8"],
  ['a,b\r\n"1\r\n2",3\r\n"4,5\r\n', 1, 4, "never closed"],
  ['a,b\n1,2\n"3,4\n"5",6\n', 1, 3, "after its closing quote"],
  ['a,b\n1,2\n1, "x, y"\n', 1, 3, "a space before its opening quote"],
  ["a,b\n1,x\n2,y,z\n", 1, 3, "put quotes around a cell that has"],
  ["name,city\n1,al,Rome\n2,bo,Oslo\n", 0, 2, "or name each column"],
  ["a,b,c\n1,x,y\n2,z\nz,y\n", 2, 4, "a line break"],
  ["a,b\n1,x\ny\n", 1, 3, "a line break"],
  ["a,b,c,d\n1,x,5,y\n2,5,y\n", 1, 3, "add the missing cells"],
  ["a,b\nx,1\ny,2\nTotal,4\n", 2, 4, "--shape records"],
  ["a,b\nx,1\ny,2\nTotal Wine,3\n", 2, 4, "may be a total or a record"],
  ["a,b\nx,1\ny,2\nColgate Total,3\nz,4\n", 2, 4, "may be a total or a record"],
  ["a,b\nx,kg\ny,1\n", 0, 2, "--header-rows 1"],
  ["Item,Size,\n,Width,Height\nfern,1,2\n", 0, 2, "--header-rows 2"],
  ["item,weight\n,kg\nfern,1\n", 0, 2, "--header-rows 2"],
  ["name\nDoe,Al\nRoe,Bo\n", 0, 2, "--header-line"],
  ["PK\x03\x04\x14\0\0\0", 0, 1, "save a workbook as CSV"],
])("fault %# names its line, after the records before it", async (input, before, line, cause) => {
  let count = 0;
  const read = async (): Promise<void> => {
    for await (const _ of reader(input, {}, 1000)) count += 1;
  };
  await expect(read()).rejects.toMatchObject({ line, message: expect.stringContaining(cause) });
  expect(count).toBe(before);
});

test.each([
  ["2026-12-24T18:30:00+01:00", "2026-12-24T18:30:00+01:00"],
  ["2026-12-24 18:30", "2026-12-24T18:30:00.000Z"],
  ["2026/12/24", "2026-12-24"],
  ["1700000000", "2023-11-14T22:13:20.000Z"],
  ["1700000000123456789", "2023-11-14T22:13:20.123456789Z"],
  ["01/02/2026", undefined],
  ["04.03.2026", "2026-03-04"],
  ["4.3.2026, 9:30", "2026-03-04T09:30:00.000Z"],
  ["1.2.30", undefined],
  ["20261224", undefined],
  ["2026-02-31", undefined],
])("the time %s", (text, expected) => {
  expect<string | undefined>(isoTimeOf(text)).toBe(expected);
});
