import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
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
    await Bun.write(logs, (await runExecutable(["keygen", ...store])).stdout);
    const witness = held.use(await startServerProcess({ flags: ["--witness-logs", logs] }));
    await Bun.write(policy, `${await witnessLine("w", witness.url)}quorum w\n`);
    const flags = [...store, "--witness-policy", policy, "--witness-interval-ms", "100"];
    const servers = await Promise.all([1, 2].map(async () => held.use(await startServerProcess({ flags }))));
    const clients = servers.map(({ url }) => createLedgerClient({ url }));
    await until("they have met there", async () => {
      for (const client of clients) await client.append("demo", "facts", "hello");
      return (await scrape(witness.url)).value('converge_ledger_witness_answers_total{status="409"}') >= 5;
    });
    await expectCosigned(servers, 1);
    expect((await runExecutable(["serve", ...store, "--witness-logs", logs])).stderr).toContain(
      "without --store",
    );
  });
});
