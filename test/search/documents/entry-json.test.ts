import { expect, test } from "bun:test";
import { documentLimits } from "../../../src/core/document-limits.ts";
import type { Entry } from "../../../src/core/entry.ts";
import { decodedPayload } from "../../../src/core/payload.ts";
import { encodeUtf8 } from "../../../src/core/utf8.ts";
import { indexedJsonOf } from "../../../src/indexes/search/documents/entry-json.ts";

const count = documentLimits.parsedDepthMax + 1;
const history = JSON.stringify(Array.from({ length: count }, () => ({ parts: [{ text: "hello" }] })));

/** A second reading would parse the payload again, because of its long number. */
function entryWith(members: string): Entry {
  const payload = encodeUtf8(`{"cost":0.123456789012345678901,${members}}`);
  return { id: "a", key: "span", payload, sequence: 1, appendedAtNs: 1n, metadata: [], lamport: 1n };
}

test("a payload with a long history in a string is parsed once", () => {
  const entry = entryWith(`"messages":${JSON.stringify(history)}`);
  expect(indexedJsonOf(entry)).toBe(decodedPayload(entry).json);
});

test("a member that is too deep counts, also if a repeated name hides it", () => {
  const deep = `${'{"\\n":'.repeat(count)}1${"}".repeat(count)}`;
  expect(indexedJsonOf(entryWith(`"a":${deep},"a":1`))).toBeUndefined();
});
