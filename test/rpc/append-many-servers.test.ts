import { setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { patienceMs, until } from "../support/until.ts";
import { expectSeparateAppends, startLimited } from "./append-many-checks.ts";

setDefaultTimeout(2 * patienceMs);

test("a server applies scopes and totals to each append of an AppendMany", async () => {
  await using server = await startLimited();
  await expectSeparateAppends(server, server);
});

test("so do the nodes of a cluster, which forward some of them", async () => {
  const cluster = { gossip: "127.0.0.1:0", replicas: "1" };
  await using first = await startLimited(cluster);
  const [join = ""] = first.server.places.find(([label]) => label === "gossip")?.[1].split(" ") ?? [];
  await using second = await startLimited({ ...cluster, join });
  for (const { url } of [first, second]) {
    const { membership } = createLedgerClient({ url });
    await until("the node is ready", async () => (await fetch(`${url}/readyz`)).ok);
    await until("the node knows both", async () => (await membership.members()).members.length === 2);
  }
  await expectSeparateAppends(first, second);
});
