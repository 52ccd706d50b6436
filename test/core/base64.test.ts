import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { base64, plainBase64, unbase64 } from "../../src/core/base64.ts";

// https://www.rfc-editor.org/rfc/rfc4648#section-10
const published: [string, string][] = [
  ["", ""],
  ["f", "Zg=="],
  ["fo", "Zm8="],
  ["foo", "Zm9v"],
  ["foob", "Zm9vYg=="],
  ["fooba", "Zm9vYmE="],
  ["foobar", "Zm9vYmFy"],
];

describe("base64() and unbase64()", () => {
  test.each(published)("turn %j into %j and back", (plain, encoded) => {
    const bytes = new TextEncoder().encode(plain);
    expect(base64(bytes)).toBe(encoded);
    expect(unbase64(encoded)).toEqual(bytes);
  });

  test("agree with Buffer on any bytes", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        const text = Buffer.from(bytes).toString("base64");
        expect(base64(bytes)).toBe(text);
        expect(unbase64(text)).toEqual(new Uint8Array(bytes));
      }),
    );
  });
});

describe("unbase64()", () => {
  test("takes no text but the one that base64() writes", async () => {
    const digit = fc.constantFrom(...Array.from("ABfgwxyz019+/=-_ \n\u0100é"));
    await fc.assert(
      fc.property(fc.string({ unit: digit, maxLength: 12 }), (text) => {
        const bytes = unbase64(text);
        expect(bytes === undefined || base64(bytes) === text).toBe(true);
        const decoded = Buffer.from(text, "base64");
        expect(bytes === undefined).toBe(decoded.toString("base64") !== text);
      }),
      { numRuns: 2000 },
    );
  });

  test.each([
    ["a bit that no byte has", "Zh=="],
    ["two such bits", "Zm9="],
    ["no padding", "Zg"],
    ["too much padding", "Zg==="],
    ["padding alone", "===="],
    ["three times padding", "Z==="],
    ["padding inside", "Zg==Zg=="],
    ["a space", "Zm9 "],
    ["a line break", "Zm9v\n"],
    ["the alphabet of URLs", "Zm-_"],
    ["a letter that is not ASCII", "Zm9\u0176"],
  ])("refuses %s", (_, text) => {
    expect(unbase64(text)).toBeUndefined();
  });
});

describe("plainBase64()", () => {
  const encoding = fc.constantFrom<"base64" | "base64url">("base64", "base64url");
  const lineBreak = fc.constantFrom("\n", "\r\n");

  test("takes what programs write, and gives what atob() reads", async () => {
    const wrapped = fc.option(
      fc.record({ width: fc.constantFrom(60, 64, 76), lineBreak, atEnd: fc.boolean() }),
    );
    await fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 300 }),
        encoding,
        fc.boolean(),
        wrapped,
        (bytes, alphabet, padded, wrap) => {
          let text = Buffer.from(bytes).toString(alphabet);
          if (padded) text = text.padEnd(Math.ceil(text.length / 4) * 4, "=");
          else text = text.replaceAll("=", "");
          if (wrap !== null && text !== "") {
            text = (text.match(new RegExp(`.{1,${wrap.width}}`, "g")) ?? []).join(wrap.lineBreak);
            if (wrap.atEnd) text += wrap.lineBreak;
          }
          const plain = plainBase64(text);
          expect(plain === undefined ? undefined : Buffer.from(atob(plain), "latin1")).toEqual(
            Buffer.from(bytes),
          );
        },
      ),
      { numRuns: 2000 },
    );
  });

  test("takes nothing that no program would write for some bytes", async () => {
    const character = fc.constantFrom(...Array.from("ABQgwxyz019+/=-_ \t\r\n.é"));
    await fc.assert(
      fc.property(fc.string({ unit: character, maxLength: 9 }), (text) => {
        // A lenient decoder finds bytes in anything; only what they are written as stands for them.
        const bytes = Buffer.from(text, "base64");
        const padded = ["base64", "base64url"].map((alphabet) =>
          bytes.toString(alphabet as BufferEncoding).padEnd(Math.ceil(bytes.length / 3) * 4, "="),
        );
        const forms = [...padded, ...padded.map((form) => form.replaceAll("=", ""))];
        const lines = forms.flatMap((form) => (form === "" ? [""] : [form, `${form}\n`, `${form}\r\n`]));
        const fours = forms.flatMap((form) =>
          ["\n", "\r\n"].map((end) => (form.match(/.{1,4}/g) ?? []).join(end)),
        );
        const isWritten = [
          ...lines,
          ...fours,
          ...fours.flatMap((form) => [`${form}\n`, `${form}\r\n`]),
        ].includes(text);
        expect([text, plainBase64(text) !== undefined]).toEqual([text, isWritten && !/^\r?\n$/.test(text)]);
      }),
      { numRuns: 20_000 },
    );
  });

  test.each([
    ["text", "hello world"],
    ["text without blanks", "it-works,now/what"],
    ["both alphabets", "+-+-"],
    ["padding without need", "Zm9v="],
    ["too little padding", "Zg="],
    ["padding inside", "Zg==Zg=="],
    ["a bit that no byte has", "Zh"],
    ["one letter too many", "Zm9vY"],
    ["a blank at the end", "Zm9v "],
    ["lines of other lengths", "Zm9vZm9v\nZm9v\nZm9v"],
    ["an empty line", "Zm9v\n\nZm9v"],
    ["nothing but a line break", "\n"],
    ["lines of text", "line1\nline2\nok"],
  ])("refuses %s", (_, text) => {
    expect(plainBase64(text)).toBeUndefined();
  });
});
