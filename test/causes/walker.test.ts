import { expect, test } from "bun:test";
import type { Pass } from "../../src/record/access/pass.ts";
import type { WalkRequest, WalkResult } from "../../src/answers/causes/walk-port.ts";
import { Walker } from "../../src/answers/causes/walker.ts";
import { referenceText } from "../../src/core/causes.ts";
import { limits } from "../../src/core/limits.ts";
import { refused } from "../../src/core/reasons.ts";
import type { EntryIndex } from "../../src/indexes/search/index-port.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import { append, factsOf, input, type LedgerWorld, ledgerWorld } from "../support/ledger-world.ts";
import { appendWith, named, passOf } from "./causes-world.ts";

/** An index that names the same candidates for every question, as colliding terms may. */
function indexOf(references: readonly string[], gaps: readonly string[] = []): EntryIndex {
  const candidates = named(...references).map((place) => ({ ...place, timeMs: 0, score: 0 }));
  return {
    find: () => Promise.resolve({ candidates, gaps }),
    statistics: () => Promise.reject(new Error("a walk ranks nothing")),
    locate: async () => undefined,
    histogram: () => Promise.reject(new Error("a walk counts nothing")),
  };
}

function walk(
  world: LedgerWorld,
  reference: string,
  more: Partial<WalkRequest> & { readonly pass?: Pass; readonly index?: EntryIndex } = {},
): Promise<WalkResult> {
  const { pass = passOf(world), index = indexOf([]), ...given } = more;
  const [first = { contextId: "", sequence: 0 }] = named(reference);
  const request = { ...first, effects: false, depth: 0, limit: 0, hold() {}, ...given };
  return new Walker({ index, clock: world.clock }).walk(pass, request, new AbortController().signal);
}

function outline({ entries }: WalkResult): string[] {
  return entries.map((entry) =>
    [referenceText(entry), entry.state, ...entry.links, ...(entry.more ? ["more"] : [])].join(" "),
  );
}

/** Entry N of `chain` names entry N - 1. */
async function chainWorld(length: number, payload = "step"): Promise<LedgerWorld> {
  const world = ledgerWorld();
  for (let at = 0; at < length; at += 1)
    await appendWith(passOf(world), "chain", named(`chain@${at}`), { payload });
  return world;
}

/** Appends an entry with links as another history had them. */
async function appendStale(
  world: LedgerWorld,
  contextId: string,
  ...references: readonly string[]
): Promise<void> {
  const causes = named(...references).map((cause) => ({ ...cause, contentHash: new Uint8Array(32) }));
  await append(world.ledger, contextId, { causes });
}

test("a cause that may not be read shows nothing but its name, and hides its own causes", async () => {
  const world = await chainWorld(2, "secret");
  await appendWith(passOf(world), "acts", named("chain@2"));
  const pass = passOf(world, ["read:acts"]);
  const result = await walk(world, "acts@1", { pass });
  expect(outline(result)).toEqual(["acts@1 stored 1", "chain@2 forbidden"]);
  expect(result.entries[1]?.summary).toBeUndefined();
  expect(await factsOf(walk(world, "chain@2", { pass }))).toMatchObject({ reason: "SCOPE_MISSING" });
});

test("links of another history are shown as such, and not followed in either direction", async () => {
  const world = await chainWorld(2);
  await appendStale(world, "acts", "chain@2", "chain@3");
  await appendWith(passOf(world), "acts", named("acts@1"));
  const causes = await walk(world, "acts@1");
  expect(outline(causes)).toEqual(["acts@1 stored 1 2", "chain@2 differs", "chain@3 missing"]);
  expect(causes.entries[1]?.summary).toBeUndefined();
  const effects = await walk(world, "chain@2", { effects: true, index: indexOf(["acts@2", "acts@1"]) });
  expect(outline(effects)).toEqual(["chain@2 stored 1", "acts@1 differs"]);
});

