import type { PeerRequest } from "../../../src/cluster/peers/messages.ts";
import { type ContextReplica, learnFrom } from "../../../src/cluster/replication/context-replica.ts";
import type { Holding } from "../../../src/cluster/rules/peer-messages.ts";
import type { LedgerError } from "../../../src/core/errors.ts";
import { FakeParts, unreachable } from "./fake-parts.ts";
import { holding, own, terms } from "./later-holders.ts";
import { contextId, holders, OneNode, OtherCopy, rowsOf, second, third } from "./one-node.ts";
import { kept } from "../store/cluster-commit.ts";
import { sharedWorld } from "../support/shared-world.ts";
import { nextTurn } from "../../support/ledger-clock.ts";
import { append, entriesOf, factsOf } from "../../support/ledger-world.ts";
import { describe, expect, test } from "bun:test";

const epoch = { counter: 2, nodeId: second };

test("what a home has on its way to the disk when another follows it is not taken for the other's", async () => {
  using node = new OneNode();
  const { replication, ledger, store } = node;
  await replication.lead(contextId);
  store.hold();
  const appended = append(ledger, contextId, { payload: "of the old home" }).catch(() => {});
  await nextTurn();
  const rootAfter = await replication.rootAt(contextId, 0);
  const item = { contextId, epoch, holders, after: 0, rootAfter, committed: 0 };
  const greeted = replication.answers.replicate({ items: [{ ...item, rows: [] }] });
  await nextTurn();
  store.release();
  expect(await greeted).toEqual({ results: [{ kind: "behind", latest: 1 }] });
  const rows = await rowsOf(["of the new home"]);
  expect(await replication.answers.replicate({ items: [{ ...item, rows }] })).toEqual({
    results: [{ kind: "behind", latest: 1 }],
  });
  await appended;
});

test.each([
  ["the required copies", "the same holders", holders, 2],
  ["only itself", "other holders", holders.slice(0, 2), 1],
])(
  "a former leader counts %s for a retried entry that %s have committed",
  async (_count, _by, next, copies) => {
    using node = new OneNode();
    const { replication, ledger } = node;
    await replication.lead(contextId);
    const keyed = { idempotencyKey: "once" };
    const first = factsOf(append(ledger, contextId, keyed));
    const replica = await replication.open(contextId);
    while (replica.latest === 0) await nextTurn();
    const target = await replica.position();
    await replication.answers.adopt({ contextId, epoch, holders: next, target, committed: 1 }, second);
    expect(await first).toMatchObject({ code: "UNAVAILABLE" });
    expect(await append(ledger, contextId, keyed)).toMatchObject({ duplicate: true, copies, holders: 3 });
  },
);

test("rows of an earlier writer that come while a history is adopted are not taken for part of it", async () => {
  using node = new OneNode();
  const { replication, store, fake } = node;
  const rows = await rowsOf(["one", "two"]);
  const rootAfter = await replication.rootAt(contextId, 0);
  const item = { contextId, epoch, holders, after: 0, rootAfter, committed: 1 };
  await replication.answers.replicate({ items: [{ ...item, rows }] });
  const other = await OtherCopy.of(rows.slice(0, 1));
  fake.answer = ({ kind, request }) => other.answer(kind, request);
  store.hold();
  const later = { contextId, epoch: { counter: 3, nodeId: third }, holders, committed: 1 };
  const adopted = replication.answers.adopt({ ...later, target: await other.position() }, third);
  const outcome = adopted.catch((error: LedgerError) => error.facts.reason);
  while (store.commits.at(-1)?.removals?.length !== 1) await nextTurn();
  // What was sent before, and comes late.
  const rootAfterOne = (await other.position()).root;
  const late = { ...item, after: 1, rootAfter: rootAfterOne, rows: rows.slice(1) };
  const told = replication.answers.replicate({ items: [late] });
  store.release();
  expect(await told).toEqual({ results: [{ kind: "stored", latest: 2 }] });
  expect(await outcome).toBe("PEER_HISTORY_MOVED");
  expect((await kept(store).replica(contextId))?.accepted).toEqual(epoch);
});

