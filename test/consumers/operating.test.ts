/** What an operator does to consumers, also beside running workers: lags, resets, deletions, and shares. */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import type { ConsumeOptions } from "../../src/client/consume.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import { outcome } from "../access/guarded-server.ts";
import { clientTools } from "../cli/client-tools.ts";
import type { InProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { until } from "../support/until.ts";
import { drain, namesOf, startConsumerServer } from "./consumer-server.ts";

let server: InProcessServer;
let ledger: LedgerClient;

beforeAll(async () => {
  server = await startConsumerServer();
  ledger = createLedgerClient({ url: server.url });
});
afterAll(() => server[Symbol.asyncDispose]());

async function add(prefix: string, ...payloads: string[]): Promise<void> {
  for (const payload of payloads) await ledger.append(`${prefix}${payload}`, "k", payload);
}

async function consumers(...args: string[]): Promise<{ code: number; lines: string[][]; err: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
  const code = await runCli(["consumers", ...args], io, clientTools);
  const lines = io.written.out().split("\n").slice(0, -1);
  return { code, lines: lines.map((line) => line.split("\t")), err: io.written.err() };
}

test("the lag has the entries that the next run gets, and names the first", async () => {
  const selection = { prefix: "lag/", key: "placed" };
  await drain(ledger, "lag", selection);
  await ledger.append("lag/0", "placed", "erased");
  await ledger.erase("lag/0", "all");
  await add("lag/", "1", "2");
  expect((await ledger.consumers.get("lag")).lag).toMatchObject({ entries: 0n, seconds: 0, first: "" });
  await ledger.append("lag/2", "placed", "order");
  expect((await ledger.consumers.get("lag")).lag).toMatchObject({
    entries: 1n,
    lowerBound: false,
    first: "lag/2@2",
  });
});

test("a final star in a prefix stands for any rest", async () => {
  await add("star/", "1", "2");
  expect(await drain(ledger, "star", { prefix: "star/*" })).toEqual(["1", "2"]);
  expect(await drain(ledger, "star", { prefix: "star/" })).toEqual([]);
  expect(await Array.fromAsync(ledger.scan({ prefix: "star/*" }))).toHaveLength(2);
  expect(await Array.fromAsync(ledger.list({ prefix: "star/*" }))).toHaveLength(2);
  expect((await ledger.watchAll({ prefix: "star/*" }).next()).value.kind).toBe("entry");
});

describe("a reset", () => {
  test("is followed by a running worker, with a notice", async () => {
    await add("run/", "1", "2");
    const seen: string[] = [];
    const stop = new AbortController();
    const onNotice: ConsumeOptions["onNotice"] = (notice) =>
      notice.kind === "replay" && seen.push(notice.reason);
    const options = { prefix: "run/", saveAfterMs: 1, signal: stop.signal, onNotice };
    const running = ledger.consume("run", options, async ({ entry }) => {
      if (seen.push(entry.text()) === 2) await consumers("reset", "run", "--to", "start");
    });
    await until("both entries have come again", () => seen.length === 5);
    stop.abort();
    await running;
    expect(seen).toEqual(["1", "2", "consumer-reset", "1", "2"]);
    expect(await drain(ledger, "run", { prefix: "run/" })).toEqual([]);
  });

  test("outlasts the last save of a worker that ends", async () => {
    await add("end/", "1", "2");
    const stop = new AbortController();
    await ledger.consume("end", { prefix: "end/", signal: stop.signal }, async ({ entry }) => {
      if (entry.text() === "1") return;
      await fetch(`${server.url}/v1/consumers/end?prefix=end/&cursor=`, { method: "PUT" });
      stop.abort();
    });
    expect(
      (await consumers()).lines.filter(([name]) => name?.includes("end")).map((line) => line[3]),
    ).toEqual(["2"]);
    expect(await drain(ledger, "end", { prefix: "end/" })).toEqual(["1", "2"]);
  });

  test("passes the first waiting entry, and no other", async () => {
    await add("pass/", "1", "2", "3");
    await ledger.consumers.save("pass", { prefix: "pass/", cursor: "" });
    expect(await consumers("reset", "pass", "--to", "pass/2@1")).toMatchObject({
      lines: [],
      err: expect.stringContaining('that is "pass/1@1"'),
    });
    expect((await consumers("reset", "pass", "--to", "pass/1@1")).lines[0]?.[6]).toBe("pass/2@1");
    expect(await drain(ledger, "pass", { prefix: "pass/" })).toEqual(["2", "3"]);
  });

  test("does not tell the first waiting entry to a caller who names another prefix", async () => {
    await add("secret/", "1");
    await ledger.consumers.save("secret", { prefix: "secret/", cursor: "" });
    const guess = ledger.consumers.save("secret", { prefix: "mine/", cursor: "mine/1@1" });
    expect(await outcome(guess)).toBe("CONSUMER_DIFFERS");
  });

  test("of a consumer that was just deleted is not undone by its worker", async () => {
    await add("anew/", "1", "2");
    const seen: string[] = [];
    await ledger.consume(
      "anew",
      { prefix: "anew/", saveAfterMs: 60_000, untilCaughtUp: true },
      async ({ entry }) => {
        if (seen.push(entry.text()) !== 1) return;
        await ledger.consumers.delete("anew");
        await ledger.consumers.save("anew", { prefix: "anew/", cursor: "" });
      },
    );
    expect(seen.filter((text) => text === "1")).toHaveLength(2);
  });

  test("takes a time, and creates a consumer that is given a prefix", async () => {
    const { entry: first } = await ledger.append("time/1", "k", "1");
    await until("the clock has moved", () => Date.now() > first.time.getTime() + 1);
    const { entry } = await ledger.append("time/2", "k", "2");
    await ledger.append("time/1", "k", "3");
    const reset = ["reset", "time", "--to", entry.time.toISOString()];
    expect((await consumers(...reset)).err).toContain("to create it, add --prefix");
    expect((await consumers(...reset, "--prefix", "time/*", "--key", "k")).code).toBe(0);
    expect(await drain(ledger, "time", { prefix: "time/", key: "k" })).toEqual(["2", "3"]);
    await consumers("reset", "time", "--to", "1h");
    expect(await drain(ledger, "time", { prefix: "time/", key: "k" })).toEqual(["1", "2", "3"]);
  });
});

test.each([true, false])(
  "a deleted consumer ends its worker, and does not return (new: %p)",
  async (isNew) => {
    await add("rm/", "1");
    if (!isNew) await drain(ledger, "rm", { prefix: "rm/" });
    await add("rm/", "2");
    const running = ledger.consume("rm", { prefix: "rm/", saveAfterMs: 60_000, untilCaughtUp: true }, () =>
      ledger.consumers.delete("rm"),
    );
    expect(await outcome(running)).toBe("CONSUMER_NOT_FOUND");
    expect(await namesOf(ledger)).not.toContain("rm");
  },
);

describe("shares", () => {
  const numbers = (from: number, count: number): string[] =>
    Array.from({ length: count }, (_, at) => String(from + at));
  const drainAll = (name: string, count: number): Promise<string[][]> =>
    Promise.all(
      Array.from({ length: count }, (_, index) =>
        drain(ledger, name, { prefix: `${name}/`, share: { index, count } }),
      ),
    );
  const sharesOf = async (name: string): Promise<string[]> =>
    (await namesOf(ledger)).filter((each) => each.startsWith(name));

  test("divide the contexts by CRC-32, and each has its own lag", async () => {
    await add("two/", ...numbers(10, 20));
    const expected = [0, 1].map((index) =>
      numbers(10, 20).filter((text) => Bun.hash.crc32(`two/${text}`) % 2 === index),
    );
    expect(await drain(ledger, "two", { prefix: "two/", share: { index: 0, count: 2 } })).toEqual(
      expected[0] ?? [],
    );
    expect((await ledger.consumers.get("two/share-1-of-2")).lag?.entries).toBe(
      BigInt(expected[1]?.length ?? 0),
    );
    expect(await drainAll("two", 2)).toEqual([[], expected[1] ?? []]);
    expect((await consumers("reset", "two", "--to", "start")).lines).toHaveLength(2);
    expect(await drainAll("two", 2)).toEqual(expected);
    expect((await consumers("rm", "two")).code).toBe(0);
    expect(await sharesOf("two")).toEqual([]);
  });

  test("can change in number without a loss, and without repeating what all had handled", async () => {
    let from = 100;
    for (const count of [1, 3, 2, 5, 1]) {
      await add("n/", ...numbers(from, 10));
      expect((await drainAll("n", count)).flat().sort()).toEqual(numbers(from, 10));
      expect(await sharesOf("n")).toHaveLength(count);
      from += 10;
    }
  });

  test("begin where the slowest of the former was, or at the start if one is missing", async () => {
    await add("slow/", ...numbers(10, 10));
    await drainAll("slow", 2);
    await add("slow/", ...numbers(20, 10));
    await drain(ledger, "slow", { prefix: "slow/", share: { index: 0, count: 2 } });
    expect((await drainAll("slow", 3)).flat().sort()).toEqual(numbers(20, 10));
    await ledger.consumers.delete("slow/share-1-of-3");
    expect((await drainAll("slow", 2)).flat().sort()).toEqual(numbers(10, 20));
  });

  test("keep their prefix", async () => {
    await drainAll("keep", 2);
    expect(await outcome(drain(ledger, "keep", { prefix: "other/" }))).toBe("CONSUMER_DIFFERS");
  });
});
