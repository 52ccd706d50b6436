import { expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import {
  fileLimits,
  formatConversationFile,
  parseConversationFile,
} from "../../src/answers/evidence/file.ts";
import { element, htmlOf, plainTextOf } from "../../src/answers/evidence/markup.ts";
import { erasuresOf } from "../../src/answers/evidence/open.ts";
import { erasureRecord } from "../../src/core/erasure.ts";
import { LedgerError } from "../../src/core/errors.ts";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";

const pieces = [
  '<script type="text/plain" id="evidence">',
  "</script>",
  "<!--",
  "\n",
  "\r",
  " ",
  "\u001B",
  "\u202E",
  "entry",
  "-",
];
const text = fc
  .array(fc.oneof(fc.constantFrom(...pieces), fc.string({ unit: "binary" })))
  .map((all) => all.join(""));
const line = fc.oneof(
  fc.record({ record: fc.uint8Array(), payload: fc.uint8Array() }),
  fc.record({ erased: fc.uint8Array({ minLength: 32, maxLength: 32 }) }),
);
const file = fc.record({
  page: text.map((stored) => htmlOf(element("pre", stored))),
  version: fc.integer({ min: 1, max: 999 }),
  contexts: fc.array(fc.record({ evidence: fc.string({ unit: "grapheme" }), entries: fc.array(line) }), {
    minLength: 1,
  }),
});

test("a file is read as it was written, whatever text its page shows", async () => {
  await fc.assert(
    fc.property(file, (written) => {
      expect(parseConversationFile(formatConversationFile(written))).toEqual(written);
    }),
  );
});

test("a changed file is refused, or nothing of it is passed over", async () => {
  await fc.assert(
    fc.property(file, fc.nat(), fc.nat(3), text, (written, place, removed, added) => {
      const whole = formatConversationFile(written);
      const at = place % whole.length;
      const changed = whole.slice(0, at) + added + whole.slice(at + removed);
      let again: string;
      try {
        again = formatConversationFile(parseConversationFile(changed));
      } catch (error) {
        if (error instanceof LedgerError && error.facts.reason === "EVIDENCE_MALFORMED") return;
        throw error;
      }
      expect(again.replaceAll(/\s/g, "")).toHaveLength(changed.replaceAll(/\s/g, "").length);
    }),
  );
});

test("stored text makes no element, no control and no line of its own", async () => {
  await fc.assert(
    fc.property(text, (stored) => {
      expect(htmlOf(element("p", stored))).toMatch(/^<p>(?:\t|[^<>"\p{Cc}\u202E])*<\/p>\n$/u);
      expect(plainTextOf(element("pre", stored))).toMatch(/^(?: {2}\| (?:\t|[^\p{Cc}\u202E])*\n)+$/u);
    }),
  );
});

test.each([
  ["\u05E9\u05DC\u05D5\u05DD\u200F!", "\u05E9\u05DC\u05D5\u05DD\u200F!"],
  ["\u200F240.00 \u200F\u20AA \u200Eok", "\u200F240.00 \u200F\u20AA \u200Eok"],
  ["\u0641\u064A 28\u200F/12\u200F/2026", "\u0641\u064A 28\u200F/12\u200F/2026"],
  ["pay \u200F100 - 900 now\u200F", "pay \\u200f100 - 900 now\u200F"],
  ["\u05D0 0\u200F4\u200F2\u200F", "\u05D0 0\\u200f4\\u200f2\u200F"],
  ["\u05D0 10\u200F.\u200F50", "\u05D0 10\\u200f.\\u200f50"],
  ["\u05D0\n100\u200F 200", "\u05D0\\u000a100\\u200f 200"],
  ["\u202E042", "\\u202e042"],
])("marks of direction stay, unless they reorder numbers: %j", (stored, shown) => {
  expect(htmlOf(element("p", stored))).toBe(`<p>${shown}</p>\n`);
});

test("an entry is covered exactly if a later erasure record names it", async () => {
  const slots = fc.array(fc.option(fc.tuple(fc.nat(), fc.nat()), { freq: 2 }), { maxLength: 30 });
  await fc.assert(
    fc.property(slots, (drawn) => {
      const ranges = drawn.map((ends, at) =>
        at > 0 ? ends?.map((end) => (end % at) + 1).toSorted((a, b) => a - b) : undefined,
      );
      const entries = ranges.map(([from, to] = []) => {
        if (from === undefined || to === undefined) return create(EntrySchema);
        const record = erasureRecord({
          from,
          to,
          lastAtNs: 0n,
          isWhole: false,
          erasedAtNs: 0n,
          by: "",
          reason: "",
        });
        return create(EntrySchema, { ...record, metadata: Object.fromEntries(record.metadata) });
      });
      const isNamed = (sequence: number): boolean =>
        ranges.some(([from = 0, to = 0] = []) => from <= sequence && sequence <= to);
      expect(erasuresOf(entries).map(Boolean)).toEqual(ranges.map((own, at) => !own && isNamed(at + 1)));
    }),
  );
});

const small = formatConversationFile({ page: "<p>", version: 1, contexts: [{ evidence: "a", entries: [] }] });
const withLines = (lines: string): string => small.replace("</script>", `${lines}</script>`);

test.each([
  ["is not in this page", () => "<!doctype html><p>Hello"],
  ["is cut off", () => small.slice(0, -5)],
  ["this version reads", () => small.replace("/v1", "/v2")],
  ["not its page's version", () => small.replace("page 1", "page 0")],
  ["blanks at the end of a line", () => withLines("entry - - \n")],
  ["at most 100000 entries", () => withLines("entry - -\n".repeat(fileLimits.entries + 1))],
  ["at most 10000 contexts", () => withLines("context -\n".repeat(fileLimits.contexts))],
  ["at most 524288000 bytes", () => "<".repeat(fileLimits.bytes + 1)],
])("a refusal says: %s", (message, made) => {
  expect(() => parseConversationFile(made())).toThrow(message);
});
