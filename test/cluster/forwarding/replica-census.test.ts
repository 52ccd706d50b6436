import { expect, test } from "bun:test";
import { type ClusterParts, clusterTiming } from "../../../src/cluster/forwarding/cluster-parts.ts";
import { ReplicaCensus } from "../../../src/cluster/forwarding/replica-census.ts";
import { noEpoch } from "../../../src/cluster/rules/epoch.ts";
import type { Replica } from "../../../src/cluster/store/tables.ts";
import { sampleHead, sampleRow } from "../../store/sample-rows.ts";
import { commit, kept } from "../store/cluster-commit.ts";
import { sampleMember, sampleReplica } from "../store/sample-replicas.ts";
import { createClusterStore } from "../support/shared-world.ts";

const idOf = (name: string): string => sampleMember(name.charCodeAt(0)).nodeId;
const nameOf = (nodeId: string): string => String.fromCharCode(Number.parseInt(nodeId, 16));

/** So many contexts whose holders have these letters as names; without any, they have no row of `replica`. */
type Stored = readonly [count: number, holders: string, terms?: Partial<Replica>];
type States = Partial<Record<"dead" | "silent" | "leaving" | "starting", string>>;

async function readerOf(stored: readonly Stored[]): Promise<ReturnType<typeof kept>> {
  const store = createClusterStore();
  for (const [count, names, terms] of stored) {
    const logs = Array.from({ length: count }, () => store.newLog());
    const holders = names.split("").map(idOf);
    await commit(store, {
      rows: logs.map((log) => sampleRow(log, 1)),
      heads: logs.map((log) => ({ contextId: `c${log}`, from: undefined, to: sampleHead(log, 1) })),
      replicas: names === "" ? [] : logs.map((log) => sampleReplica(`c${log}`, 1, { holders, ...terms })),
    });
  }
  return kept(store);
}

/** Returns what node c says, and whom it has called. */
async function statusOf(nodes: Record<string, readonly Stored[]>, states: States = {}): Promise<object> {
  const censuses = new Map<string, ReplicaCensus>();
  const called: string[] = [];
  const call = async (
    nodeId: string,
    _kind: string,
    { method, body }: { method: string; body: Uint8Array },
  ) => {
    called.push(nameOf(nodeId));
    if (nameOf(nodeId) === states.silent) throw new Error("no answer");
    return {
      body: await new Map(censuses.get(nameOf(nodeId))?.answers).get(method)?.(body, {
        hops: 1,
        signal: new AbortController().signal,
      }),
    };
  };
  for (const [name, stored] of Object.entries(nodes)) {
    const view = {
      selfId: idOf(name),
      hasExchanged: name !== states.starting,
      roster: () => Object.keys(nodes).map(idOf),
      isAlive: (nodeId: string) => nameOf(nodeId) !== states.dead,
      isSilent: () => false,
      isLeaving: (nodeId: string) => nameOf(nodeId) === states.leaving,
      nameOf,
    };
    const parts = { view, relays: { call }, clock: { yield: async () => {} }, timing: clusterTiming };
    censuses.set(name, new ReplicaCensus(parts as unknown as ClusterParts, await readerOf(stored)));
  }
  return { ...(await censuses.get("c")?.status({ replicas: 3 })), called };
}

test("an empty replacement learns with one call for each node how many contexts wait for it", async () => {
  const status = await statusOf({ a: [[2100, "abx"]], b: [[2100, "abx"]], c: [] });
  expect(status).toEqual({ contexts: 2100, replicated: 0, replicas: 3, unanswered: [], called: ["a", "b"] });
});

test("a context counts once the replacement is its replica, and the lost node is none", async () => {
  const done: Stored[] = [
    [2, "abc"],
    [1, "cba"],
    [4, "abcx"],
  ];
  const all: Stored[] = [...done, [5, "abx"]];
  expect(await statusOf({ a: all, b: all, c: [...done, [3, "abx"]] })).toMatchObject({
    contexts: 12,
    replicated: 3,
  });
});

test.each<[string, Stored[]]>([
  ["missing", []],
  ["given up", [[2, "abc", { leaving: true }]]],
  ["only promised", [[2, "abc", { accepted: noEpoch }]]],
])("a copy that is %s is no replica, although others name its node", async (_name, c) => {
  expect(await statusOf({ a: [[2, "abc"]], b: [[2, "abc"]], c })).toMatchObject({
    contexts: 2,
    replicated: 0,
  });
});

test("contexts from before the cluster count, and two nodes need two replicas", async () => {
  const status = await statusOf({
    a: [
      [3, ""],
      [1, "ac"],
    ],
    c: [
      [2, ""],
      [1, "ac"],
    ],
  });
  expect(status).toMatchObject({ contexts: 6, replicated: 1, replicas: 2 });
});

const four: Record<string, Stored[]> = {
  a: [[2, "abc"]],
  b: [
    [2, "abc"],
    [3, "bcd"],
  ],
  c: [
    [2, "abc"],
    [3, "bcd"],
  ],
  d: [[3, "bcd"]],
};

test.each<[States, object]>([
  [{}, { replicated: 5, unanswered: [] }],
  [{ leaving: "a" }, { replicated: 3, unanswered: [] }],
  [{ silent: "a" }, { replicated: 3, unanswered: ["a"] }],
  [{ dead: "a" }, { replicated: 3, unanswered: ["a"], called: ["b", "d"] }],
])("four nodes, with %j", async (states, expected) => {
  expect(await statusOf(four, states)).toMatchObject({ contexts: 5, ...expected });
});

test("a node that has not heard from its cluster does not take it for empty", async () => {
  await expect(statusOf({ c: [] }, { starting: "c" })).rejects.toMatchObject({ code: "UNAVAILABLE" });
});
