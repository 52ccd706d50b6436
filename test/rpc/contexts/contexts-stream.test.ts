import { describe, expect, test } from "bun:test";
import { limits } from "../../../src/core/limits.ts";
import type { Ledger } from "../../../src/record/ledger/ledger.ts";
import type { LedgerApi } from "../../../src/record/ledger/ledger-api.ts";
import { ContextsFollower } from "../../../src/api/rpc/contexts/contexts-follower.ts";
import { ContextsWatched } from "../../../src/api/rpc/contexts/contexts-watched.ts";
import { contextsStream } from "../../../src/api/rpc/contexts/watch-contexts.ts";
import { ContextsReader, quickTiming } from "../../support/contexts-reader.ts";
import { nextTurn } from "../../support/ledger-clock.ts";
import { append, appendBatch, ledgerWorld } from "../../support/ledger-world.ts";

const caughtUp = (events: readonly string[]): boolean => events.at(-1)?.startsWith("caught up") ?? false;
const has =
  (...expected: string[]) =>
  (events: readonly string[]): boolean =>
    expected.every((event) => events.includes(event));

/** Returns the ledger with another way to watch. */
function withWatch(ledger: Ledger, watch: LedgerApi["watch"]): LedgerApi {
  return {
    ...{ integrity: ledger.integrity, hasOthers: false, watch },
    get: (request, signal) => ledger.get(request, signal),
    list: (range) => ledger.list(range),
    onChange: (listener) => ledger.onChange(listener),
  } as Partial<LedgerApi> as LedgerApi;
}

describe("contextsStream()", () => {
  test("brings what there is below the prefix, then what comes, also of contexts that begin later", async () => {
    const { ledger } = ledgerWorld();
    await appendBatch(ledger, "agents/a", [{}, {}]);
    await append(ledger, "agents/b");
    await append(ledger, "runs/1");
    await using reader = new ContextsReader(ledger, { prefix: "agents/" });
    const before = await reader.take(caughtUp);
    expect(before.toSorted()).toEqual(["agents/a:1", "agents/a:2", "agents/b:1", "caught up 2"]);
    await append(ledger, "agents/c");
    await append(ledger, "runs/1");
    await append(ledger, "agents/a");
    await reader.take(has("agents/a:3", "agents/c:1"));
    expect(reader.events).toHaveLength(6);
  });

  test("says that it has caught up where there is nothing, and brings what begins", async () => {
    const { ledger } = ledgerWorld();
    await using reader = new ContextsReader(ledger);
    expect(await reader.take(caughtUp)).toEqual(["caught up 0"]);
    await append(ledger, "first");
    expect(await reader.take(has("first:1"))).toHaveLength(2);
  });

  test("leaves out entries with other keys, and those that exist if only new ones are wanted", async () => {
    const { ledger } = ledgerWorld();
    await appendBatch(ledger, "a", [{ key: "x" }, { key: "y" }]);
    await using reader = new ContextsReader(ledger, { key: "x", onlyNew: true });
    expect(await reader.take(caughtUp)).toEqual(["position a:2", "caught up 1"]);
    await reader.cut();
    await appendBatch(ledger, "a", [{ key: "y" }, { key: "x" }]);
    await appendBatch(ledger, "b", [{ key: "x" }]);
    await reader.take(has("a:4", "b:1"));
    expect(reader.events.filter((event) => event.includes(":"))).toHaveLength(3);
  });

  test("begins a context again whose history was replaced", async () => {
    const former = ledgerWorld();
    await appendBatch(former.ledger, "a", [{}, {}, {}]);
    await using reader = new ContextsReader(former.ledger);
    await reader.take(caughtUp);
    await reader.cut();
    const { ledger } = ledgerWorld();
    await append(ledger, "a", { payload: "another" });
    await using later = new ContextsReader(ledger);
    for (const [contextId, cursor] of reader.positions) later.positions.set(contextId, cursor);
    expect(await later.take(caughtUp)).toEqual(["reset a:0", "a:1", "caught up 1"]);
  });

  test("goes on with the others while one cannot be read, and with that one later", async () => {
    const { ledger } = ledgerWorld();
    await append(ledger, "a");
    await append(ledger, "b");
    let isDown = true;
    const half = withWatch(ledger, (request, sink) =>
      isDown && request.contextId === "a"
        ? Promise.reject(new Error("not readable"))
        : ledger.watch(request, sink),
    );
    await using reader = new ContextsReader(half);
    const before = await reader.take(caughtUp);
    expect(before.toSorted()).toEqual(["b:1", "caught up 2", "failure a INTERNAL"]);
    isDown = false;
    await reader.take(has("a:1"));
    expect(reader.events).toHaveLength(4);
  });

  test("does not wait for contexts whose nodes do not answer", async () => {
    const { ledger } = ledgerWorld();
    const hanging = withWatch(ledger, (request, sink) =>
      request.contextId.startsWith("a") ? new Promise(() => {}) : ledger.watch(request, sink),
    );
    for (let i = 0; i < 20; i += 1) await append(ledger, `a${i}`);
    await append(ledger, "b");
    await using reader = new ContextsReader(hanging, { timing: { ...quickTiming, slowMs: 1 } });
    await reader.take(has("b:1"));
  });

  test("holds little for a client that takes nothing, and then brings everything", async () => {
    const { ledger } = ledgerWorld();
    const ids = Array.from({ length: 40 }, (_, index) => `c${index}`);
    const payload = "x".repeat(200_000);
    for (const id of ids) await appendBatch(ledger, id, [{ payload }, { payload }]);
    const request = { prefix: "", key: "", positions: new Map(), onlyNew: false };
    const follower = new ContextsFollower({ ledger, request, watched: new ContextsWatched() });
    for (let i = 0; i < 100; i += 1) await nextTurn();
    const held = follower.unsent.take().filter(({ kind }) => kind === "entry");
    expect(held.length).toBeGreaterThan(0);
    expect(held.length * payload.length).toBeLessThan(6 * limits.watcherBufferBytes);
    follower.close();
    await using reader = new ContextsReader(ledger);
    await reader.next();
    for (const id of ids) await append(ledger, id, { payload });
    await reader.take(has(...ids.map((id) => `${id}:3`), "caught up 40"));
    for (const id of ids)
      expect(reader.events.filter((event) => event.startsWith(`${id}:`))).toEqual([
        `${id}:1`,
        `${id}:2`,
        `${id}:3`,
      ]);
    expect(reader.events).toHaveLength(121);
  });

  test("shows that it is alive, and leaves nothing behind", async () => {
    const { ledger } = ledgerWorld();
    await append(ledger, "a");
    const reader = new ContextsReader(ledger);
    const abort = new AbortController();
    const request = { prefix: "", key: "", positions: new Map(), onlyNew: false };
    const items = contextsStream(reader, request, 5, abort.signal);
    for await (const { kind } of items) if (kind === "heartbeat") break;
    expect(reader.watched).toMatchObject({ streams: 0, contexts: 0 });
    expect(ledger.watchCounts().watchers).toBe(0);
  });
});
