/** Workers with several handlers at once. */

import { afterAll, beforeAll, expect, jest, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { consume, type ConsumeCalls } from "../../src/client/consume.ts";
import { type ConsumedEntry, HandlerWindow } from "../../src/client/handler-window.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import { causesText } from "../../src/core/causes.ts";
import { causesMetadataName } from "../../src/core/entry.ts";
import type { InProcessServer } from "../support/in-process-server.ts";
import { until } from "../support/until.ts";
import { drain, startConsumerServer } from "./consumer-server.ts";

let server: InProcessServer;
let ledger: LedgerClient;

beforeAll(async () => {
  server = await startConsumerServer();
  ledger = createLedgerClient({ url: server.url });
});
afterAll(() => server[Symbol.asyncDispose]());

/** Appends each payload to the context that its first letter names. */
async function add(prefix: string, payloads: string): Promise<void> {
  for (const payload of payloads.split(" ")) await ledger.append(`${prefix}${payload[0]}`, "k", payload);
}

async function firstWaiting(name: string): Promise<string | undefined> {
  return (await ledger.consumers.get(name)).lag?.first;
}

test("a slow entry holds up its context, its effects and the saved position, and nothing else", async () => {
  await add("slow/", "a1 b1 b2");
  await ledger.append("slow/c", "k", "c1", { causes: ["slow/b@1"] });
  await add("slow/", "d1 a2");
  const slow = Promise.withResolvers<void>();
  const done: string[] = [];
  const options = { prefix: "slow/*", concurrency: 2, saveAfterMs: 1, untilCaughtUp: true };
  const running = ledger.consume("slow", options, async ({ entry }) => {
    if (entry.text() === "b1") await slow.promise;
    done.push(entry.text());
  });
  await until(
    "the others are handled",
    async () => done.length === 3 && (await firstWaiting("slow")) === "slow/b@1",
  );
  expect(done).toEqual(["a1", "d1", "a2"]);
  slow.resolve();
  await running;
  expect([done.slice(3), await firstWaiting("slow")]).toEqual([["b1", "b2", "c1"], ""]);
});

test("a failing entry is named by the error and the lag, once the entries before it are handled", async () => {
  await add("fail/", "a1 a2 b1 b2");
  const failed = Promise.withResolvers<void>();
  const thrown = new Error("no stock");
  const done: string[] = [];
  const running = ledger.consume("fail", { prefix: "fail/", concurrency: 4 }, async ({ entry }) => {
    if (entry.text() === "b1") {
      setTimeout(failed.resolve);
      throw thrown;
    }
    await failed.promise;
    done.push(entry.text());
  });
  expect(await running.catch((error: unknown) => error)).toBe(thrown);
  expect(thrown.message).toBe("no stock (in the handler of entry fail/b@1)");
  expect([done, await firstWaiting("fail")]).toEqual([["a1", "a2"], "fail/b@1"]);
});

test("an abort starts no more handlers, and waits for those that run", async () => {
  await add("stop/", "a1 b1 a2 b2");
  const stop = new AbortController();
  const aborted = new Promise((resolve) => stop.signal.addEventListener("abort", () => setTimeout(resolve)));
  await ledger.consume(
    "stop",
    { prefix: "stop/", concurrency: 3, signal: stop.signal },
    async ({ entry }) => {
      if (entry.text() === "b1") stop.abort();
      await aborted;
    },
  );
  expect(await drain(ledger, "stop", { prefix: "stop/" })).toEqual(["a2", "b2"]);
});

test("behind a slow entry a worker reads no more than saveAfterEntries", async () => {
  await add("full/", "a1 b1 c1 d1 e1");
  const done: string[] = [];
  const options = { prefix: "full/", concurrency: 8, saveAfterEntries: 3, untilCaughtUp: true };
  await ledger.consume("full", options, async ({ entry }) => {
    if (entry.text() === "a1")
      await until(
        "two others are handled",
        async () => (await firstWaiting("full")) !== "" && done.length >= 2,
      );
    done.push(entry.text());
  });
  expect(done).toEqual(["b1", "c1", "a1", "d1", "e1"]);
});

test.each([
  ["entries", 1, 2],
  ["payloads", 64 * 1024 * 1024, 1000],
])(
  "a warning names the entry behind which the %s have filled the window",
  async (_, bytes, saveAfterEntries) => {
    const entry = { payload: { length: bytes }, metadata: {}, sequence: 1n } as ConsumedEntry["entry"];
    const calls: ConsumeCalls = {
      consumers: { get: async () => ({ prefix: "", key: "", cursor: "" }) as never },
      saveProgress: async () => ({ hasOtherWorker: false }),
      async *watchAll() {
        for (;;) yield { kind: "entry", contextId: "a", entry, cursor: "c" };
      },
    };
    const [stop, slow] = [new AbortController(), Promise.withResolvers<void>()];
    using warn = spyOn(console, "warn").mockImplementation(() => {});
    jest.useFakeTimers();
    const options = { concurrency: 2, saveAfterEntries, signal: stop.signal };
    const running = consume(calls, "held", options, () => slow.promise);
    for (let second = 0; second < 12; second += 1) {
      for (let turn = 0; turn < 100; turn += 1) await Promise.resolve();
      jest.advanceTimersByTime(1000);
    }
    jest.useRealTimers();
    stop.abort();
    slow.resolve();
    await running;
    expect(warn.mock.calls).toEqual([[expect.stringContaining("until entry a@1 is handled")]]);
  },
);

test("an object that is no Error comes back as it was thrown, and a warning names the entry", async () => {
  await add("thrown/", "a1");
  using warn = spyOn(console, "warn").mockImplementation(() => {});
  for (const thrown of [{ status: 429 }, Object.create(null), Symbol("stop")]) {
    const running = ledger.consume("thrown", { prefix: "thrown/" }, () => Promise.reject(thrown));
    expect(await running.catch((error: unknown) => error)).toBe(thrown);
  }
  expect(warn.mock.calls[0]).toEqual([expect.stringContaining("thrown/a@1")]);
});

test("a worker is warned of another that keeps saving under its name", async () => {
  using warn = spyOn(console, "warn").mockImplementation(() => {});
  await add("twins/", "a1 a2 a3 a4");
  const options = { prefix: "twins/", saveAfterEntries: 1, untilCaughtUp: true };
  const seen: string[] = [];
  await ledger.consume("twins", options, async ({ entry }) => {
    seen.push(entry.text());
    await drain(ledger, "twins", { prefix: "twins/" });
  });
  expect(seen).toEqual(["a1", "a2", "a3", "a4"]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('another worker saves under the name "twins"')]]);
});

