import { afterAll, beforeAll, expect, test } from "bun:test";
import { refused } from "../../src/core/reasons.ts";
import { boundsOf } from "../../src/api/otel/bounds.ts";
import { fromJson } from "../../src/api/otel/from-json.ts";
import { LossLog } from "../../src/api/rpc/loss-log.ts";
import { overSetting } from "../../src/api/otel/message.ts";
import { logs } from "../../src/api/otel/schema.ts";
import { bearer, type GuardedServer, startGuarded } from "../access/guarded-server.ts";

const MiB = 1024 * 1024;
let server: GuardedServer;
beforeAll(async () => {
  server = await startGuarded("--otlp-request-mib", "18");
});
afterAll(() => server[Symbol.asyncDispose]());

function logsOf(count: number, text: string): Buffer<ArrayBuffer> {
  const logRecords = Array.from({ length: count }, () => ({ body: { stringValue: text } }));
  return Buffer.from(JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords }] }] }));
}

async function send(body: Uint8Array<ArrayBuffer>, more: object = {}, query = ""): Promise<[number, string]> {
  const headers = { ...bearer(server.adminToken), "content-type": "application/json", ...more };
  const answer = await fetch(`${server.url}/v1/logs${query}`, { method: "POST", headers, body });
  return [answer.status, await answer.text()];
}

const gzip = { "content-encoding": "gzip" };

test("a request is stored up to the setting, and above it the refusal names the setting", async () => {
  expect(await send(Bun.gzipSync(logsOf(17, "a".repeat(MiB))), gzip)).toEqual([200, "{}"]);
  expect((await server.admin.describe("otel/unknown_service")).latestSequence).toBe(17n);
  const refusal: [number, string] = [
    413,
    expect.stringMatching(/18874368 bytes.*--otlp-request-mib/) as string,
  ];
  const large = new Uint8Array(18 * MiB + 1);
  expect(await send(large)).toEqual(refusal);
  // The last member declares a size of 0.
  expect(await send(Buffer.concat([Bun.gzipSync(large), Bun.gzipSync("")]), gzip)).toEqual(refusal);
});

test("parameters that are not used get a warning", async () => {
  expect(await send(logsOf(0, ""), {}, "?meta.agent=a")).toEqual([200, expect.stringContaining("query")]);
  expect(await send(logsOf(0, ""), { "ledger-meta-a": "b" })).toEqual([
    200,
    expect.stringContaining("Ledger-Meta"),
  ]);
});

test("decoding pauses between long texts, and counts their escapes", () => {
  const { storedBytesMax } = boundsOf(64);
  expect([...fromJson(logsOf(4, "a".repeat(MiB)), logs.request, storedBytesMax)]).toHaveLength(3);
  expect(() => [...fromJson(logsOf(1, "\u0001".repeat(200)), logs.request, 1000)]).toThrow("as entries");
});

test("refusals that exporters do not retry are logged once a minute, with their number", () => {
  const lines: unknown[] = [];
  const losses = new LossLog({ warn: (_, fields) => void lines.push(fields) });
  for (const nowMs of [0, 1, 59_999, 60_000]) losses.refused(overSetting(5, "bytes"), nowMs);
  losses.refused(refused("OVERLOADED", "busy"), 0);
  losses.refused(refused("MESSAGE_MALFORMED", "data of the client"), 0);
  expect(lines).toEqual([
    expect.objectContaining({ requests: 1, limit: 5, remedy: expect.stringContaining("--otlp-request-mib") }),
    expect.objectContaining({ requests: 3 }),
    { reason: "MESSAGE_MALFORMED", requests: 1, remedy: expect.stringContaining("content-type") },
  ]);
});
