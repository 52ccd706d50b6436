/** One tenant fills a pool of the ledger, and another is served all the same. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { createContextValues, type HandlerContext } from "@connectrpc/connect";
import type { Caller } from "../../src/record/access/caller.ts";
import { readFailure } from "../../src/client/failure.ts";
import { limits } from "../../src/core/limits.ts";
import { DiscoveryService } from "../../src/gen/converge/ledger/v1/discovery_pb.ts";
import { createDiscoveryService } from "../../src/api/rpc/discovery-service.ts";
import { LocalGroups } from "../../src/record/groups/local-groups.ts";
import type { LedgerApi } from "../../src/record/ledger/ledger-api.ts";
import { ContextsFollower } from "../../src/api/rpc/contexts/contexts-follower.ts";
import { ContextsWatched } from "../../src/api/rpc/contexts/contexts-watched.ts";
import { passKey } from "../../src/api/rpc/guard.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { RecordingSink } from "../support/ledger-sink.ts";
import { append, factsOf, input, type LedgerWorld, ledgerWorld } from "../support/ledger-world.ts";
import { greedy, modest } from "../support/two-tenants.ts";
import { until } from "../support/until.ts";
import { passOf } from "./token-world.ts";

function world(): LedgerWorld & { readonly first: LedgerApi; readonly second: LedgerApi } {
  const made = ledgerWorld();
  return { ...made, first: passOf(made.ledger, greedy).ledger, second: passOf(made.ledger, modest).ledger };
}

test("watches", async () => {
  const { ledger, first, second } = world();
  const asked = {
    contextId: "c",
    key: "",
    from: { sequence: 0 },
    heartbeatMs: 0,
    resets: true,
    proofs: false,
  };
  const [oldest, others, late] = [new RecordingSink(), new RecordingSink(), new RecordingSink()];
  for (let i = 0; i < limits.watchersMax; i += 1) await first.watch(asked, i === 0 ? oldest : others);
  (await second.watch(asked, late)).wake();
  expect([oldest.events, others.events, late.events]).toEqual([
    ["ended TOO_MANY_WATCHERS"],
    [],
    ["caught up 0"],
  ]);
  expect(await factsOf(first.watch(asked, others))).toMatchObject({ reason: "TOO_MANY_WATCHERS" });
  expect(ledger.watchCounts().watchers).toBe(limits.watchersMax);
});

test("watched contexts; a stream that is refused does not say that it has caught up", async () => {
  const { ledger } = world();
  for (const id of ["a/1", "a/2", "b/1"]) await append(ledger, id);
  const watched = new ContextsWatched(4);
  const follow = async (holder: Caller, prefix: string): Promise<[ContextsFollower, string[]]> => {
    const request = { prefix, key: "", positions: new Map(), onlyNew: false };
    const follower = new ContextsFollower({ ledger, watched, holder, request });
    const kinds: string[] = [];
    await until("it has caught up or failed", () => {
      kinds.push(...follower.unsent.take().map(({ kind }) => kind));
      return kinds.includes("caughtUp") || follower.unsent.failure !== undefined;
    });
    return [follower, kinds];
  };
  const [oldest] = await follow(greedy, "a/");
  const [newest] = await follow(greedy, "a/");
  const [refused, told] = await follow(greedy, "a/");
  expect([refused.unsent.failure?.facts.reason, told]).toEqual(["TOO_MANY_WATCHERS", []]);
  const [other, kinds] = await follow(modest, "b/");
  expect(kinds).toEqual(["entry", "caughtUp"]);
  expect([oldest.unsent.failure?.facts.reason, newest.unsent.failure]).toEqual([
    "TOO_MANY_WATCHERS",
    undefined,
  ]);
  for (const follower of [oldest, newest, refused, other]) follower.close();
  expect([watched.streams, watched.contexts, ledger.watchCounts().watchers]).toEqual([0, 0, 0]);
});

test("the queue for the disk", async () => {
  const { store, first, second } = world();
  store.hold();
  const large = input({ payload: new Uint8Array(limits.payloadBytesMax) });
  const terms = { minCopies: 0 };
  const taken = Array.from({ length: 31 }, () => first.append("a", large, terms));
  taken.push(second.append("b", large, terms));
  expect(await factsOf(first.append("a", input(), terms))).toMatchObject({ reason: "OVERLOADED" });
  store.release();
  expect((await Promise.all(taken)).map(({ sequence }) => sequence).slice(-2)).toEqual([31, 1]);
  expect(await first.append("a", input(), terms)).toMatchObject({ sequence: 32 });
});

test("loads of snapshots of the first implementation", async () => {
  const { first, second } = world();
  const blob = readFileSync(
    join(import.meta.dir, "../vectors/first-implementation/snapshots/ten_metadata.bin"),
  );
  const rest = Promise.withResolvers<void>();
  let begun = 0;
  const load = (ledger: LedgerApi, contextId: string): ReturnType<LedgerApi["load"]> =>
    ledger.load({ contextId, failIfExists: false, expectedRoot: "", allowUnverified: false }, chunks());
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield blob.subarray(0, 100);
    begun += 1;
    await rest.promise;
    yield blob.subarray(100);
  }
  const [oldest, newest] = [factsOf(load(first, "a1")), load(first, "a2")];
  await until("both are held", () => begun === 2);
  const other = load(second, "b");
  expect(await oldest).toMatchObject({ reason: "OVERLOADED" });
  rest.resolve();
  expect(await Promise.all([newest, other])).toMatchObject([{ entriesAdded: 10 }, { entriesAdded: 10 }]);
});

test("trees of the seed profile", async () => {
  const { ledger, first, second } = world();
  await append(ledger, "c");
  const callers = [...Array.from({ length: limits.seedTreesWaitingMax + 1 }, () => first), second];
  const outcomes = await Promise.allSettled(
    callers.map(({ integrity }) =>
      integrity.treeHead({ kind: "context", contextId: "c" }, undefined, "seed"),
    ),
  );
  expect(outcomes.slice(-3).map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
});

test("streams of members, and the groups that they fill", async () => {
  const { ledger, clock } = world();
  const self = { nodeId: "", name: "n", rpcAddress: undefined, httpAddress: undefined };
  const groups = new LocalGroups({ self: () => self, clock, watchersOf: () => 0 });
  const { signal } = new AbortController();
  const service = createDiscoveryService({ groups, clock, random: new SeededRandom(1), draining: signal });
  const joinAs = (caller: Caller, contextId: string): AsyncIterator<unknown> => {
    const context = { signal, values: createContextValues().set(passKey, passOf(ledger, caller)) };
    const request = create(DiscoveryService.method.join.input, { contextId, memberId: "m" });
    return service.join(request, context as HandlerContext)[Symbol.asyncIterator]();
  };
  const streams = Array.from({ length: limits.groupStreamsMax }, (_, i) => joinAs(greedy, `a/${i}`));
  await Promise.all(streams.map((stream) => stream.next()));
  await nextTurn();
  expect(await joinAs(modest, "b").next()).toMatchObject({ value: { event: { case: "joined" } } });
  expect(await streams[0]?.next().catch(readFailure)).toMatchObject({ reason: "GROUP_STREAMS_TOO_MANY" });
  expect(await factsOf(joinAs(greedy, "a/0").next())).toMatchObject({ reason: "GROUP_STREAMS_TOO_MANY" });
});
