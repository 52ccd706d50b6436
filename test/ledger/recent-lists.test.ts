import { expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { anonymous } from "../../src/record/access/caller.ts";
import { listRecentReadable } from "../../src/record/access/readable-list.ts";
import { covers, onContext, parseScopes } from "../../src/record/access/scopes.ts";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { limits } from "../../src/core/limits.ts";
import { formatPageToken, parsePageToken } from "../../src/core/recent-position.ts";
import { pendingRecords } from "../../src/record/erasure/pending-records.ts";
import type { LedgerApi } from "../../src/record/ledger/ledger-api.ts";
import type { LastChangedRange, Store, StoredContext } from "../../src/record/ledger/store-port.ts";
import { reasonOf } from "../access/token-world.ts";
import { clientTools } from "../cli/client-tools.ts";
import { anyCodePoint } from "../support/any-code-point.ts";
import { ClusterWorld } from "../cluster/support/cluster-world.ts";
import { erase, request } from "../erasure/erasing.ts";
import { startListeners } from "../support/ledger-listeners.ts";
import { append, type LedgerWorld, ledgerWorld } from "../support/ledger-world.ts";
import { memoryIo } from "../support/memory-io.ts";

/** Appends to each context, one second after the other. */
async function touch({ ledger, clock }: LedgerWorld, ...ids: readonly string[]): Promise<void> {
  for (const id of ids) {
    clock.wallNs += 1_000_000_000n;
    await append(ledger, id);
  }
}

async function pagesOf(
  ledger: Pick<LedgerApi, "listRecent">,
  limit: number,
  prefix = "",
): Promise<string[][]> {
  const pages: string[][] = [];
  let before: LastChangedRange["before"];
  do {
    const page = await ledger.listRecent({ prefix, before, limit });
    pages.push(page.contexts.map(({ contextId }) => contextId));
    before = page.next;
  } while (before !== undefined);
  return pages;
}

function storedAt(log: number): StoredContext {
  const head = { log, latest: 1, lamport: 1n, appendedAtNs: 5n, bytes: 1, createdAtNs: 5n };
  return { contextId: `c${log}`, head };
}

test("the newest context is first, and pages do not split contexts of one time", async () => {
  const world = ledgerWorld();
  await Promise.all(["t/x", "t/é", "t/y"].map((id) => append(world.ledger, id)));
  await touch(world, "t/a", "t/b", "u", "t/a");
  expect(await pagesOf(world.ledger, 3, "t/")).toEqual([
    ["t/a", "t/b", "t/é"],
    ["t/y", "t/x"],
  ]);
  expect(await pagesOf(world.ledger, 6)).toHaveLength(1);
});

test("a context is off the list from the record of its erasure until its next entry", async () => {
  const world = ledgerWorld();
  const { ledger } = world;
  await touch(world, "done", "pending", "partly", "kept");
  await erase(ledger, "done");
  await ledger.erasures.record(request("pending"));
  await ledger.erasures.record(request("partly", 1));
  expect((await pagesOf(ledger, 1)).flat().sort()).toEqual(["kept", "partly"]);
  await touch(world, "pending", "done");
  expect((await pagesOf(ledger, 2))[0]).toEqual(["done", "pending"]);
});

test("a page ends after a bounded number of erased contexts, with a position to continue from", async () => {
  const { ledger, store } = ledgerWorld();
  const contexts = Array.from({ length: limits.listContextsMax }, (_, log) => storedAt(log));
  spyOn(store, "lastChanged").mockImplementation(async ({ limit }) => contexts.slice(0, limit));
  const hidden = new Map(contexts.map(({ head }) => [head.log, { bytes: 1, hiddenAt: 1 }]));
  spyOn(store, "erased").mockResolvedValue(hidden);
  expect(await ledger.listRecent({ prefix: "", before: undefined, limit: 5 })).toEqual({
    contexts: [],
    next: { appendedAtNs: 5n, contextId: "c999" },
  });
});

test("pending records are found beyond the first page of them", async () => {
  const records = [2, 3, 9].flatMap((log) =>
    Array.from({ length: 1500 }, (_, index) => ({ contextId: "", log, sequence: index + 1 })),
  );
  const pendingErasures: Store["pendingErasures"] = async (after, limit) =>
    records.filter(({ log, sequence }) => (log - after.log || sequence - after.sequence) > 0).slice(0, limit);
  const found = await pendingRecords({ pendingErasures }, [9, 1, 2, 5, 10].map(storedAt));
  expect([...found]).toEqual([
    [2, 1500],
    [9, 1500],
  ]);
});

test("the search for pending records does not read a backlog of other contexts", async () => {
  let read = 0;
  const pendingErasures: Store["pendingErasures"] = async (after, limit) => {
    read += limit;
    const first = after.log + after.sequence;
    return Array.from({ length: limit }, (_, index) => ({ contextId: "", log: first + index, sequence: 1 }));
  };
  const found = await pendingRecords({ pendingErasures }, [100, 5000, 90_000].map(storedAt));
  expect([found.size, read]).toEqual([3, 6]);
});

test("a caller gets exactly the contexts of its scopes, in order", async () => {
  const world = ledgerWorld();
  const ids = ["ab", "b", "aaa", "ba", "a", "bba", "aa", "abb", "bb"];
  await touch(world, ...ids.toReversed());
  const name = (minLength: number) => fc.string({ unit: fc.constantFrom("a", "b"), minLength, maxLength: 3 });
  const patterns = fc.array(fc.tuple(name(1), fc.constantFrom("", "*")), { minLength: 1 });
  await fc.assert(
    fc.property(patterns, name(0), fc.integer({ min: 1, max: 3 }), async (allowed, prefix, limit) => {
      const scopes = parseScopes(allowed.map((parts) => `read:${parts.join("")}`));
      const pass = { caller: { ...anonymous, scopes }, demand() {} };
      const listRecent: LedgerApi["listRecent"] = (range) => listRecentReadable(pass, range, world.ledger);
      expect((await pagesOf({ listRecent }, limit, prefix)).flat()).toEqual(
        ids.filter((id) => id.startsWith(prefix) && covers(scopes, onContext("read", id))),
      );
    }),
  );
});

test("a cluster merges the lists of its nodes, and names a node that gives none", async () => {
  const cluster = new ClusterWorld({ nodes: 3, holders: 2 });
  const ids = ["c", "e", "a", "g", "d", "b", "f"];
  for (const [index, id] of ids.entries()) {
    const { world } = cluster.node((index % 3) + 1);
    world.clock.wallNs = 1_800_000_000_000_000_000n - BigInt(index);
    await append(world.ledger, id);
  }
  await cluster.copy(1, 2);
  const { ledger } = cluster.node(2);
  expect((await pagesOf(ledger, 2)).flat()).toEqual(ids);
  cluster.cut.add("n2>n3");
  const { contexts, unanswered } = await ledger.listRecent({ prefix: "", before: undefined, limit: 0 });
  expect([contexts.length, unanswered]).toEqual([5, ["name-n3"]]);
});

test("a page token is read as it was written, and any other text is refused", async () => {
  const positions = fc.record({
    appendedAtNs: fc.bigInt(0n, limits.timeNsMax),
    contextId: fc.string({ unit: anyCodePoint, minLength: 1 }),
  });
  await fc.assert(
    fc.property(positions, (position) => {
      expect(parsePageToken(formatPageToken(position), "page_token")).toEqual(position);
    }),
  );
  for (const token of ["a", "1-", "-61", "1-6", "1-ff", "01-61", `${2n ** 63n}-61`, "1-61\n"])
    expect(await reasonOf(() => parsePageToken(token, "page_token"))).toBe("PAGE_TOKEN_INVALID");
});

test("the client, plain HTTP and ls continue where a page has ended", async () => {
  await using server = await startListeners();
  const url = `http://127.0.0.1:${server.httpPort}`;
  await touch(server, "t/b", "t/c", "u", "t/a");

  const client = createLedgerClient({ url });
  const first = await client.listRecent({ prefix: "t/", limit: 2 });
  const second = await client.listRecent({ prefix: "t/", pageToken: first.nextPageToken });
  expect([first, second]).toMatchObject([
    { contexts: [{ contextId: "t/a" }, { contextId: "t/c" }] },
    { contexts: [{ contextId: "t/b" }], nextPageToken: "" },
  ]);

  const read = async (path: string) => (await (await fetch(url + path)).json()) as { next: string };
  const page = await read("/v1/contexts?order=recent&prefix=t/*&limit=2");
  expect([page, await read(page.next), await read("/v1/contexts?order=recent&after=t/a")]).toMatchObject([
    { contexts: [{ context: "t/a" }, { context: "t/c" }] },
    { contexts: [{ context: "t/b" }] },
    { reason: "PAGE_TOKEN_INVALID", field: "after" },
  ]);

  const ls = async (...args: string[]): Promise<string[]> => {
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
    await runCli(["ls", "t/", ...args], io, clientTools);
    return [io.written.out().replaceAll(/\t.*\n/g, " "), io.written.err()];
  };
  expect(await ls("--recent")).toEqual(["t/a t/c t/b ", ""]);
  expect(await ls("-t", "-n", "2")).toEqual(["t/a t/c ", expect.stringContaining(first.nextPageToken)]);
  expect(await ls("--page-token", first.nextPageToken)).toEqual(["t/b ", ""]);
  await touch(server, "t/b");
  expect(await ls("--page-token", first.nextPageToken)).toEqual([
    "",
    expect.stringContaining("no contexts follow"),
  ]);
});
