import { expect, mock, test } from "bun:test";
import type { PeerRequest } from "../../../src/cluster/peers/messages.ts";
import type { Replicas } from "../../../src/cluster/replication/replicas.ts";
import type { Replica } from "../../../src/cluster/store/tables.ts";
import { AntiEntropy, DigestKeeper } from "../../../src/cluster/replication/anti-entropy.ts";
import { antiEntropyTiming } from "../../../src/cluster/replication/timing.ts";
import { FakeParts, unreachable } from "./fake-parts.ts";

const epoch = { counter: 1, nodeId: "a" };

/** What a node keeps together with another, by context; the number makes the difference. */
type Kept = Map<string, number>;

function replicasOf(kept: Kept): Replicas {
  const replicas = async (startAfter: string, limit: number): Promise<readonly Replica[]> =>
    [...kept]
      .filter(([contextId]) => contextId > startAfter)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .slice(0, limit)
      .map(([contextId, value]) => ({
        ...{ contextId, holders: ["a", "b"], promised: epoch, accepted: epoch, committed: 1, leaving: false },
        digestItem: new Uint8Array(32).fill(value),
      }));
  return { replicas } as Partial<Replicas> as Replicas;
}

/** Node a compares with node b; what is nudged becomes equal, unless it is stuck. */
function world(
  { own, theirs, stuck = new Set() }: { own: Kept; theirs: Kept; stuck?: Set<string> },
  intervalMs = antiEntropyTiming.intervalMs,
) {
  const fake = new FakeParts();
  fake.roster = ["a", "b"];
  const contexts = { open: unreachable, use: unreachable };
  const other = new DigestKeeper({
    ...{ ...fake.parts, replicas: replicasOf(theirs), view: { ...fake.parts.view, selfId: "b" } },
    contexts,
  });
  fake.answer = async ({ kind, request }) =>
    kind === "digest" ? await other.compare("a", request) : await other.buckets("a", request);
  const nudged: string[] = [];
  const parts = { ...fake.parts, replicas: replicasOf(own) };
  // The sums are made anew for each comparison, as those of a node that was restarted.
  const fresh = (): DigestKeeper => new DigestKeeper({ ...parts, contexts });
  const settle = mock(async (): Promise<void> => {});
  const digests = {
    settle,
    unsettled: new Set<string>(),
    differing: (nodeId: string, timeoutMs: number) => fresh().differing(nodeId, timeoutMs),
    buckets: (nodeId: string, request: PeerRequest<"buckets">) => fresh().buckets(nodeId, request),
  } as Partial<DigestKeeper> as DigestKeeper;
  const compared = new AntiEntropy(
    {
      ...parts,
      digests,
      nudge: async (contextId) => {
        nudged.push(contextId);
        if (stuck.has(contextId)) unreachable();
        const value = theirs.get(contextId) ?? own.get(contextId) ?? 0;
        own.set(contextId, value);
        theirs.set(contextId, value);
      },
    },
    { ...antiEntropyTiming, intervalMs },
  );
  return { fake, nudged, compared, settle, run: (ms: number) => fake.time.run(ms) };
}

const filled = (count: number, value = 1): Kept =>
  new Map(Array.from({ length: count }, (_, index) => [`context-${String(index).padStart(6, "0")}`, value]));

test("contexts that only one of two nodes has, or that differ, are seen to, and no others", async () => {
  const own = filled(3000);
  const theirs = filled(3000);
  own.delete("context-000007");
  theirs.delete("context-002999");
  theirs.set("context-001500", 9).set("z", 4);
  const { nudged, compared, run } = world({ own, theirs });
  await run(60_000);
  expect(nudged.toSorted()).toEqual(["context-000007", "context-001500", "context-002999", "z"]);
  expect(compared.counts).toMatchObject({ differing: 4 });
});

test("what one comparison does not see to is seen to soon, and not at the next interval", async () => {
  const { nudged, run } = world({ own: filled(5000), theirs: filled(5000, 2) });
  await run(50_000);
  expect([nudged.length, new Set(nudged).size]).toEqual([5000, 5000]);
});

test("contexts that stay different do not keep the others from being seen to, nor the nodes busy", async () => {
  const own = filled(1500);
  const stuck = new Set(own.keys());
  own.set("z", 1);
  const { fake, nudged, run } = world({ own, theirs: filled(1500, 2), stuck });
  await run(130_000);
  expect(nudged).toContain("z");
  // Two parts of all contexts every 30 s or so, with a page of 256 a message.
  expect(fake.asked.length).toBeLessThan(60);
});

test("a node rests after listing many contexts, and still brings its sums up to date meanwhile", async () => {
  const own = filled(10_000);
  const { compared, settle, run } = world({ own, theirs: filled(10_000).set("z", 1) }, 1000);
  await run(15_000);
  expect(compared.counts.rounds).toBe(1);
  expect(settle.mock.calls.length).toBeGreaterThan(8);
  await run(30_000);
  expect(compared.counts.rounds).toBeGreaterThan(1);
});
