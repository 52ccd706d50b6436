import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { firstLineOf, parseStepRecord, stepLineOf } from "../../src/readers/formats/langgraph/step-record.ts";
import { jsonOf, type Message } from "../../src/readers/message.ts";

const name = fc.string({ minLength: 1 }).filter((text) => text.trim() !== "");
const counts = (...names: string[]) => Object.fromEntries(names.map((each) => [each, fc.nat()]));
const visual = counts("imageInput", "imageCached", "imageOutput", "videoInput", "videoCached", "videoOutput");
const extras = counts("writtenForAnHour", "audioInput", "audioCached", "audioOutput", "webSearches");
const facts = fc.record(
  {
    role: name,
    messageId: name,
    timeNs: fc.bigInt(0n, 2n ** 63n),
    user: name,
    originId: name,
    agent: name,
    isSideCall: fc.constant(true),
    labels: fc.array(fc.constantFrom("release=1", "tag=a\nb"), { minLength: 1 }),
    dropped: fc.constantFrom("removed", "branch"),
    durationMs: fc.nat(),
    model: name,
    responseId: name,
    cost: fc.double({ min: 0, max: 99, noNaN: true }),
    finish: fc.constantFrom("stop", "length"),
    tokens: fc.record({
      ...counts("input", "output", "cached", "cacheWritten", "reasoning"),
      extras: fc.record({ ...extras, visual: fc.record(visual) }),
      provider: name,
      tier: name,
    }),
  },
  { requiredKeys: ["role"] },
);

test("a record has the facts of its messages, and none of their contents", async () => {
  const parts: Message["parts"] = [
    { kind: "text", text: "walrus" },
    { kind: "call", id: "c", name: "find", arguments: jsonOf("walrus") },
    { kind: "result", callId: "c", value: jsonOf("walrus"), isError: true },
    { kind: "notice", text: "walrus", isError: true },
  ];
  await fc.assert(
    fc.property(fc.array(facts), (all) => {
      const lines = all.map((each) => stepLineOf({ ...each, parts } as unknown as Message, undefined));
      const text = firstLineOf(7n) + lines.join("");
      expect(text).not.toContain("walrus");
      const record = parseStepRecord(encodeUtf8(text));
      expect(record?.asOfNs).toBe(7n);
      const read: unknown = record?.steps.map(({ message: { parts: _parts, ...rest } }) => rest);
      expect(read).toEqual(all);
    }),
  );
});

test("a field of another type counts as missing", async () => {
  const fields = fc.constantFrom("timeNs", "tokens", "labels", "parts", "cost", "checksum", "finish");
  await fc.assert(
    fc.property(fc.dictionary(fields, fc.jsonValue()), (step) => {
      const text = firstLineOf(1n) + JSON.stringify({ ...step, role: "user" });
      const { tokens, timeNs = 0n } =
        parseStepRecord(encodeUtf8(text))?.steps[0]?.message ?? expect.unreachable();
      expect([typeof timeNs, typeof (tokens?.input ?? 0)]).toEqual(["bigint", "number"]);
    }),
  );
  for (const malformed of ["", "{}", `${firstLineOf(1n)}{`])
    expect(parseStepRecord(encodeUtf8(malformed))).toBeUndefined();
});
