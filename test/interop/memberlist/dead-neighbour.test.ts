/** A cluster of both kinds beside a neighbour that is dead for good. */

import { describe, setDefaultTimeout, test } from "bun:test";
import { sized } from "../../support/sized.ts";
import { patienceMs, until } from "../../support/until.ts";
import { agreeOn, all, loopbackNetwork } from "./cluster.ts";
import { startExecutableNode } from "./executable-node.ts";
import { startGoPeer } from "./go-peer.ts";
import { memberlistLacks } from "./go-program.ts";
import { startSwimNode } from "./swim-node.ts";

/** A round of probes takes about a second. */
const rounds = sized(10, 120);
/** The longest suspicion of the lan timing, a round of probes before it, and time for a busy machine. */
const deathKnownMs = 24_000 + 6000 + patienceMs;

setDefaultTimeout(deathKnownMs + (rounds + 2) * patienceMs);

const lacks = memberlistLacks === undefined ? "" : ` (${memberlistLacks})`;

/** A process that stands still is rightly suspected. That no packet is lost beside a closed port is shown by udp-socket.test.ts. */
describe.skipIf(memberlistLacks !== undefined)(`memberlist and ours beside the dead${lacks}`, () => {
  test(`answer each other's probes and stay alive for ${rounds} rounds`, async () => {
    const address = loopbackNetwork();
    await using doomed = await startGoPeer({ name: "doomed", bind: address() });
    await using go1 = await startGoPeer({ name: "go1", bind: address() });
    await using go2 = await startGoPeer({ name: "go2", bind: address() });
    // They look for their seeds again and again.
    const join = [doomed.address];
    await using ours1 = await startExecutableNode({ name: "ours1", bind: address(), join });
    await using ours2 = await startExecutableNode({ name: "ours2", bind: address(), join });
    await using inProcess = await startSwimNode({ name: "in-process", bind: address() });
    for (const node of [go1, go2, inProcess]) await node.join(doomed.address);
    const nodes = [go1, go2, ours1, ours2, inProcess];
    await agreeOn([doomed, ...nodes], all("alive", [doomed, ...nodes]));
    await doomed.kill();
    await agreeOn(nodes, { ...all("alive", nodes), doomed: "dead" }, deathKnownMs);
    // memberlist forgets the dead after a while.
    const living = nodes.map((node) => ({
      name: node.name,
      members: async () => (await node.members()).filter(({ name }) => name !== doomed.name),
    }));

    const answeredProbes = async (): Promise<number[]> => [
      inProcess.counters.probesAnswered,
      ...(await Promise.all(
        [ours1, ours2].map(({ metric }) => metric('converge_ledger_gossip_probes_total{outcome="answered"}')),
      )),
    ];
    for (let round = 0; round < rounds; round += 1) {
      const before = await answeredProbes();
      await until("each of ours has one more answer", async () =>
        (await answeredProbes()).every((count, at) => count > (before[at] ?? 0)),
      );
      await agreeOn(living, all("alive", nodes));
    }
  });
});
