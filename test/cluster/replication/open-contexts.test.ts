import type { PeerRequest } from "../../../src/cluster/peers/messages.ts";
import type { ContextReplica } from "../../../src/cluster/replication/context-replica.ts";
import { OpenContexts } from "../../../src/cluster/replication/open-contexts.ts";
import { limits } from "../../../src/core/limits.ts";
import type { ContextState } from "../../../src/record/ledger/context-state.ts";
import { contextId, hasNothing, holders, OneNode, rowsOf, second, third } from "./one-node.ts";
import { kept } from "../store/cluster-commit.ts";
import { nextTurn } from "../../support/ledger-clock.ts";
import { append, factsOf } from "../../support/ledger-world.ts";
import { expect, test } from "bun:test";

const writer = { counter: 2, nodeId: second };
const next = { counter: 3, nodeId: third };

test("a promise that is being written is not forgotten, however many contexts are opened meanwhile", async () => {
  using node = new OneNode();
  const { replication, store } = node;
  const rows = await rowsOf(["one", "two"]);
  const item = { contextId, epoch: writer, holders, committed: 0 };
  const rootAfter = await replication.rootAt(contextId, 0);
  await replication.answers.replicate({ items: [{ ...item, after: 0, rootAfter, rows: rows.slice(0, 1) }] });
  store.hold();
  const promised = replication.answers.prepare({ contextId, epoch: next, holders });
  await nextTurn();
  await openMany(replication);
  const rootAfterOne = await replication.rootAt(contextId, 1);
  const late = { ...item, after: 1, rootAfter: rootAfterOne, rows: rows.slice(1) };
  const told = replication.answers.replicate({ items: [late] });
  await nextTurn();
  store.release();
  expect(await promised).toMatchObject({ kind: "promised", promised: next, latest: 1 });
  expect(await told).toEqual({ results: [{ kind: "refused", promised: next }] });
  expect((await kept(store).replica(contextId))?.promised).toEqual(next);
});

test("a context that was forgotten is changed by nobody who still has it", async () => {
  using node = new OneNode();
  const { replication } = node;
  const forgotten = await replication.open(contextId);
  await openMany(replication);
  expect(await replication.open(contextId)).not.toBe(forgotten);
  const request = { contextId, epoch: next, holders };
  expect(await factsOf(forgotten.prepare(request))).toMatchObject({
    code: "UNAVAILABLE",
    reason: "NOT_HOME",
  });
  expect(await replication.answers.prepare(request)).toMatchObject({ kind: "promised" });
});

test("a context that is used is not forgotten, however many others are opened at the same moment", async () => {
  const contexts = new OpenContexts({
    replicas: { acquire: async (id) => ({ id }) as ContextState, release: () => {} },
    create: () => new Used() as Partial<ContextReplica> as ContextReplica,
    forgets: () => {},
  });
  const isOpen = async (replica: unknown): Promise<boolean> => {
    const before = (replica as Used).isOpen;
    await nextTurn();
    return before && (replica as Used).isOpen;
  };
  const ids = Array.from({ length: limits.replicasCachedMax + 40 }, (_, number) => `context ${number}`);
  const uses = await Promise.all(ids.map((id) => contexts.use(id, isOpen)));
  expect(uses.filter((wasOpen) => !wasOpen)).toEqual([]);
});

test("contexts are forgotten in batches within the limit, except one that is opened again and again", async () => {
  const contexts = new OpenContexts({
    replicas: { acquire: async (id) => ({ id }) as ContextState, release: () => {} },
    create: () => new Used() as Partial<ContextReplica> as ContextReplica,
    forgets: () => {},
  });
  const busy = await contexts.open("busy");
  for (let number = 0; number < limits.replicasCachedMax; number += 1) {
    await contexts.open(`context ${number}`);
    if (number % 1000 === 0) await contexts.open("busy");
  }
  expect(contexts.get("busy")).toBe(busy);
  expect(contexts.all().length).toBe(limits.replicasCachedMax - 255);
});

/** What is asked of a context before it is forgotten. */
class Used {
  readonly isInUse = false;
  isOpen = true;
  readonly lead = undefined;

  close(): void {
    this.isOpen = false;
  }
}

test.each([
  ["is kept while a follower that is alive lacks something", false, true],
  ["may be forgotten while a follower that lacks something is dead", true, false],
])("what a home knows of a context %s", async (_, isDead, isInUse) => {
  using node = new OneNode();
  const { replication, fake, ledger } = node;
  if (isDead) fake.dead.add(third);
  fake.answer = (asked) => {
    const { to, kind, request } = asked;
    if (kind !== "replicate") return hasNothing(asked);
    const { items } = request as PeerRequest<"replicate">;
    const results = items.map(({ after, rows }) => ({ kind: "stored", latest: after + rows.length }));
    return to === second ? { results } : undefined;
  };
  await replication.lead(contextId);
  await node.meanwhile(append(ledger, contextId));
  await fake.time.run(1000);
  expect((await replication.open(contextId)).isInUse).toBe(isInUse);
});

async function openMany(replication: OneNode["replication"]): Promise<void> {
  for (let count = 0; count <= limits.replicasCachedMax; count += 1) await replication.open(`other-${count}`);
}
