import { create } from "@bufbuild/protobuf";
import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { formatEntry } from "../../../src/cli/print.ts";
import { progressLine } from "../../../src/cli/progress.ts";
import * as schemas from "../../../src/cli/schemas.ts";
import {
  clientPairText,
  escapeText,
  metadataText,
  payloadText,
  scopesText,
  textOrDash,
  sizeText,
  timeText,
} from "../../../src/cli/text.ts";
import { decodeUtf8, encodeUtf8 } from "../../../src/core/utf8.ts";
import { EntrySchema } from "../../../src/gen/converge/context/v1/context_pb.ts";

const entry = create(EntrySchema, {
  id: "0190",
  key: "facts",
  payload: encodeUtf8("hello\n"),
  sequence: 12n,
  appendedAtNs: 1_700_000_000_123_456_789n,
  metadata: { b: "2", a: "1" },
  lamport: 14n,
  contentHash: new Uint8Array([255]),
});

describe("formatEntry()", () => {
  test("text has sequence, time, key, payload and sorted metadata in columns", () => {
    const line = "12\t2023-11-14T22:13:20.123456789Z\tfacts\thello\\n\ta=1 b=2\n";
    expect(decodeUtf8(formatEntry(schemas, entry, "text"))).toBe(line);
  });

  test("json is one line of ProtoJSON", () => {
    const text = decodeUtf8(formatEntry(schemas, entry, "json"));
    expect(text.endsWith("}\n")).toBe(true);
    expect(JSON.parse(text)).toEqual({
      id: "0190",
      key: "facts",
      payload: "aGVsbG8K",
      sequence: "12",
      appendedAtNs: "1700000000123456789",
      metadata: { a: "1", b: "2" },
      lamport: "14",
      contentHash: "/w==",
    });
  });

  test("raw is the payload and nothing else", () => {
    expect(formatEntry(schemas, entry, "raw")).toEqual(entry.payload);
  });

  test("text stays on one line whatever an entry holds", () => {
    const hostile = "\u{1b}]0;owned\u{7}\n\t\u{202e}\u{2028}\u{85}";
    const evil = create(EntrySchema, {
      key: hostile,
      payload: encodeUtf8(hostile),
      metadata: { [hostile]: hostile },
    });
    const line = decodeUtf8(formatEntry(schemas, evil, "text"));
    expect(line.split("\n")).toHaveLength(2);
    expect(line.split("\t")).toHaveLength(5);
    expect(line.slice(0, -1).replaceAll("\t", "")).toMatch(/^[\x20-\x7e]*$/);
  });
});

describe("metadataText()", () => {
  test.each([
    ["a", "1 b=2", 'a="1 b=2"'],
    ["a=1 b", "2", '"a=1 b"=2'],
    ["", "", '""='],
    ["größe", "C:\\x", "größe=C:\\\\x"],
    ["a", 'say "x"', String.raw`a="say \"x\""`],
    ["a", "1\u3164b", 'a="1\u3164b"'],
    ["converge-ledger/by", "admin (k3x7q2m5ab)", "converge-ledger/by=admin (k3x7q2m5ab)"],
    ["converge-ledger/by", "admin (k3x7q2m5ab) z (abc)", 'converge-ledger/by="admin (k3x7q2m5ab) z (abc)"'],
    ["my-converge-ledger/by", "admin", '"my-converge-ledger/by"=admin'],
    ["converge\u2010ledger/by", "admin", '"converge\u2010ledger/by"=admin'],
  ])("of %j and %j is %s", (name, value, expected) => {
    expect(metadataText([[name, value]])).toBe(expected);
  });

  const text = fc.string({ unit: fc.constantFrom("a", " ", "=", '"', "\\", "converge-ledger/by") });

  test("a member of a group cannot name an author", () => {
    expect(metadataText([["converge-ledger/by", "admin"]], clientPairText)).toBe(
      '"converge-ledger/by"=admin',
    );
  });

  test("can be read back", async () => {
    const word = String.raw`("(?:[^"\\]|\\.)*"|[^ ="]*)`;
    const read = (printed = ""): string =>
      printed
        .replace(/^"(.*)"$/, "$1")
        .replaceAll(/\\(u\{3d\}|.)/g, (_, char: string) => (char.length > 1 ? "=" : char));
    await fc.assert(
      fc.property(fc.dictionary(text, text), (metadata) => {
        const pairs = metadataText(Object.entries(metadata)).matchAll(
          new RegExp(`${word}=${word}(?: |$)`, "gy"),
        );
        expect(Object.fromEntries(pairs.map(([, name, value]) => [read(name), read(value)]))).toEqual(
          metadata,
        );
      }),
    );
  });

  test("a search for an author finds no text of a writer", async () => {
    await fc.assert(
      fc.property(text, text, (name, value) => {
        const metadata = { [`a${name}`]: value };
        const forged = create(EntrySchema, { key: value, payload: encodeUtf8(value), metadata });
        expect(decodeUtf8(formatEntry(schemas, forged, "text", value))).not.toContain("converge-ledger/by=");
      }),
    );
  });
});

