import { expect, test } from "bun:test";
import { verifyEvidence } from "../../src/client/evidence.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { hashedOrigin } from "../../src/core/tlog/hashed-origin.ts";
import { referenceHasher as hasher } from "../hash/reference-hasher.ts";
import { describePostgres } from "../postgres/with-postgres.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { scrape } from "../support/scrape.ts";
import { runExecutable, type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { witnessLine } from "../support/witnessed-ledger.ts";

async function expectCosigned(servers: readonly ServerProcess[], cosigners: number): Promise<void> {
  for (const { url } of servers) {
    const proven = await until("it is cosigned", async () => {
      const { stdout } = await runExecutable(["prove", "demo@1", "--json", "--url", url]);
      return (JSON.parse(stdout) as { cosigners?: string[] }).cosigners;
    });
    expect(proven).toHaveLength(cosigners);
    expect((await scrape(url)).value("converge_ledger_signing_stopped")).toBe(0);
  }
}

/** Each server proves a newer entry below the context's own checkpoint, and all under one origin. */
async function expectOneOrigin(servers: readonly ServerProcess[]): Promise<void> {
  const origins = new Set<string | undefined>();
  for (const { url } of servers) {
    const client = createLedgerClient({ url });
    await client.append("demo", "facts", "more");
    const { latestSequence: sequence } = await client.describe("demo");
    const { evidence, policy } = await client.integrity.proveCosigned("demo", {
      sequence,
      cosignContext: true,
    });
    origins.add(
      (await verifyEvidence(evidence, { policy, hasher, requireCosignedContext: true })).checkpoint.origin,
    );
  }
  expect([...origins]).toEqual([hashedOrigin("converge.local", "demo", 1, hasher)]);
  await createLedgerClient({ url: servers[0]?.url ?? "" }).append("audit/1", "facts", "hello");
  await until("a round has cosigned it", async () => {
    const scraped = await Promise.all(servers.map(({ url }) => scrape(url)));
    return scraped.some((metrics) => metrics.value("converge_ledger_cosigned_contexts_total") > 0);
  });
}

test("the nodes of a cluster cosign each other, and one without a replica proves too", async () => {
  using folder = temporaryDirectory();
  await using held = new AsyncDisposableStack();
  const [logs, policy] = [`${folder.path}/logs`, `${folder.path}/policy`];
  await Bun.write(logs, "# the other nodes alone\n");
  await Bun.write(policy, "quorum none\n");
  const flags = [
    "--gossip",
    "127.0.0.1:0",
    "--replicas",
    "2",
    "--witness-logs",
    logs,
    "--witness-policy",
    policy,
    "--witness-interval-ms",
    "300",
    "--witness-contexts",
    "audit/*",
  ];
  const first = held.use(await startServerProcess({ flags }));
  const joining = [...flags, "--join", /gossip.* (127\.0\.0\.1:\d+)/.exec(first.stdout())?.[1] ?? ""];
  const nodes = [
    first,
    ...(await Promise.all([1, 2].map(async () => held.use(await startServerProcess({ flags: joining }))))),
  ];
  const client = createLedgerClient({ url: first.url });
  await until("all have joined", async () => (await client.membership.members()).members.length === 3);
  const lines = await Promise.all(nodes.map(({ url }, at) => witnessLine(`n${at}`, url)));
  await Bun.write(policy, `${lines.join("")}group others 2 n0 n1 n2\nquorum others\n`);
  await client.append("demo", "facts", "hello");
  await expectCosigned(nodes, 2);
  await expectOneOrigin(nodes);

  const { checkpoint } = await client.integrity.checkpoint({ nodeLog: true });
  const replay = async (): Promise<number> =>
    (await fetch(`${nodes[1]?.url}/add-checkpoint`, { method: "POST", body: `old 0\n\n${checkpoint}` }))
      .status;
  await until("the key counts", async () => [200, 409].includes(await replay()));
  for (const change of ["--rotate", "--retire"])
    await runExecutable(["keygen", "--data", first.data, change]);
  await until("the retired key does not", async () => (await replay()) === 403);
});

describePostgres("servers on one database", (database) => {
  test("overtake each other at a witness, and none takes that for a rollback", async () => {
    using folder = temporaryDirectory();
    await using held = new AsyncDisposableStack();
    const [logs, policy] = [`${folder.path}/logs`, `${folder.path}/policy`];
    const store = [
      "--store",
      await database().newDatabase(),
      "--key-file",
      `${folder.path}/key`,
      "--node-name",
      "shared",
    ];
    const { stdout: key } = await runExecutable(["keygen", ...store]);
    await Bun.write(logs, `${key}contexts ${key}`);
    const witness = held.use(await startServerProcess({ flags: ["--witness-logs", logs] }));
    await Bun.write(policy, `${await witnessLine("w", witness.url)}quorum w\n`);
    const flags = [
      ...store,
      "--witness-policy",
      policy,
      "--witness-interval-ms",
      "100",
      "--witness-contexts",
      "audit/*",
    ];
    const servers = await Promise.all([1, 2].map(async () => held.use(await startServerProcess({ flags }))));
    const clients = servers.map(({ url }) => createLedgerClient({ url }));
    await until("they have met there", async () => {
      for (const client of clients) await client.append("demo", "facts", "hello");
      return (await scrape(witness.url)).value('converge_ledger_witness_answers_total{status="409"}') >= 5;
    });
    await expectCosigned(servers, 1);
    await expectOneOrigin(servers);
    expect((await runExecutable(["serve", ...store, "--witness-logs", logs])).stderr).toContain(
      "without --store",
    );
  });
});
