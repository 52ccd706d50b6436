import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { metadataText } from "../../src/cli/text.ts";
import { causesText, referenceText } from "../../src/core/causes.ts";
import { causesMetadataName, type Entry } from "../../src/core/entry.ts";
import { parseEntryLine } from "../../src/core/json-lines/entry-line.ts";
import { readableLine } from "../../src/core/json-lines/readable-line.ts";

const contentHash = new Uint8Array(32);

function entryWith(stored: string, lamport = 1n): Entry {
  const metadata = [[causesMetadataName, stored] as const];
  return { id: "i", key: "k", payload: new Uint8Array(0), sequence: 1, appendedAtNs: 0n, metadata, lamport };
}

test("the causes of a readable line name the same entries in a new line, and none in a copy", async () => {
  const contextId = fc.string({
    unit: fc.constantFrom("a", "@", "1", " ", ",", '"', "\\", "/", "ä"),
    minLength: 1,
  });
  const reference = fc.record({ contextId, sequence: fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }) });
  await fc.assert(
    fc.property(fc.array(reference, { minLength: 1 }), (references) => {
      const line = readableLine(
        entryWith(causesText(references.map((each) => ({ ...each, contentHash })))),
        contentHash,
      );
      const { causes, metadata } = JSON.parse(line) as Record<string, unknown>;
      expect([causes, metadata]).toEqual([references.map(referenceText), undefined]);
      expect(parseEntryLine(JSON.stringify({ causes }), "k")?.causes).toEqual(references);
      expect(parseEntryLine(line, "k")).toMatchObject({ causes: [], isUnlinked: true });
    }),
  );
});

test.each([
  ['"a@1"', "is not a list of strings"],
  ["[1]", "is not a list of strings"],
  ['["\\ud800@1"]', "is not a list of strings"],
  ['["a@0"]', "is not the name of an entry"],
  ['["a@9007199254740992"]', "is not the name of an entry"],
  [JSON.stringify(Array.from({ length: 65 }, () => "a@1")), "65 causes, more than 64"],
  [`[${"[],".repeat(70_000)}[]]`, "more than 32768 bytes"],
])("wrong causes are refused: %#", (json, message) => {
  expect(() => parseEntryLine(`{"causes":${json}}`, "k")).toThrow(message);
});

test("causes that are added to a line of get --json count", () => {
  const line = {
    contentHash: "AA==",
    appendedAtNs: "1",
    metadata: { [causesMetadataName]: "x" },
    causes: ["a@2"],
  };
  const entry = parseEntryLine(JSON.stringify(line), "k");
  expect([entry?.causes, entry?.metadata]).toEqual([[{ contextId: "a", sequence: 2 }], {}]);
});

test("a stored value that names no cause is not hidden", () => {
  const entry = entryWith("by hand");
  expect(JSON.parse(readableLine(entry, contentHash))).toMatchObject({
    metadata: { [causesMetadataName]: "by hand" },
  });
  expect(metadataText(entry.metadata)).toBe('converge-ledger/causes="by hand"');
});

test("a cause with a comma does not print like two", () => {
  const stored = causesText(["a@1,b", "c"].map((contextId) => ({ contextId, sequence: 2, contentHash })));
  expect(metadataText(entryWith(stored).metadata)).toBe('converge-ledger/causes="a@1,b@2",c@2');
});

test.each([
  [2n ** 53n - 1n, "9007199254740991"],
  [2n ** 53n + 1n, '"9007199254740993"'],
])("the Lamport time %p is written as %s", (lamport, json) => {
  expect(readableLine(entryWith("", lamport), contentHash)).toEndWith(`"lamport":${json}}`);
});
