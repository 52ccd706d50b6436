import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { refuseCaller } from "../../src/api/rpc/http/admission.ts";
import { limits } from "../../src/core/limits.ts";
import { anonymous } from "../../src/record/access/caller.ts";
import { Pass } from "../../src/record/access/pass.ts";
import { ReadLog } from "../../src/record/access/read-log.ts";
import { readingMethod } from "../../src/record/access/reading-methods.ts";
import { ReservedContexts } from "../../src/record/access/reserved-contexts.ts";
import type { LedgerApi, WatchRequest } from "../../src/record/ledger/ledger-api.ts";
import type { WatchSink } from "../../src/record/ledger/watcher.ts";
import { createAuditLog, lineOutput } from "../../src/system/log.ts";
import { anyCodePoint } from "../support/any-code-point.ts";
import { silentLog } from "../support/silent-log.ts";

function world(format: "text" | "json" = "json") {
  const lines: string[] = [];
  const sinks: WatchSink[] = [];
  const state = { nowMs: 0, flushed: 0 as number | Promise<number> };
  const output = lineOutput({ write: (line) => lines.push(line), flush: () => state.flushed }, String);
  const audit = createAuditLog({ format, colour: false }, output);
  const readLog = new ReadLog({ ...silentLog, audit }, { monotonicMs: () => state.nowMs });
  const ledger = {
    watch: async (_: WatchRequest, sink: WatchSink) => sinks.push(sink),
  } as unknown as LedgerApi;
  const parts = { ledger, reserved: new ReservedContexts(ledger) };
  const pass = new Pass(anonymous, { ...parts, readLog });
  const read = (user: string): void => pass.reading(readingMethod("ExportUser")).reads?.gives([{ user }]);
  return { lines, sinks, state, parts, pass, read, audit };
}

test("the same line is written once a minute, however often it comes", () => {
  const { lines, state, read } = world();
  const counts = [0, 1, 30_000, 59_999, 60_000, 60_001, 120_000].map((nowMs) => {
    state.nowMs = nowMs;
    read("a");
    read("b".repeat(1000));
    return lines.length;
  });
  expect(counts).toEqual([2, 2, 2, 2, 4, 4, 6]);
});

test("a full memory forgets the oldest line, and drops no new one", () => {
  const { lines, read } = world();
  const count = limits.readLinesRememberedMax + 1;
  for (let user = 0; user < count; user += 1) read(String(user));
  read("1");
  expect(lines).toHaveLength(count);
  read("0");
  expect(lines).toHaveLength(count + 1);
});

test("a long watch is logged in each minute in which it delivers entries", async () => {
  const { lines, sinks, state, pass } = world();
  let delivered = 0;
  const idle = (): boolean => true;
  const sink = {
    entries: () => (delivered += 1) > 0,
    heartbeat: idle,
    caughtUp: idle,
    reset: idle,
    ended: idle,
  };
  await pass.reading(readingMethod("Watch")).ledger.watch({ contextId: "c" } as WatchRequest, sink);
  const counts = [0, 1000, 61_000, 3_600_000].map((nowMs) => {
    state.nowMs = nowMs;
    sinks[0]?.entries({} as never);
    return lines.length;
  });
  expect([counts, delivered]).toEqual([[1, 1, 2, 3], 4]);
});

test("a slow reader of the log loses no line: reads are refused until it catches up", async () => {
  const { lines, state, pass, read } = world();
  const flushed = Promise.withResolvers<number>();
  state.flushed = flushed.promise;
  let given = 0;
  expect(() => {
    for (; given < 10_000; given += 1) read(String(given).padEnd(4000, "x"));
  }).toThrow("reads must be logged");
  expect(lines).toHaveLength(given);
  expect(lines.join("").length).toBeGreaterThanOrEqual(limits.auditPendingBytesMax);
  expect(pass.reading(readingMethod("Append"))).toBe(pass);
  flushed.resolve(0);
  await flushed.promise;
  read("next");
  expect(lines).toHaveLength(given + 1);
});

test("a stop can wait for the lines that the reader has yet to take", async () => {
  const { state, read, audit } = world();
  await audit.flushed();
  const taken = Promise.withResolvers<number>();
  state.flushed = taken.promise;
  read("a");
  expect(await Promise.race([audit.flushed(), Bun.sleep(0).then(() => "waits")])).toBe("waits");
  taken.reject(new Error("EPIPE"));
  await audit.flushed();
});

test("an EventSource is told to come back while the log has no room", async () => {
  const { state, pass, read } = world();
  state.flushed = new Promise(() => {});
  expect(() => {
    for (let user = 0; user < 10_000; user += 1) read(String(user).padEnd(4000, "x"));
  }).toThrow("reads must be logged");
  const refusal = await Promise.try(() => pass.reading(readingMethod("Watch"))).catch(
    (error: unknown) => error,
  );
  for (const path of ["/v1/watch", "/v1/contexts/c/watch"]) {
    const url = `http://localhost${path}`;
    const answer = refuseCaller(new Request(url, { headers: { accept: "text/event-stream" } }), refusal);
    expect(await answer.text()).toStartWith("retry: 1000\n\n: reads must be logged");
    expect([answer.ok, refuseCaller(new Request(url), refusal).ok]).toEqual([true, false]);
  }
});

test("without the setting, calls share the pass of their caller", () => {
  const pass = new Pass(anonymous, world().parts);
  expect(pass.from({ via: "mcp" }).reading(readingMethod("Get"))).toBe(pass);
});

const awkward = fc.constantFrom(...'\n\r"\\ =\x1b\x7f\x85\x9b\u061c\u200f\u2028\u2029\u202e\u2066'.split(""));

test.each(["text", "json"] as const)("an id stays one value of one line in %s", async (format) => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.oneof(awkward, anyCodePoint), minLength: 1 }), (user) => {
      const { lines, read } = world(format);
      read(user);
      const [line = ""] = lines;
      expect(line.slice(0, -1)).not.toMatch(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u);
      if (format === "json") return expect(JSON.parse(line)).toMatchObject({ caller: "anonymous", user });
      const [, value = ""] =
        /^\S+ info {2}read caller=anonymous method=ExportUser user=(.*)\n$/.exec(line) ?? [];
      return expect(/^[\w./:@+-]+$/.test(value) ? value : JSON.parse(value)).toBe(user);
    }),
  );
});

test("a very long id is cut", () => {
  const { lines, read } = world();
  read("x".repeat(1_000_000));
  expect(JSON.parse(lines[0] ?? "")).toMatchObject({ user: `${"x".repeat(limits.logTextMax)}…` });
});
