import { expect, spyOn, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { isJsonText, readPayload } from "../../src/core/readable-payload.ts";
import { AppendRequestSchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { parseEntryLine } from "../../src/core/json-lines/entry-line.ts";
import { readMessage } from "../../src/api/mcp/messages.ts";
import { checkJson } from "../../src/api/rpc/incoming/message-check.ts";

const nested = (depth: number): string => "[".repeat(depth) + "]".repeat(depth);
const sha256 = "ab".repeat(32);

test.each([
  "18446744073709551616",
  "1000000000000000000000",
  "0.1234567890123456789",
  "1741082400.123456789",
  "[1e400,1e-400,-0,-0.0,4.9e-324]",
  '{"b":1,"2":2,"1":3,"b":4}',
  nested(limits.jsonDepthMax),
])("json is stored as it is given: %#", (json) => {
  expect(Buffer.from(parseEntryLine(`{"json": ${json} }`, "k")?.payload ?? []).toString()).toBe(json);
});

test("json keeps the form that retries of released versions have", () => {
  const line = '{"json": [1.0, 0.00, 1e-07, 2.5E3, "\\u00e4\\/"]}';
  expect(Buffer.from(parseEntryLine(line, "k")?.payload ?? []).toString()).toBe('[1,0,1e-7,2500,"ä/"]');
});

test.each([
  [{ id: "evt-17", time: "2025-03-04T10:00:00Z" }],
  [{ id: "c1", time: "2025-03-04T10:00:00.000Z", hash: sha256 }],
  [{ sequence: "7", hash: "9fceb02" }],
  [{ contentHash: sha256, contextId: "chat" }],
])("a caller's own fields become metadata: %j", (fields) => {
  expect(parseEntryLine(JSON.stringify(fields), "k")?.metadata).toEqual(fields);
});

test("a caller's own id keeps its digits", () => {
  expect(parseEntryLine('{"id":12345678901234567891}', "k")?.metadata).toEqual({
    id: "12345678901234567891",
  });
});

test("a line of plain HTTP loses the fields of its old place", () => {
  const line = {
    sequence: 1,
    time: "2026-01-02T03:04:05.678Z",
    id: "01",
    hash: sha256,
    metadata: { id: "a" },
  };
  expect(parseEntryLine(JSON.stringify(line), "k")?.metadata).toEqual({ id: "a" });
});

test.each([
  ['{"id":"a","metadata":{"id":"b"}}', "rename one"],
  ['{"text":"a","text":"b"}', "twice"],
  ['{"metadata":{"a":"1","a":"2"}}', "twice"],
  ['{"hash":"abc","erased":false}', 'unknown field "erased"'],
  [`{"json":${nested(limits.jsonDepthMax + 1)}}`, "more than 1000 levels"],
  [`{"json":"${"a".repeat(limits.payloadBytesMax)}"}`, "more than 4194304"],
])("a line is refused: %#", (line, message) => {
  expect(() => parseEntryLine(line, "k")).toThrow(message);
});

test("no door builds JSON before it is counted", () => {
  const deep = `{"json":${nested(5000)}}`;
  const pairs = Array.from({ length: 5000 }, (_, index) => `"${index}":""`);
  using parse = spyOn(JSON, "parse");
  expect(() => parseEntryLine(deep, "k")).toThrow("levels deep");
  expect(() => parseEntryLine(`{"metadata":{${pairs.join(",")}}}`, "k")).toThrow("pairs");
  expect(() => parseEntryLine(`{"key":${nested(500)}}`, "k")).toThrow("not a string");
  expect(() => checkJson(Buffer.from(deep), AppendRequestSchema)).toThrow("levels deep");
  expect(readMessage(Buffer.from(deep))).toEqual({ refusal: expect.stringContaining("2000 values") });
  expect(isJsonText(deep)).toBe(true);
  expect(readPayload(Buffer.from(deep), "application/json").kind).toBe("text");
  expect(parse.mock.calls.filter(([text]) => !text.startsWith('"'))).toEqual([]);
});
