import { expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { shares } from "../../src/core/memory-shares.ts";
import { latestEntries, type LatestPage, type LatestRequest } from "../../src/answers/latest/latest.ts";
import { ScanPool } from "../../src/answers/scan/scan-pool.ts";
import type { ScanCall } from "../../src/answers/scan/scan.ts";
import type { FieldFilter } from "../../src/indexes/search/selection.ts";
import { callerWith, passOf } from "../access/token-world.ts";
import { erase } from "../erasure/erasing.ts";
import { appendAt, appendSplit, callOf, damage, selection, withSilentNode } from "../search/scan/scanning.ts";
import {
  append,
  appendBatch,
  appendMany,
  failureOf,
  type LedgerWorld,
  ledgerWorld,
  payloadText,
} from "../support/ledger-world.ts";
import { isReleaseTier } from "../support/release-tier.ts";
import { sized } from "../support/sized.ts";

function latest(call: ScanCall, request: Partial<LatestRequest> = {}): Promise<LatestPage> {
  const flags = { newestFirst: false, withoutPayloads: false, allowGaps: false };
  const all = { selection: selection(), among: [], limit: 0, offset: 0, pageToken: "" };
  return latestEntries(call, { ...flags, ...all, ...request });
}

function places({ entries }: LatestPage): string[] {
  return entries.map(({ contextId, entry }) => `${contextId}@${entry.sequence}`);
}

function where(...filters: FieldFilter[]): Partial<LatestRequest> {
  return { selection: selection({ filters }) };
}

/** Returns the number of entries that `work` reads. */
async function entriesRead({ ledger }: LedgerWorld, work: () => Promise<unknown>): Promise<number> {
  using reads = spyOn(ledger, "get");
  await work();
  const results = await Promise.all(
    reads.mock.results.map(({ value }) => value as ReturnType<typeof ledger.get>),
  );
  return results.flatMap(({ entries }) => entries).length;
}

async function fill({ ledger }: LedgerWorld, contextId: string, count: number, keys = count): Promise<void> {
  const batch = Array.from({ length: count }, (_, n) => ({ key: `k${n % keys}`, payload: `{"n":${n}}` }));
  await appendBatch(ledger, contextId, batch);
}

interface Version {
  readonly contextId: string;
  readonly sequence: number;
  readonly timeNs: bigint;
  readonly key: string;
  readonly n: number;
  readonly kind: string;
  isErased: boolean;
}

const contextIds = fc.constantFrom("a", "a/ü", "b", ...Array.from({ length: 20 }, (_, n) => `c${n}`));
const anyContext = fc.oneof({ arbitrary: fc.constant("a"), weight: 2 }, contextIds);
const appended = fc.record({
  contextId: anyContext,
  key: fc.constantFrom("x", "y", "z"),
  n: fc.nat(9),
  kind: fc.constantFrom("item", "item", "text"),
  laterNs: fc.bigInt(0n, 2n),
});
const erased = fc.record({ erase: fc.nat(), length: fc.nat(2) });
const asked = fc.record({
  newestFirst: fc.boolean(),
  isAmong: fc.boolean(),
  keys: fc.constantFrom([], [], ["x"], ["y", "x"]),
  above: fc.option(fc.nat(9)),
  sinceNs: fc.constantFrom<bigint | undefined>(undefined, undefined, 15n),
  prefix: fc.constantFrom("", "", "a"),
  limit: fc.constantFrom(1, 3, 100),
  offset: fc.constantFrom(0, 0, 1, 4),
});
type Asked = typeof asked extends fc.Arbitrary<infer Value> ? Value : never;

function plainFold(
  history: readonly Version[],
  { isAmong, keys, above, sinceNs = 0n, ...rest }: Asked,
): string[] {
  const versions = history.filter(({ kind, isErased }) => !isErased && (!isAmong || kind === "item"));
  const newest = new Map(versions.map((each) => [`${each.contextId} ${each.key}`, each]));
  const selected = [...newest.values()]
    .filter(({ n, timeNs }) => n > (above ?? -1) && timeNs >= sinceNs)
    .filter(
      ({ contextId, key }) =>
        contextId.startsWith(rest.prefix) && (keys.length === 0 || keys.some((each) => each === key)),
    )
    .sort(
      (a, b) =>
        Number(a.contextId > b.contextId) - Number(a.contextId < b.contextId) || a.sequence - b.sequence,
    );
  if (rest.newestFirst) selected.sort((a, b) => Number(a.timeNs - b.timeNs)).reverse();
  return selected.slice(rest.offset).map(({ contextId, sequence }) => `${contextId}@${sequence}`);
}

async function allPages(
  call: ScanCall,
  { isAmong, keys, above, sinceNs, prefix, ...rest }: Asked,
): Promise<string[]> {
  const filters: FieldFilter[] = keys.length === 0 ? [] : [{ field: "key", values: keys }];
  if (above !== null) filters.push({ field: "json.n", operator: ">", values: [`${above}`] });
  const request = {
    ...rest,
    selection: selection({ filters, sinceNs, contexts: { id: prefix, isPrefix: true } }),
    among: isAmong ? [{ field: "meta.kind", values: ["item"] }] : [],
  };
  const pages = [await latest(call, request)];
  for (let pageToken; (pageToken = pages.at(-1)?.nextPageToken);)
    pages.push(await latest(call, { ...request, offset: 0, pageToken }));
  return pages.flatMap(places);
}

test("the pages equal a plain fold, with kept tables and after a restart", async () => {
  const step = fc.oneof({ arbitrary: appended, weight: 7 }, erased, asked);
  await fc.assert(
    fc.property(fc.array(step, { minLength: 30, maxLength: 90 }), async (steps) => {
      const world = ledgerWorld();
      world.clock.wallNs = 1n;
      const [call, history] = [callOf(world), [] as Version[]];
      const questions: Asked[] = [];
      for (const next of steps) {
        if ("key" in next) {
          const { contextId, key, n, kind } = next;
          await appendAt(world, world.clock.wallNs + next.laterNs, contextId, {
            key,
            payload: `{"n":${n}}`,
            metadata: [["kind", kind]],
          });
          const { head } = await world.ledger.describe(contextId);
          history.push({ ...next, sequence: head.latest, timeNs: head.appendedAtNs, isErased: false });
        } else if ("erase" in next) {
          const last = history.at(-1 - (next.erase % 6));
          if (last === undefined) continue;
          const [from, to] = [Math.max(1, last.sequence - next.length), last.sequence];
          await erase(world.ledger, last.contextId, from, to);
          for (const each of history)
            each.isErased ||=
              each.contextId === last.contextId && each.sequence >= from && each.sequence <= to;
        } else questions.push(next);
        for (const question of "key" in next ? [] : questions.slice(-2)) {
          const expected = plainFold(history, question);
          const answers = await Promise.all(
            [call, call, callOf(world)].map((each) => allPages(each, question)),
          );
          expect(answers).toEqual([expected, expected, expected]);
        }
      }
    }),
    { endOnFailure: true, numRuns: sized(isReleaseTier ? 4 : 2, 500) },
  );
});

test("only the first call reads the versions, and a call for one key never does", async () => {
  const world = ledgerWorld();
  const call = callOf(world);
  await fill(world, "a", 1000, 5);
  expect(await entriesRead(world, () => latest(call, where({ field: "key", values: ["k1"] })))).toBe(2);
  expect(await entriesRead(world, () => latest(call))).toBe(1006);
  await append(world.ledger, "a", { key: "k0" });
  expect(await entriesRead(world, () => latest(call))).toBe(7);
});

test("a later page, an offset and a new bound read only the entries that they return", async () => {
  const world = ledgerWorld();
  const call = callOf(world);
  await fill(world, "a", 1000);
  const above = (bound: string): Partial<LatestRequest> =>
    where({ field: "json.n", operator: ">", values: [bound] });
  await latest(call, above("5000"));
  const { nextPageToken: pageToken } = await latest(call, { limit: 900 });
  for (const request of [
    { pageToken },
    { offset: 900 },
    above("700"),
    { ...above("9"), offset: 700, newestFirst: true },
  ])
    expect(await entriesRead(world, () => latest(call, { ...request, limit: 10 }))).toBe(10);
});

test("newest first, contexts that changed before the end of the page are neither read nor all listed", async () => {
  const world = ledgerWorld();
  await Promise.all(Array.from({ length: 600 }, (_, n) => append(world.ledger, `c${n}`)));
  using lists = spyOn(world.ledger, "list");
  expect(await entriesRead(world, () => latest(callOf(world), { newestFirst: true, limit: 2 }))).toBe(18);
  expect(lists).toHaveBeenCalledTimes(1);
  const byId = places(await latest(callOf(world), { limit: 1000 }));
  expect(places(await latest(callOf(world), { newestFirst: true, limit: 1000 })).sort()).toEqual(byId.sort());
});

test.each([1, 3, 5])("a history that is replaced by one of %d entries is folded again", async (count) => {
  const [world, other] = [ledgerWorld(), ledgerWorld()];
  const call = callOf(world);
  await fill(world, "a", 3);
  await latest(call);
  await appendMany(other.ledger, "a", count);
  expect(places(await latest({ ...call, ledger: other.ledger }))).toEqual([`a@${count}`]);
});

function withTableBytes(bytes: number): Disposable {
  const { keyTablesBytes } = shares;
  Object.assign(shares, { keyTablesBytes: bytes });
  return { [Symbol.dispose]: () => void Object.assign(shares, { keyTablesBytes }) };
}

test("a table beyond the server's share is not kept", async () => {
  using _ = withTableBytes(10_000);
  const world = ledgerWorld();
  const call = callOf(world);
  await fill(world, "a", 100);
  await latest(call);
  expect(await entriesRead(world, () => latest(call, { limit: 1 }))).toBe(101);
});

test("kept values count at once, and do not cost a table its place", async () => {
  using _ = withTableBytes(52_000);
  const world = ledgerWorld();
  const call = callOf(world);
  const none = where({ field: "json.n", values: ["-1"] });
  await fill(world, "a", 120);
  await fill(world, "c", 20);
  const within = (id: string, request = none): Promise<LatestPage> =>
    latest(call, {
      ...request,
      selection: selection({ ...request.selection, contexts: { id, isPrefix: false } }),
    });
  await within("a", { limit: 1 });
  await within("c", { limit: 1 });
  await within("a");
  expect(await entriesRead(world, () => within("a"))).toBeWithin(1, 100);
  expect(await entriesRead(world, () => within("c", { limit: 1 }))).toBe(21);
});

test("a caller with many tables loses its own, not those of another", async () => {
  using _ = withTableBytes(40_000);
  const world = ledgerWorld();
  const call = callOf(world, { holder: { id: "modest" } });
  await fill(world, "a", 20);
  await latest(call);
  for (let n = 0; n < 20; n += 1)
    await latest(
      { ...call, holder: { id: "greedy" } },
      { among: [{ field: "key", operator: "!=", values: [`${n}`] }] },
    );
  expect(await entriesRead(world, () => latest(call, { limit: 1 }))).toBe(1);
});

test("a table that outgrows the memory of scans ends the call", async () => {
  const world = ledgerWorld();
  await fill(world, "a", 100);
  const call = callOf(world, { pool: new ScanPool(world.clock, 2, 10_000) });
  using other = call.pool.open(undefined, call.signal);
  other.hold("value", 1);
  expect((await failureOf(latest(call))).facts.reason).toBe("OVERLOADED");
});

test("kept values answer nothing after an erasure, and the version before is current again", async () => {
  const world = ledgerWorld();
  const call = callOf(world);
  const matching = async (n: string, offset = 0): Promise<string[]> =>
    places(await latest(call, { ...where({ field: "json.n", operator: ">=", values: [n] }), offset }));
  await fill(world, "a", 4, 3);
  expect(await matching("2")).toEqual(["a@3", "a@4"]);
  await erase(world.ledger, "a", 4);
  expect([await matching("2"), await matching("0")]).toEqual([["a@3"], ["a@1", "a@2", "a@3"]]);
  await erase(world.ledger, "a", 2);
  expect(await matching("0", 1)).toEqual(["a@3"]);
});

test("the erasure of all versions of a key needs no new fold", async () => {
  const world = ledgerWorld();
  const call = callOf(world);
  await fill(world, "a", 300, 299);
  await latest(call);
  for (const sequence of [300, 1]) await erase(world.ledger, "a", sequence);
  expect(await entriesRead(world, () => latest(call, { limit: 1 }))).toBeLessThan(10);
});

test("a table that is ahead of a listed head gives no key twice", async () => {
  const world = ledgerWorld();
  const call = callOf(world);
  for (let n = 0; n < 17; n += 1) await appendAt(world, world.clock.wallNs + 10n, `c${n}`);
  const listed = await world.ledger.list({ prefix: "", startAfter: "", limit: 100 });
  for (const key of ["x", "y"]) await appendAt(world, world.clock.wallNs + 10n, "c0", { key });
  await latest(call);
  spyOn(world.ledger, "list").mockResolvedValueOnce(listed);
  const first = await latest(call, { newestFirst: true, limit: 17 });
  const second = await latest(call, { newestFirst: true, pageToken: first.nextPageToken });
  expect([places(first).at(-1), ...places(second)]).toEqual(["c0@3", "c0@1"]);
});

test("newest first, a list of recent contexts that lacks a node is not trusted", async () => {
  const world = ledgerWorld();
  await Promise.all(Array.from({ length: 300 }, (_, n) => append(world.ledger, `c${n}`)));
  await appendAt(world, world.clock.wallNs + 1000n, "z");
  const recent = await world.ledger.listRecent({ prefix: "c", before: undefined, limit: 256 });
  spyOn(world.ledger, "listRecent").mockResolvedValue({ ...recent, unanswered: ["n-2"] });
  expect(places(await latest(callOf(world), { newestFirst: true, limit: 1 }))).toEqual(["z@1"]);
});

test("newest first, pages miss no key of a context whose times are out of order", async () => {
  const [world, other] = [ledgerWorld(), ledgerWorld()];
  for (const [n, key] of ["x", "y", "z"].entries()) {
    await appendAt(world, BigInt(10 + n), "a", { key });
    await appendAt(other, BigInt(50 + n), "a", { key });
  }
  const get = world.ledger.get.bind(world.ledger);
  spyOn(world.ledger, "get").mockImplementation(async (request) => {
    const [own, later] = [await get(request), await other.ledger.get(request)];
    return {
      ...own,
      entries: own.entries.map((each, at) => (each.sequence === 2 && later.entries[at]) || each),
    };
  });
  const question = {
    isAmong: false,
    keys: [],
    above: null,
    sinceNs: undefined,
    prefix: "",
    offset: 0,
  } as const;
  expect(await allPages(callOf(world), { ...question, newestFirst: true, limit: 1 })).toEqual([
    "a@3",
    "a@2",
    "a@1",
  ]);
});

test("a burst of calls waits, and is not refused", async () => {
  const world = ledgerWorld();
  const call = callOf(world);
  await append(world.ledger, "a");
  const pages = await Promise.all(Array.from({ length: 50 }, () => latest(call)));
  expect(pages.flatMap(places)).toHaveLength(50);
});

test("a kept table tells a caller nothing of a context outside its scopes", async () => {
  const world = ledgerWorld();
  const call = callOf(world);
  for (const id of ["a", "ab", "b"]) await append(world.ledger, id);
  const { nextPageToken: pageToken } = await latest(call, { limit: 2 });
  const scoped = { ...call, ledger: passOf(world.ledger, callerWith(["read:a", "append:*"])).ledger };
  expect(places(await latest(scoped))).toEqual(["a@1"]);
  expect(places(await latest(scoped, { offset: 1 }))).toEqual([]);
  expect(places(await latest(scoped, { pageToken }))).toEqual([]);
  const other = { selection: selection({ contexts: { id: "b", isPrefix: false } }) };
  expect((await failureOf(latest(scoped, other))).facts.reason).toBe("SCOPE_MISSING");
});

test("split values are joined and filtered whole, and a page ends at its size", async () => {
  const world = ledgerWorld();
  for (const key of ["x", "y", "z"])
    await appendSplit(world.ledger, "a", key, { text: "t".repeat(4_200_000), key });
  const { entries, nextPageToken } = await latest(
    callOf(world),
    where({ field: "json.key", operator: "!=", values: ["x"] }),
  );
  expect(entries.map(({ entry }) => payloadText(entry).slice(-10))).toEqual(['"key":"y"}']);
  expect(nextPageToken).not.toBe("");
  const bare = await latest(callOf(world), { withoutPayloads: true });
  expect(bare.entries.map(({ entry }) => `${entry.key}${entry.payload.length}`)).toEqual(["x0", "y0", "z0"]);
});

test("damage and a silent node fail the call, unless gaps are allowed", async () => {
  const world = ledgerWorld();
  await append(world.ledger, "a", { payload: "unreadable" });
  await append(world.ledger, "b");
  const kept = callOf(world);
  await latest(kept);
  damage(world, "unreadable");
  // The first ledger has the intact entry in its read cache.
  const { ledger } = ledgerWorld({ store: world.store });
  expect(places(await latest({ ...kept, ledger }, { allowGaps: true }))).toEqual(["b@1"]);
  expect((await failureOf(latest(callOf(world, { ledger })))).code).toBe("DATA_LOSS");
  const page = await latest(callOf(world, { ledger: withSilentNode(ledger) }), { allowGaps: true });
  expect(places(page)).toEqual(["b@1"]);
  expect(page.gaps).toEqual([expect.stringContaining("node n-2"), 'context "a" has a damaged entry']);
});

test.each<[Partial<LatestRequest>, string]>([
  [{ limit: 1001 }, "more than 1000"],
  [{ pageToken: "x" }, "not from this call"],
  [{ pageToken: "l.1.1.61", newestFirst: true }, "not from this call"],
  [
    { pageToken: "l.1.1.61", selection: selection({ contexts: { id: "b", isPrefix: true } }) },
    "not from this call",
  ],
  [where({ field: "step.kind", values: ["tool"] }), "no versions"],
  [{ among: [{ field: "kind", values: ["x"] }] }, 'no field "kind"'],
])("%j is refused", async (request, text) => {
  expect((await failureOf(latest(callOf(ledgerWorld()), request))).message).toContain(text);
});
