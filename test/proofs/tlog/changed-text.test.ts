import { describe, expect, test } from "bun:test";
import { asWritten } from "../../../src/core/text-file.ts";
import { parseEvidence } from "../../../src/core/tlog/evidence.ts";
import { parseNote } from "../../../src/core/tlog/signed-note.ts";
import { parseVerifierKey } from "../../../src/core/tlog/verifier-key.ts";
import { referenceHasher } from "../../hash/reference-hasher.ts";
import { golden } from "../../support/golden-evidence.ts";

describe("asWritten()", () => {
  test.each([
    ["\uFEFFa\nb\n", "a\nb\n"],
    ["a\r\nb\r\n", "a\nb\n"],
    ["\uFEFFa\r\n\r\nb", "a\n\nb"],
    ["a\r\nb\n", "a\nb\n"],
    ["a\rb\r", "a\nb\n"],
    ["a\uFEFF\n", "a\uFEFF\n"],
    ["", ""],
  ])("makes of %j %j", (text, expected) => expect(asWritten(text)).toBe(expected));
});

const changed = (text: string): string => `\uFEFF${text.replaceAll("\n", "\r\n")}`;
const note = golden.evidence.slice(golden.evidence.indexOf("\n\n") + 2);

test("what a program changed on the way is read as it was signed", () => {
  expect(parseEvidence(changed(golden.evidence))).toEqual(parseEvidence(golden.evidence));
  expect(parseNote(changed(note))).toEqual(parseNote(note));
  const key = parseVerifierKey(golden.key, referenceHasher);
  expect(parseVerifierKey(`\uFEFF${golden.key}`, referenceHasher)).toEqual(key);
});

test.each([
  [note.slice(0, -1), "no line end behind its last line"],
  [`${note}\n`, "empty lines at its end"],
  [note.split("").join("\0"), "saved in UTF-16"],
])("what cannot be undone is named: %#", (text, cause) => {
  expect(() => parseNote(text)).toThrow(cause);
});