test("what was copied in part is gone when a history can be copied anew", async () => {
  using node = new OneNode();
  const { replication, fake, store } = node;
  const rows = await rowsOf(Array.from({ length: 4100 }, (_, index) => `payload ${index}`));
  const other = await OtherCopy.of(rows);
  // So much is written before all of it is there.
  const first = await other.answer("rows", { after: 0, through: 4096, bytesMax: 1e9 } as never);
  fake.answer = ({ request }) => ((request as PeerRequest<"rows">).after === 0 ? first : unreachable());
  const request = { contextId, epoch, holders, committed: 0, target: await other.position() };
  const adopt = () => node.meanwhile(replication.answers.adopt(request, second));
  expect(await factsOf(adopt())).toMatchObject({ reason: "PEER_UNREACHABLE" });
  const { length } = store.discarded;
  expect(length).toBeGreaterThanOrEqual(4096 / 256);
  await fake.time.run(1000);
  expect(store.discarded.length).toBe(length);
  fake.answer = ({ kind, request: asked }) => other.answer(kind, asked);
  expect(await adopt()).toEqual({ kind: "stored", latest: rows.length });
});

test("a history is copied on from where a connection was lost", async () => {
  using node = new OneNode();
  const { replication, fake } = node;
  const rows = await rowsOf(["one", "two", "three"]);
  const other = await OtherCopy.of(rows);
  const asked: number[] = [];
  fake.answer = async ({ kind, request }) => {
    const { after } = request as PeerRequest<"rows">;
    if (kind !== "rows" || asked.push(after) % 2 === 0) unreachable();
    const answer = await other.answer(kind, request);
    return { rows: (answer as { rows: unknown[] }).rows.slice(0, 1) };
  };
  const request = { contextId, epoch, holders, committed: 0, target: await other.position() };
  expect(await node.meanwhile(replication.answers.adopt(request, second))).toEqual({
    kind: "stored",
    latest: 3,
  });
  expect(asked).toEqual([0, 1, 1, 2, 2]);
});

test.each([
  ["one node alone keeps", [second], {}, 2],
  ["several nodes keep", holders, {}, 1],
  ["one node keeps, and another is taking over", [second], { promised: { counter: 3, nodeId: third } }, 1],
  ["this node has given up to another", [second], { leaving: true }, 1],
])("of entries that %s a restart shows those that are committed", async (_, keptBy, changes, latest) => {
  using node = new OneNode();
  const { store, ledger } = node;
  const rows = await rowsOf(["one", "two"]);
  const state = await ledger.replicas.acquire(contextId);
  const terms = { promised: epoch, accepted: epoch, committed: 1, leaving: false, digestItem: undefined };
  await ledger.replicas.extend(state, rows, { contextId, holders: keptBy, ...terms, ...changes });
  const again = sharedWorld({ store }).ledger;
  const range = { prefix: "", startAfter: "", limit: 0 };
  const listed = (await again.list(range)).contexts.map(({ head }) => head.latest);
  expect([listed, (await entriesOf(again, contextId)).length]).toEqual([[latest], latest]);
  // What is in memory says the same.
  expect((await again.list(range)).contexts.map(({ head }) => head.latest)).toEqual([latest]);
});

describe("learnFrom()", () => {
  function learning(answer: Holding | undefined) {
    const fake = new FakeParts();
    fake.answer = () => ({ holding: answer });
    const learned: (readonly string[])[] = [];
    const led: (readonly string[])[] = [];
    const replica = {
      ...{ contextId: "x", parts: fake.parts, isHolder: true, terms: terms(["b", "a", "c"]) },
      learn: async ({ holders }: Holding) => (learned.push(holders), false),
      ensureLead: async ({ holders }: { holders: readonly string[] }) => void led.push(holders),
    };
    return { fake, replica: replica as unknown as ContextReplica, learned, led };
  }

  test.each<[string, Holding | undefined, number, number]>([
    ["becomes the home that later holders want", holding(["a", "c"]), 1, 1],
    ["is not the home if they want another", holding(["c", "a"]), 1, 0],
    ["is not the home by what it knew", holding(["a", "c"], own), 1, 0],
    ["passes over a copy that is given up", { ...holding(["a", "c"]), leaving: true }, 0, 0],
    ["passes over nothing", undefined, 0, 0],
  ])("%s", async (_, answer, learns, leads) => {
    const { replica, learned, led } = learning(answer);
    await learnFrom(replica, "c");
    expect([learned.length, led.length]).toEqual([learns, leads]);
  });

  test("goes on if the node does not answer", async () => {
    const { fake, replica, learned } = learning(undefined);
    fake.answer = unreachable;
    await learnFrom(replica, "c");
    expect(learned).toEqual([]);
  });
});
