import { expect, test } from "bun:test";
import { nobodyHome } from "../../../src/cluster/replication/refusals.ts";
import { forwardedDescribe } from "../../../src/cluster/forwarding/calls.ts";
import { type ClusterParts, clusterTiming } from "../../../src/cluster/forwarding/cluster-parts.ts";
import { Forwarder } from "../../../src/cluster/forwarding/forwarder.ts";
import { type CallOptions, unconnected } from "../../../src/cluster/peers/peers.ts";
import { factsOf } from "../../support/ledger-world.ts";
import { FakeParts } from "../replication/fake-parts.ts";

/** When a call that nobody can answer is refused, and how often it was tried. */
async function refusedAfter(timeoutMs: number | undefined) {
  const { time, parts } = new FakeParts();
  let tries = 0;
  const routing = {
    route: async () => {
      tries += 1;
      throw nobodyHome("c", ["b"], parts.view);
    },
  };
  const forwarder = new Forwarder({ ...parts, timing: clusterTiming, routing } as unknown as ClusterParts);
  let refusedMs = Number.NaN;
  const call = forwarder.atHome({
    ...{
      contextId: "c",
      call: forwardedDescribe,
      input: { contextId: "c" },
      writes: false,
      answerMs: 10_000,
    },
    ...{ terms: { hops: 0, timeoutMs }, retryMs: 3000, mayRepeat: () => true },
    here: async () => {
      throw new Error("it is not here");
    },
  });
  call.catch(() => (refusedMs = time.nowMs));
  await time.run(60_000);
  return { refusedMs, tries };
}

test("a call is tried again for as long as its client waits, and refused early enough to be heard", async () => {
  for (const [timeoutMs, latestMs] of [
    [1000, 900],
    [20_000, 19_500],
  ] as const) {
    const { refusedMs, tries } = await refusedAfter(timeoutMs);
    expect(refusedMs).toBeLessThanOrEqual(latestMs);
    expect(refusedMs).toBeGreaterThan(latestMs - 600);
    expect(tries).toBeGreaterThan(4);
  }
});

test("without a deadline it is tried again for as long as the call may take", async () => {
  const { refusedMs } = await refusedAfter(undefined);
  expect(refusedMs).toBeLessThanOrEqual(3000);
  expect(refusedMs).toBeGreaterThan(2400);
});

test("behind a cut link another holder is asked, but not once its client has given up", async () => {
  for (const [timeoutMs, expected] of [
    [5000, ["b", "c"]],
    [900, ["b"]],
  ] as const) {
    const { time, parts } = new FakeParts();
    const asked: string[] = [];
    const peers = {
      async call(nodeId: string, _: string, __: unknown, options: CallOptions) {
        asked.push(nodeId);
        await time.sleep(Math.min(options.timeoutMs, options.connectMs ?? options.timeoutMs));
        throw unconnected(nodeId, options.timeoutMs);
      },
    };
    const routing = {
      route: async () => ({ kind: "there", nodeId: "b" }),
      locate: async () => ["b", "c"],
    };
    const forwarder = new Forwarder({
      ...parts,
      timing: clusterTiming,
      peers,
      routing,
    } as unknown as ClusterParts);
    const call = forwarder.atHome({
      ...{
        contextId: "c",
        call: forwardedDescribe,
        input: { contextId: "c" },
        writes: true,
        answerMs: 10_000,
      },
      ...{ terms: { hops: 0, timeoutMs }, retryMs: 3000, mayRepeat: () => false },
      here: async () => {
        throw new Error("it is not here");
      },
    });
    const failed = factsOf(call);
    await time.run(60_000);
    expect(await failed).toMatchObject({ reason: "HOME_UNREACHABLE" });
    expect(asked).toEqual([...expected]);
  }
});
