import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { causesText, parseCauses, parseReference } from "../../src/core/causes.ts";
import { causesBytes } from "../../src/core/check-causes.ts";
import { causesMetadataName } from "../../src/core/entry.ts";

const cause = fc.record(
  {
    contextId: fc.string({
      unit: fc.constantFrom("a", "@", "1", " ", "/", "é", "🙂", "\u2028"),
      minLength: 1,
    }),
    sequence: fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
    contentHash: fc.uint8Array({ minLength: 32, maxLength: 32 }),
  },
  { noNullPrototype: true },
);

test("causes are read as they were written, and have the size that is counted", async () => {
  await fc.assert(
    fc.property(fc.array(cause, { minLength: 1 }), (causes) => {
      const text = causesText(causes);
      expect(parseCauses(text)).toEqual(causes);
      expect(causesBytes(causes)).toBe(Buffer.byteLength(causesMetadataName + text));
    }),
  );
});

test("a changed text names only causes whose lines it has", async () => {
  await fc.assert(
    fc.property(fc.array(cause), fc.nat(), fc.nat(3), fc.string({ maxLength: 3 }), (causes, at, cut, put) => {
      const whole = causesText(causes);
      const from = at % (whole.length + 1);
      const text = whole.slice(0, from) + put + whole.slice(from + cut);
      for (const read of parseCauses(text)) expect(text.split("\n")).toContain(causesText([read]));
    }),
  );
});

test.each([
  "",
  "a",
  "a@",
  "@1",
  "a@0",
  "a@01",
  "a@-1",
  "a@1.0",
  "a@1e3",
  "a@ 1",
  "a@1\n",
  "a@9007199254740992",
])("%j is no reference", (text) => expect(parseReference(text)).toBeUndefined());
