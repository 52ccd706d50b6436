/** One tenant fills the link to another node, and another is served all the same. */

import { expect, test } from "bun:test";
import type { Holder } from "../../../src/core/shared-pool.ts";
import { RecordingSink } from "../../support/ledger-sink.ts";
import { append, factsOf, input } from "../../support/ledger-world.ts";
import { greedy, modest } from "../../support/two-tenants.ts";
import { until } from "../../support/until.ts";
import { ClusterWorld } from "../support/cluster-world.ts";

async function narrowLink(): Promise<ClusterWorld> {
  const world = new ClusterWorld({ nodes: 2, holders: 1 });
  world.underWayMax = 3;
  await append(world.node(1).local, "c");
  return world;
}

test("with watches", async () => {
  const { ledger } = (await narrowLink()).node(2);
  const asked = {
    contextId: "c",
    key: "",
    from: { sequence: 0 },
    heartbeatMs: 0,
    resets: true,
    proofs: false,
  };
  const watch = async (holder: Holder): Promise<RecordingSink> => {
    const sink = new RecordingSink();
    (await ledger.watch({ ...asked, holder }, sink)).wake();
    await until("it has caught up", () => sink.events.length === 2);
    return sink;
  };
  const sinks = [await watch(greedy), await watch(greedy), await watch(greedy)];
  expect(await factsOf(watch(greedy))).toMatchObject({ reason: "PEER_BUSY" });
  sinks.push(await watch(modest));
  expect(sinks.map(({ endedWith }) => endedWith?.facts.reason)).toEqual([
    "TOO_MANY_WATCHERS",
    undefined,
    undefined,
    undefined,
  ]);
});

test("with reads that wait for a sequence", async () => {
  const world = await narrowLink();
  const { ledger } = world.node(2);
  const range = { key: "", afterSequence: 0n, limit: 0, maxBytes: 0, resumeToken: new Uint8Array(0) };
  const waits = Promise.allSettled(
    [1, 2, 3].map(() => ledger.get({ ...range, contextId: "c", minSequence: 2n, holder: greedy })),
  );
  await until("all wait at the home", () => world.calls.length === 3);
  expect(await ledger.append("c", input(), { minCopies: 0, holder: modest })).toMatchObject({ sequence: 2 });
  expect((await waits).slice(1)).toMatchObject([{ status: "fulfilled" }, { status: "fulfilled" }]);
});
