/** Workers, commands, plain HTTP and metrics on one server. */

import { afterAll, beforeAll, describe, expect, spyOn, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { consume, type ConsumeCalls } from "../../src/client/consume.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import type { WatchAllItem } from "../../src/client/watch-all.ts";
import { refused } from "../../src/core/reasons.ts";
import { outcome } from "../access/guarded-server.ts";
import { clientTools } from "../cli/client-tools.ts";
import type { InProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { until } from "../support/until.ts";
import { drain, startConsumerServer } from "./consumer-server.ts";

let server: InProcessServer;
let ledger: LedgerClient;

beforeAll(async () => {
  server = await startConsumerServer();
  ledger = createLedgerClient({ url: server.url });
});
afterAll(() => server[Symbol.asyncDispose]());

/** Appends the payloads, each to a context of its own below the prefix. */
async function add(prefix: string, ...payloads: string[]): Promise<void> {
  for (const payload of payloads) await ledger.append(`${prefix}${payload}`, "k", payload);
}

async function lagOf(name: string): Promise<bigint | undefined> {
  return (await ledger.consumers.get(name)).lag?.entries;
}

describe("consume()", () => {
  test("continues after the entries that it has handled, and shows its lag", async () => {
    await add("a/", "1", "2");
    expect(await drain(ledger, "a", { prefix: "a/" })).toEqual(["1", "2"]);
    await add("a/", "3");
    await add("elsewhere/", "4");
    expect(await lagOf("a")).toBe(1n);
    expect(await drain(ledger, "a", { prefix: "a/" })).toEqual(["3"]);
    expect((await ledger.consumers.get("a")).lag).toMatchObject({
      entries: 0n,
      seconds: 0,
      lowerBound: false,
    });
  });

  test("rejects with the handler's error, and begins with that entry the next time", async () => {
    await add("b/", "1", "2", "3");
    const mistake = new Error("mistake");
    const running = ledger.consume(
      "b",
      { prefix: "b/" },
      ({ entry }) => entry.text() === "2" && Promise.reject(mistake),
    );
    expect(await running.catch((error: unknown) => error)).toBe(mistake);
    expect(await drain(ledger, "b", { prefix: "b/" })).toEqual(["2", "3"]);
  });

  test("lets the running handler finish after an abort, and saves", async () => {
    await add("c/", "1", "2");
    const stop = new AbortController();
    await ledger.consume("c", { prefix: "c/", signal: stop.signal }, () => stop.abort());
    await ledger.consume("c", { prefix: "c/", signal: stop.signal }, () => expect.unreachable());
    expect(await drain(ledger, "c", { prefix: "c/" })).toEqual(["2"]);
  });

  test("handles no more than saveAfterEntries beyond the saved position", async () => {
    await add("d/", "1", "2", "3", "4", "5");
    const unsaved: number[] = [];
    const options = { prefix: "d/", saveAfterEntries: 2, saveAfterMs: 1e9, untilCaughtUp: true };
    await ledger.consume("d", options, async () =>
      unsaved.push(Number(await lagOf("d")) - 4 + unsaved.length),
    );
    expect([unsaved.length, Math.max(...unsaved) <= 2]).toEqual([5, true]);
  });

  test("saves after a time, also while a handler runs", async () => {
    await add("e/", "1", "2");
    await ledger.consume("e", { prefix: "e/", saveAfterMs: 1, untilCaughtUp: true }, async ({ entry }) => {
      if (entry.text() === "2")
        await until("the first entry is saved", async () => (await lagOf("e")) === 1n);
    });
    expect(await lagOf("e")).toBe(0n);
  });

  test("refuses another prefix or key before it handles anything, until the consumer is deleted", async () => {
    await add("f/", "1");
    await drain(ledger, "f", { prefix: "f/" });
    expect(await outcome(drain(ledger, "f", { prefix: "f" }))).toBe("CONSUMER_DIFFERS");
    expect(await outcome(drain(ledger, "f", { prefix: "f/", key: "k" }))).toBe("CONSUMER_DIFFERS");
    expect([await ledger.consumers.delete("f"), await ledger.consumers.delete("f")]).toEqual([true, false]);
    expect(await drain(ledger, "f", { prefix: "f" })).toEqual(["1"]);
  });

  test("ends when a save in the background is refused", async () => {
    await add("g/", "1");
    const running = ledger.consume(
      "g",
      { prefix: "g/", saveAfterMs: 60_000, saveAfterEntries: 1 },
      async () => {
        await ledger.consumers.delete("g");
        await ledger.consumers.save("g", { prefix: "other/", cursor: "" });
      },
    );
    expect(await outcome(running)).toBe("CONSUMER_DIFFERS");
  });

  test("begins at the end after a save of now", async () => {
    await add("h/", "1");
    await ledger.consumers.save("h", { prefix: "h/", cursor: "now" });
    await add("h/", "2");
    expect(await drain(ledger, "h", { prefix: "h/" })).toEqual(["2"]);
  });

  test("repeats everything for a cursor of another ledger, and says so", async () => {
    await add("i/", "1");
    await using other = await startConsumerServer();
    const copy = createLedgerClient({ url: other.url });
    await copy.append("i/1", "k", "other");
    await drain(ledger, "i", { prefix: "i/" });
    await copy.consumers.save("i", await ledger.consumers.get("i"));
    const notices: string[] = [];
    expect(await drain(copy, "i", { prefix: "i/", onNotice: ({ kind }) => notices.push(kind) })).toEqual([
      "other",
    ]);
    expect(notices).toEqual(["replay", "caught-up"]);
  });

  test.each([
    [{ saveAfterMs: 0 }, "saveAfterMs is 0"],
    [{ saveAfterEntries: 1.5 }, "saveAfterEntries is 1.5"],
    [{ after: "now" }, "begins at the saved position"],
    [{ concurrency: 0 }, "concurrency is 0"],
    [{ share: { index: 4, count: 4 } }, "an index from 0 that is below it"],
    [{ share: { count: 4 } }, "give { index, count }"],
    ["orders/", "give a plain object with any of signal, prefix"],
  ])("refuses the options %j", async (options, text) => {
    expect(await ledger.consume("x", options as never, () => {}).catch(String)).toContain(text);
  });
});

describe("consume() on a ledger in trouble", () => {
  function fakeLedger(items: readonly object[], save: (cursor: string) => void): ConsumeCalls {
    return {
      consumers: { get: () => Promise.reject(refused("CONSUMER_NOT_FOUND", "none")) },
      async saveProgress({ cursor }) {
        save(cursor);
        return { hasOtherWorker: false };
      },
      async *watchAll({ onProgress }) {
        yield* items as WatchAllItem[];
        onProgress?.("progress");
      },
    };
  }
  const failure = {
    kind: "failure",
    contextId: "c",
    failure: { message: "damaged" },
    skipped: { after: 1n, through: 2n },
  };
  const first = "Ag1".padEnd(55, "A");
  const items = [
    {
      kind: "entry",
      contextId: "c",
      entry: { sequence: 1n, payload: new Uint8Array(), metadata: {} },
      cursor: first,
    },
    { ...failure, cursor: "Ag2".padEnd(55, "A") },
  ];

  test("does not pass a damaged entry unless it is told of it", async () => {
    const saved: string[] = [];
    const fake = fakeLedger(items, (cursor) => saved.push(cursor));
    expect(await consume(fake, "n", {}, () => {}).catch(String)).toContain('entries 2 to 2 of context "c"');
    expect(saved.splice(0)).toEqual(["", first]);
    await consume(fake, "n", { onNotice: () => {} }, () => {});
    expect(saved).toEqual(["", "progress"]);
  });

  test("repeats a save until the server is back", async () => {
    const saved: string[] = [];
    const fake = fakeLedger(items.slice(0, 1), (cursor) => {
      if (saved.push(cursor) === 2) throw new TypeError("fetch failed");
    });
    await consume(fake, "n", { saveAfterEntries: 1 }, () => {});
    expect(saved).toEqual(["", first, first, "progress"]);
  });
});

test.each([
  ["", {}, "CONSUMER_INVALID"],
  ["..", {}, "CONSUMER_INVALID"],
  ["converge-ledger/x", {}, "CONSUMER_INVALID"],
  ["a\n", {}, "CONSUMER_INVALID"],
  ["n".repeat(5000), {}, "CONSUMER_INVALID"],
  ["x", { prefix: "p".repeat(5000) }, "CONSUMER_INVALID"],
  ["x", { key: "k".repeat(5000) }, "CONSUMER_INVALID"],
  ["x", { cursor: "A".repeat(8193) }, "CONSUMER_INVALID"],
  ["x", { cursor: "17" }, "CURSOR_INVALID"],
])("a bad save is refused: %#", async (name, position, reason) => {
  expect(await outcome(ledger.consumers.save(name, { cursor: "", ...position }))).toBe(reason);
});

test("tail --consumer prints what is new, and consumers lists, resets and deletes", async () => {
  const run = async (...args: string[]): Promise<{ code: number; lines: string[][]; err: string }> => {
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
    const code = await runCli(args, io, clientTools);
    const lines = io.written.out().split("\n").slice(0, -1);
    return { code, lines: lines.map((line) => line.split("\t")), err: io.written.err() };
  };
  const tail = async (): Promise<unknown[]> =>
    (await run("tail", "t/*", "--consumer", "t")).lines.map(([id]) => id);
  await add("t/", "1");
  expect(await tail()).toEqual(["t/1"]);
  await add("t/", "2");
  expect((await run("consumers")).lines.find(([name]) => name === "t")?.slice(0, 4)).toEqual([
    "t",
    "t/*",
    "-",
    "1",
  ]);
  expect(await tail()).toEqual(["t/2"]);
  expect((await run("consumers", "reset", "t", "--to", "start")).lines[0]?.[3]).toBe("2");
  expect((await run("consumers", "reset", "t", "--to", "now")).lines[0]?.[3]).toBe("0");
  expect(await tail()).toEqual([]);
  const listed = (await run("consumers", "--json")).lines.map(([line = ""]): unknown => JSON.parse(line));
  const lag = { entries: "0", lowerBound: false, seconds: 0, first: "" };
  expect(listed).toContainEqual(expect.objectContaining({ name: "t", lag }));
  const junk = await run("consumers", "reset", "t", "--to", "junk");
  expect(junk.err).not.toContain("leave it out");
  expect(junk).toMatchObject({ code: 2, err: expect.stringContaining("use --to start") });
  expect(await run("tail", "t/*", "--consumer", "converge-ledger/x")).toMatchObject({
    lines: [],
    err: expect.stringContaining("is reserved"),
  });
  expect((await run("consumers", "rm", "t")).code).toBe(0);
  expect(await run("consumers", "rm", "t")).toMatchObject({
    code: 1,
    err: expect.stringContaining("no consumer"),
  });
  for (const wrong of [
    "tail t --consumer t",
    "tail t/* --consumer t -n 1",
    "consumers reset t",
    "consumers rm",
    "consumers ls t",
  ])
    expect([wrong, (await run(...wrong.split(" "))).code]).toEqual([wrong, 2]);
});

test("a consumer with a key is told of erased entries; other watches only move their cursors", async () => {
  for (const payload of ["1", "2", "3"]) await ledger.append("gone/1", "k", payload);
  await ledger.erase("gone/1", { from: 1, to: 2 });
  await ledger.append("gone/2", "k", "4");
  await ledger.erase("gone/2", "all");
  const selection = { prefix: "gone/", key: "k" };
  const stop = (): never => {
    throw new Error("stop");
  };
  await expect(drain(ledger, "gone/a", { ...selection, onErased: stop })).rejects.toThrow("stop");
  const notices: unknown[] = [];
  expect(await drain(ledger, "gone/a", { ...selection, onErased: (told) => notices.push(told) })).toEqual([
    "3",
  ]);
  expect(notices).toMatchObject([
    { contextId: "gone/1", after: 0n, through: 2n },
    { contextId: "gone/2", after: 0n, through: 1n },
  ]);

  const message =
    'entries 1 to 2 of context "gone/1" may have had the key, and were erased before being read';
  using warn = spyOn(console, "warn").mockImplementation(() => {});
  const onNotice = ({ kind }: { kind: string }): unknown => kind === "caught-up" || stop();
  for (const expected of [["3"], []])
    expect(await drain(ledger, "gone/b", { ...selection, onNotice })).toEqual(expected);
  expect(warn.mock.calls).toEqual([[expect.stringContaining(message)]]);

  for (const [lines, ...flags] of [
    [1, "gone/c"],
    [2, "gone/d", "--json"],
  ] as const) {
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
    expect(await runCli(["tail", "gone/*", "--key", "k", "--consumer", ...flags], io, clientTools)).toBe(0);
    expect(io.written.err().match(/may have had the key/g)).toHaveLength(lines);
  }

  for await (const item of ledger.watchAll(selection)) {
    expect(item.kind).toBe("entry");
    break;
  }
});

test("plain HTTP saves, reads, lists in pages and deletes; /metrics has the lag", async () => {
  const send = (method: string, path: string, headers = {}): Promise<Response> =>
    fetch(`${server.url}${path}`, { method, headers });
  await add("web/", "1", "2");
  expect((await send("PUT", "/v1/consumers/web/a?prefix=web/")).status).toBe(400);
  expect((await send("PUT", "/v1/consumers/web/a?prefix=web/&cursor=")).status).toBe(204);
  expect((await send("PUT", "/v1/consumers/web%2Fb?prefix=web/&cursor=now")).status).toBe(204);
  for (const method of ["PUT", "DELETE"]) {
    const query = method === "PUT" ? "?prefix=web/&cursor=now" : "";
    expect(
      (await send(method, `/v1/consumers/web/a${query}`, { origin: "https://page.example" })).status,
    ).toBe(403);
  }
  const first = (await (await send("GET", "/v1/consumers?after=web&limit=1")).json()) as { next: string };
  expect(first).toMatchObject({ consumers: [{ name: "web/a", prefix: "web/", lag: { entries: 2 } }] });
  expect(await (await send("GET", first.next)).json()).toMatchObject({
    consumers: [{ name: "web/b", lag: { entries: 0 } }],
  });
  expect(await (await send("GET", "/metrics")).text()).toContain(
    'converge_ledger_consumer_lag_entries{consumer="web/a"} 2\n',
  );
  expect((await send("DELETE", "/v1/consumers/web/a")).status).toBe(204);
  expect((await send("GET", "/v1/consumers/web/a")).status).toBe(404);
  expect(await (await send("GET", "/metrics")).text()).not.toContain('consumer="web/a"');
});