test("candidates of the index count only if they name the entry and may be read; its gaps are passed on", async () => {
  const world = await chainWorld(3);
  await appendWith(passOf(world), "hidden", named("chain@1"));
  const index = indexOf(["hidden@1", "chain@9", "chain@3", "chain@2", "chain@1"], ["node b does not answer"]);
  const result = await walk(world, "chain@1", { effects: true, index, pass: passOf(world, ["read:chain"]) });
  expect(outline(result)).toEqual(["chain@1 stored 1", "chain@2 stored 2", "chain@3 stored"]);
  expect(result.gaps).toEqual(["node b does not answer"]);
});

test.each([false, true])("a bound is named only if it cuts something off (effects: %p)", async (effects) => {
  const world = await chainWorld(4);
  const how = { effects, index: indexOf(["chain@4", "chain@3", "chain@2"]) };
  const first = effects ? "chain@1" : "chain@4";
  expect(await walk(world, first, { ...how, depth: 3, limit: 4 })).toMatchObject({
    gaps: [],
    depth: 3,
    limit: 4,
  });
  for (const [bound, text] of [
    [{ depth: 2 }, "depth of 2"],
    [{ limit: 3 }, "limit of 3 entries"],
  ] as const) {
    const { entries, gaps } = await walk(world, first, { ...how, ...bound });
    expect(entries.map(({ more }) => more)).toEqual([false, false, true]);
    expect(gaps).toEqual([expect.stringContaining(text)]);
  }
});

test("a walk over large entries ends at its bound on bytes, and holds only a few of them at a time", async () => {
  const world = ledgerWorld();
  const payload = new Uint8Array(limits.payloadBytesMax).fill(255);
  await append(world.ledger, "large", { payload });
  // Each link has another hash, so the same entry is read for each.
  const causes = Array.from({ length: 128 }, (_, n) => ({
    contextId: "large",
    sequence: 1,
    contentHash: new Uint8Array(32).fill(n),
  }));
  const halves = [causes.slice(0, 64), causes.slice(64)].map((half) => input({ causes: half }));
  await world.ledger.appendBatch("acts", halves, { minCopies: 0 });
  await appendWith(passOf(world), "acts", named("acts@1", "acts@2"));
  let [held, heldMax] = [0, 0];
  const hold = (bytes: number): void => void (heldMax = Math.max(heldMax, (held += bytes)));
  const { entries, gaps } = await walk(world, "acts@3", { hold });
  expect(gaps).toEqual([expect.stringContaining("bytes to read")]);
  expect(entries.length).toBeLessThan(80);
  expect(heldMax).toBeGreaterThan(payload.length);
  expect(heldMax).toBeLessThan(12 * payload.length);
});

test("a context that cannot be read now is a gap", async () => {
  const world = await chainWorld(1);
  await appendWith(passOf(world), "acts", named("chain@1"));
  const get = world.ledger.get.bind(world.ledger);
  world.ledger.get = (request) =>
    request.contextId === "chain"
      ? Promise.reject(refused("HOME_UNREACHABLE", "b does not answer", { remedy: "retry" }))
      : get(request);
  const result = await walk(world, "acts@1");
  expect(outline(result)).toEqual(["acts@1 stored 1", "chain@1 unavailable"]);
  expect(result.gaps).toEqual([expect.stringContaining("b does not answer")]);
});

test.each<[Partial<WalkRequest>, object]>([
  [{ sequence: 0 }, { code: "INVALID_ARGUMENT", field: "sequence" }],
  [{ sequence: 2 }, { code: "NOT_FOUND" }],
  [{ contextId: "" }, { code: "INVALID_ARGUMENT", field: "context_id" }],
  [{ depth: 10_001 }, { field: "depth", value: 10_001, limit: 10_000 }],
  [{ limit: 10_001 }, { field: "limit", value: 10_001, limit: 10_000 }],
])("%j is refused", async (request, facts) => {
  expect(await factsOf(walk(await chainWorld(1), "chain@1", request))).toMatchObject(facts);
});