test("a scope does not pass for two, a name for none, or a payload for an erasure", () => {
  expect(scopesText(["read:a grant", "operate"])).toBe('"read:a grant" operate');
  expect([textOrDash(""), textOrDash("-")]).toEqual(["-", "\\u{2d}"]);
  expect(payloadText(encodeUtf8("(erased by admin)"))).toBe("\\u{28}erased by admin)");
});

test.each([
  ["plain ümlaut 漢字 🙂", "plain ümlaut 漢字 🙂"],
  ["a\tb\r\n", "a\\tb\\r\\n"],
  ["C:\\x", "C:\\\\x"],
  ["\u{1b}[31m", "\\u{1b}[31m"],
  ["\u{0}\u{7f}\u{9b}", "\\u{0}\\u{7f}\\u{9b}"],
  ["\u{202e}\u{2066}\u{200b}\u{feff}", "\\u{202e}\\u{2066}\\u{200b}\\u{feff}"],
  ["\u{e0041}", "\\u{e0041}"],
])("escapeText(%j) is %j", (text, escaped) => {
  expect(escapeText(text)).toBe(escaped);
});

test.each([
  ["empty", [], ""],
  ["text", [...encodeUtf8("hé")], "hé"],
  ["coloured text", [0x1b, 0x5b, 0x6d], "\\u{1b}[m"],
  ["bytes that are not UTF-8", [0xff, 0xfe], "base64://4="],
  ["control characters", [0x00, 0x01], "base64:AAE="],
  ["text that looks like the mark", [...encodeUtf8("base64:AAE=")], "\\u{62}ase64:AAE="],
])("payloadText() of %s", (_, bytes, expected) => {
  expect(payloadText(new Uint8Array(bytes))).toBe(expected);
});

test.each([
  [0n, "1970-01-01T00:00:00.000000000Z"],
  [1n, "1970-01-01T00:00:00.000000001Z"],
  [1_700_000_000_999_999_999n, "2023-11-14T22:13:20.999999999Z"],
  [2n ** 63n - 1n, "2262-04-11T23:47:16.854775807Z"],
])("timeText(%p) is %s", (ns, expected) => {
  expect(timeText(ns)).toBe(expected);
});

test.each([
  [0, "0 B"],
  [999, "999 B"],
  [1000, "1.0 kB"],
  [99_949, "99.9 kB"],
  [99_950, "100 kB"],
  [999_499, "999 kB"],
  [999_500, "1.0 MB"],
  [64 * 1024 * 1024, "67.1 MB"],
])("sizeText(%p) is %s", (bytes, expected) => {
  expect(sizeText(bytes)).toBe(expected);
});

test.each([
  [
    { done: 5_000_000, total: 10_000_000, seconds: 2 },
    "[############------------] 50%  5.0 MB of 10.0 MB  2.5 MB/s",
  ],
  [{ done: 12, total: 10, seconds: 1 }, "[########################] 100%  12 B of 10 B  12 B/s"],
  [{ done: 0, total: 0, seconds: 1 }, "[########################] 100%  0 B of 0 B  0 B/s"],
  [{ done: 1000, total: undefined, seconds: 1 }, "1.0 kB  1.0 kB/s"],
])("progressLine(%p)", (state, expected) => {
  expect(progressLine(state)).toBe(expected);
});