const entries = fc.array(
  fc.record({
    context: fc.nat(4),
    cause: fc.option(fc.nat()),
    fails: fc.nat(30).map((drawn) => drawn === 0),
  }),
  { maxLength: 40 },
);

test("in any order of endings, handlers keep order, causes and the limit, and the cursor passes only what is handled", async () => {
  await fc.assert(
    fc.asyncProperty(
      entries,
      fc.integer({ min: 1, max: 5 }),
      fc.array(fc.nat(), { minLength: 80, maxLength: 80 }),
      async (drawn, concurrency, picks) => {
        const items = drawn.map(({ context, cause, fails }, at) => {
          const before = drawn
            .slice(0, at)
            .flatMap((other, index) => (other.context === context ? [index] : []));
          const causes = cause === null || at === 0 ? [] : [cause % at];
          return {
            contextId: `c${context}`,
            sequence: before.length + 1,
            needs: [...before, ...causes],
            causes,
            fails,
          };
        });
        const running = new Map<number, PromiseWithResolvers<void>>();
        const done = new Set<number>();
        const faults: string[] = [];
        let passed = 0;
        const window = new HandlerWindow({
          concurrency,
          handler({ entry }) {
            const at = Number(entry.key);
            if (items[at]?.needs.some((need) => !done.has(need))) faults.push(`${at} is early`);
            const end = Promise.withResolvers<void>();
            if (running.set(at, end).size > concurrency) faults.push("too many run");
            return end.promise;
          },
          onPassed(cursor, count) {
            passed += count;
            if (Number(cursor) !== passed || items.some((_, at) => at < passed && !done.has(at)))
              faults.push(`${cursor} is ahead`);
          },
          onEnded() {},
        });
        for (let added = 0, step = 0; ; step += 1) {
          const pick = picks[step] ?? 0;
          const next = window.failure === undefined && window.wantsEntry ? items[added] : undefined;
          const [at, end] = [...running][pick % running.size] ?? [];
          if (next !== undefined && (at === undefined || pick % 3 > 0)) {
            const causes = next.causes
              .flatMap((cause) => items[cause] ?? [])
              .map((cause) => ({ ...cause, contentHash: new Uint8Array(32) }));
            const metadata = { [causesMetadataName]: causesText(causes) };
            const entry = {
              key: String(added),
              sequence: BigInt(next.sequence),
              payload: new Uint8Array(),
              metadata,
            };
            added += 1;
            window.add({ contextId: next.contextId, entry } as unknown as ConsumedEntry, String(added));
            continue;
          }
          if (at === undefined) break;
          running.delete(at);
          if (items[at]?.fails) end?.reject(new Error("failed"));
          else end?.resolve(void done.add(at));
          await end?.promise.catch(() => {});
        }
        const failing = items.findIndex(({ fails }) => fails);
        expect([faults, passed, window.failure?.consumed.entry.key]).toEqual(
          failing === -1 ? [[], items.length, undefined] : [[], failing, String(failing)],
        );
      },
    ),
  );
});
