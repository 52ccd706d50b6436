import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { decodeTextFile } from "../../../src/core/text-file.ts";
import { decodeUtf8, encodeUtf8 } from "../../../src/core/utf8.ts";
import { asUtf8 } from "../../../src/system/lines.ts";
import { anyCodePoint } from "../../support/any-code-point.ts";

const mark = "\u{FEFF}";

/** Each way in which editors and shells save the same text. */
const forms: readonly (readonly [name: string, save: (text: string) => Uint8Array])[] = [
  ["UTF-8", encodeUtf8],
  ["UTF-8 with a byte-order mark", (text) => encodeUtf8(mark + text)],
  ["UTF-16LE", utf16],
  ["UTF-16LE with a byte-order mark", (text) => utf16(mark + text)],
  ["UTF-16BE", (text) => Buffer.from(utf16(text)).swap16()],
  ["UTF-16BE with a byte-order mark", (text) => Buffer.from(utf16(mark + text)).swap16()],
];

// Text that is read here begins with an ASCII character and has no zero: JSON, TOML, PEM, notes.
const texts = fc.string({ unit: anyCodePoint }).map((text) => `{${text.replaceAll("\0", "")}`);

test.each(forms)("decodeTextFile() and asUtf8() read text in %s, however it is cut", async (_, save) => {
  await fc.assert(
    fc.property(texts, fc.integer({ min: 1, max: 7 }), async (text, size) => {
      const bytes = save(text);
      expect(decodeTextFile(bytes)).toBe(text);
      const read: Uint8Array[] = [];
      for await (const piece of asUtf8(pieces(bytes, size))) read.push(piece.slice());
      expect(decodeUtf8(Buffer.concat(read))).toBe(text);
    }),
    { seed: 1 },
  );
});

test("decodeTextFile() refuses text in a code page", () => {
  expect(() => decodeTextFile(Uint8Array.of(0x67, 0x72, 0xfc, 0xdf))).toThrow(TypeError);
});

function utf16(text: string): Uint8Array {
  return Buffer.from(text, "utf16le");
}

async function* pieces(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let start = 0; start < bytes.length; start += size) yield bytes.slice(start, start + size);
}
