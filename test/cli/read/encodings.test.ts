import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { decodeTextFile } from "../../../src/core/text-file.ts";
import { encodeUtf8 } from "../../../src/core/utf8.ts";
import { decodeText } from "../../../src/system/decode-text.ts";
import { anyCodePoint } from "../../support/any-code-point.ts";

const mark = "\u{FEFF}";

/** Each way in which editors and shells save the same text. */
const forms: readonly (readonly [name: string, save: (text: string) => Uint8Array])[] = [
  ["UTF-8", encodeUtf8],
  ["UTF-8 with a byte-order mark", (text) => encodeUtf8(mark + text)],
  ["UTF-16LE with a byte-order mark", (text) => utf16(mark + text)],
  ["UTF-16BE with a byte-order mark", (text) => Buffer.from(utf16(mark + text)).swap16()],
];

// Text that is read here begins with an ASCII character and has no zero: JSON, TOML, PEM, notes.
const texts = fc.string({ unit: anyCodePoint }).map((text) => `{${text.replaceAll("\0", "")}`);

test.each(forms)("decodeTextFile() and decodeText() read text in %s, however it is cut", async (_, save) => {
  await fc.assert(
    fc.property(texts, fc.integer({ min: 1, max: 7 }), async (text, size) => {
      const bytes = save(text);
      expect(decodeTextFile(bytes)).toBe(text);
      expect((await Array.fromAsync(decodeText(pieces(bytes, size)))).join("")).toBe(text);
    }),
    { seed: 1 },
  );
});

test.each([
  ["a code page", Uint8Array.of(0x67, 0x72, 0xfc, 0xdf)],
  ["UTF-16LE without a mark", utf16("a да")],
  ["UTF-16BE without a mark", Buffer.from(utf16("a да")).swap16()],
  ["UTF-32 with a mark", Uint8Array.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0)],
  ["UTF-8 that ends within a character", encodeUtf8("да").subarray(0, 3)],
])("decodeTextFile() and decodeText() refuse %s", async (_, bytes) => {
  expect(() => decodeTextFile(bytes)).toThrow(TypeError);
  await expect(Array.fromAsync(decodeText(pieces(bytes, 3)))).rejects.toMatchObject({ line: 1 });
});

test.each(forms)(
  "decodeText() names the line of a fault in %s, after the lines before it",
  async (name, save) => {
    // A lone surrogate in UTF-16, and a byte that UTF-8 never has.
    const fault = name.startsWith("UTF-16") ? Uint8Array.of(0xdc, 0xdc) : Uint8Array.of(0xff);
    const lines = fc.array(fc.constantFrom("a", "да", "上の", "😀"), { minLength: 1 });
    const ends = fc.constantFrom("\n", "\r\n", "\r");
    await fc.assert(
      fc.property(lines, ends, fc.integer({ min: 1, max: 40 }), async (some, end, size) => {
        const valid = some.join(end) + end;
        let text = "";
        const read = async (): Promise<void> => {
          for await (const piece of decodeText(pieces(Buffer.concat([save(valid), fault]), size)))
            text += piece;
        };
        await expect(read()).rejects.toMatchObject({ line: some.length + 1 });
        expect(text).toBe(valid);
      }),
      { seed: 1 },
    );
  },
);

test.each([
  ["shift_jis", "96be93fa0a955c", "明日\n表"],
  ["iso-2022-jp", "1b24424c40467c1b28420a61", "明日\na"],
  ["gb18030", "c3f7ccec0a9439fc36", "明天\n😀"],
  ["utf-16le", "340430040a006100", "да\na"],
  ["utf-8", "610062", "a\0b"],
  ["windows-1252", "efbbbfe980", "é€"],
])("decodeText() reads the named encoding %s, however it is cut", async (encoding, digits, text) => {
  for (const size of [1, 2, 3, 100]) {
    const read = decodeText(pieces(Uint8Array.fromHex(digits), size), encoding);
    expect((await Array.fromAsync(read)).join("")).toBe(text);
  }
});

function utf16(text: string): Uint8Array {
  return Buffer.from(text, "utf16le");
}

async function* pieces(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let start = 0; start < bytes.length; start += size) yield bytes.slice(start, start + size);
}
