/** Three nodes of the previous release are upgraded one by one under load, taken back in the same way, and upgraded beside spans. */

import { expect, test } from "bun:test";
import type { LedgerClient } from "../../../src/client/index.ts";
import { CopiesAgreement } from "../../../src/gen/converge/ledger/v1/cluster_pb.ts";
import { inLanes } from "../../../src/system/in-lanes.ts";
import { ThreeNodes } from "../../e2e/life/three-nodes.ts";
import { valuesInFile } from "../../store/value-counts.ts";
import { expectExactly, Load, patientClient, type Written } from "./load.ts";
import { current, lacksPrevious, needsPrevious, previous } from "./releases.ts";

/** Shared values close this way back, so the spans come last. */
const rolls = [
  { name: "up", version: "current", hasSpans: false },
  { name: "back", version: "previous", hasSpans: false },
  { name: "up-again", version: "current", hasSpans: true },
] as const;

async function expectReplicated(
  clients: readonly LedgerClient[],
  acknowledged: readonly Written[],
): Promise<void> {
  for (const client of clients) {
    await expectExactly(client, acknowledged);
    expect(await Array.fromAsync(client.cluster.forks()), "the forks").toEqual([]);
  }
  await inLanes([...new Set(acknowledged.map(({ context }) => context))], 8, async (contextId) => {
    const status = await clients[0]?.cluster.status(contextId);
    expect([status?.holders.length, status?.agreement], `the replicas of ${contextId}`).toEqual([
      3,
      CopiesAgreement.EQUAL,
    ]);
  });
}

test.skipIf(lacksPrevious)(
  `three nodes are upgraded one by one under load, go back, and then share values, with no loss and no fork ${needsPrevious}`,
  async () => {
    await using cluster = await ThreeNodes.start(
      { previous: previous.executable, current: current.executable },
      "previous",
    );
    const clients = cluster.urls.map(patientClient);
    const acknowledged: Written[] = [];
    for (const roll of rolls) {
      await using load = new Load(clients, roll.name, roll);
      await load.untilProgress();
      await cluster.install(roll.version, () => load.untilProgress());
      acknowledged.push(...(await load.stop()));
      await cluster.untilCopied();
      await expectReplicated(clients, acknowledged);
    }
    for (const data of await cluster.stop()) {
      const { values, strays } = valuesInFile(`${data}/ledger.db`);
      expect({ data, isSharing: values > 0, strays }).toEqual({ data, isSharing: true, strays: 0 });
      await current.run(["verify", "--data", data]);
    }
  },
  900_000,
);