test("only so many walks run at once", async () => {
  const world = await chainWorld(1);
  const answer = Promise.withResolvers<Awaited<ReturnType<EntryIndex["find"]>>>();
  const walker = new Walker({ index: { ...indexOf([]), find: () => answer.promise }, clock: world.clock });
  const pass = passOf(world);
  const request = { contextId: "chain", sequence: 1, effects: true, depth: 0, limit: 0, hold() {} };
  const begin = (): Promise<WalkResult> => walker.walk(pass, request, new AbortController().signal);
  const running = Array.from({ length: limits.walksMax }, begin);
  expect(await factsOf(begin())).toMatchObject({ reason: "OVERLOADED" });
  answer.resolve({ candidates: [], gaps: [] });
  await Promise.all(running);
  expect((await begin()).entries).toHaveLength(1);
});

test.each([false, true])("a walk that fails ends after all its reads (effects: %p)", async (effects) => {
  const world = ledgerWorld();
  for (const contextId of ["busy", "slow"]) await append(world.ledger, contextId);
  await appendWith(passOf(world), "acts", named("busy@1", "slow@1"));
  const get = world.ledger.get.bind(world.ledger);
  const slow = Promise.withResolvers<void>();
  world.ledger.get = async (request) => {
    if (request.contextId === "busy") throw refused("OVERLOADED", "there is no room", { remedy: "retry" });
    if (request.contextId === "slow") await slow.promise;
    return await get(request);
  };
  const failure = factsOf(walk(world, "acts@1", { effects, index: indexOf(["busy@1", "slow@1"]) }));
  expect(await outcomeOf(failure)).toBe("still waiting");
  slow.resolve();
  expect(await failure).toMatchObject({ reason: "OVERLOADED" });
});

test("a walk lets other calls in also while it only compares links", async () => {
  const world = ledgerWorld();
  for (let at = 0; at < 30; at += 1) await appendStale(world, "wide", `hidden@${at + 1}`);
  const wide = Array.from({ length: 30 }, (_, at) => `wide@${at + 1}`);
  await appendWith(passOf(world), "acts", named(...wide));
  let [nowMs, turnsSinceRead] = [0, 0];
  const clock = {
    monotonicMs: () => (nowMs += 10),
    yield: () => world.clock.yield().then(() => void (turnsSinceRead += 1)),
  };
  const pass = passOf(world, ["read:acts", "read:wide"]);
  const hold = (): void => void (turnsSinceRead = 0);
  const request = { contextId: "acts", sequence: 1, effects: false, depth: 1, limit: 0, hold };
  await new Walker({ index: indexOf([]), clock }).walk(pass, request, new AbortController().signal);
  expect(turnsSinceRead).toBeGreaterThanOrEqual(3);
});

test("a walk ends when the causes that it has still to follow fill its memory", async () => {
  const world = ledgerWorld();
  const contentHash = new Uint8Array(32);
  const causes = Array.from({ length: 64 }, (_, n) => ({
    contextId: "x".repeat(400),
    sequence: n + 1,
    contentHash,
  }));
  for (let n = 0; n < 640; n += 1) await append(world.ledger, "heavy", { causes });
  const range = (contextId: string, after: number, length: number): ReturnType<typeof named> =>
    Array.from({ length }, (_, n) => ({ contextId, sequence: after + n + 1 }));
  for (let n = 0; n < 10; n += 1) await appendWith(passOf(world), "plans", range("heavy", 64 * n, 64));
  await appendWith(passOf(world), "acts", range("plans", 0, 10));
  const { entries, gaps } = await walk(world, "acts@1", { limit: 10_000 });
  expect(gaps).toEqual([expect.stringContaining("bytes in memory")]);
  expect(entries.length).toBeLessThan(640);
});
