// A rolling upgrade on PostgreSQL and its way back: servers of the previous release and of this checkout share a database.
import { describe, expect, test } from "bun:test";
import { type Release, stop } from "../../../scripts/record-release/release.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { listed, type NodeProcess, say, startAlone } from "../../cluster/catalog/node-processes.ts";
import { takeoverPatienceMs, untilInCatalog, untilShared } from "../../postgres/sharing-servers.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { noValues, valuesInDatabase } from "../../store/value-counts.ts";
import { freePort } from "../../support/free-port.ts";
import { patienceMs, until } from "../../support/until.ts";
import { expectExactly, Load, patientClient } from "./load.ts";
import { current, lacksPrevious, needsPrevious, previous } from "./releases.ts";

async function untilAllFind(servers: readonly NodeProcess[], chats: readonly string[]): Promise<void> {
  for (const server of servers) {
    await until(
      `the list is ${chats.join()}`,
      async () => Bun.deepEquals(await listed(server), chats),
      4 * patienceMs,
    );
    await until(`search finds ${chats.join()}`, async () => {
      const answer = await fetch(`${server.url}/v1/search?prefix=chats/&q=customer`);
      const { hits } = (await answer.json()) as { hits: { context: string }[] };
      return Bun.deepEquals([...new Set(hits.map(({ context }) => context))].toSorted(), chats);
    });
  }
}

describe.skipIf(lacksPrevious)(`${previous.version} beside this checkout ${needsPrevious}`, () => {
  describePostgres("on one database", (postgres) => {
    test(
      "each sees the other's appends and erasures, during an upgrade and on the way back",
      async () => {
        using folder = temporaryDirectory();
        const [store, keyFile] = [
          ["--store", await postgres().newDatabase()],
          ["--key-file", `${folder.path}/node.key`],
        ];
        await previous.run(["keygen", ...keyFile]);
        const serve = ({ executable }: Release): Promise<NodeProcess> =>
          startAlone({ executable, flags: [...store, ...keyFile] });

        await using old = await serve(previous);
        await say(old, "chats/1", "customer-1");
        await using upgraded = await serve(current);
        await say(upgraded, "chats/2", "customer-2");
        for (const server of [old, upgraded]) await say(server, "chats/3", "customer-3");
        await untilAllFind([old, upgraded], ["chats/1", "chats/2", "chats/3"]);
        await current.run(["erase", "--user", "customer-1", "--yes"], upgraded);
        await untilAllFind([old, upgraded], ["chats/2", "chats/3"]);
        await stop(old);
        await untilAllFind([upgraded], ["chats/2", "chats/3"]);

        await using downgraded = await serve(previous);
        await previous.run(["erase", "chats/2", "--yes"], downgraded);
        await untilAllFind([upgraded, downgraded], ["chats/3"]);
        await stop(upgraded);
        await say(downgraded, "chats/4", "customer-4");
        await untilAllFind([downgraded], ["chats/3", "chats/4"]);
        await stop(downgraded);

        for (const server of [old, upgraded, downgraded])
          expect(server.stderr()).not.toContain('"level":"error"');
        for (const release of [previous, current]) await release.run(["verify", ...store]);
      },
      6 * patienceMs,
    );

    test(
      "two servers are upgraded one by one under load, and share values when the last has stopped",
      async () => {
        using folder = temporaryDirectory();
        const url = await postgres().newDatabase();
        const keyFile = ["--key-file", `${folder.path}/node.key`];
        await previous.run(["keygen", ...keyFile]);
        await using started = new AsyncDisposableStack();
        const serve = async ({ executable }: Release, httpPort: number): Promise<NodeProcess> =>
          started.use(await startAlone({ executable, httpPort, flags: ["--store", url, ...keyFile] }));
        const counts = () => valuesInDatabase((text) => postgres().sql(text, url));
        const ports = [await freePort(), await freePort()];
        const oldServers = await Array.fromAsync(ports, (port) => serve(previous, port));
        const clients = oldServers.map((server) => patientClient(server.url));

        await using load = new Load(clients, "up", { hasSpans: true });
        const upgraded: NodeProcess[] = [];
        for (const [at, old] of oldServers.entries()) {
          await load.untilProgress();
          if (upgraded.length > 0) expect(await counts()).toEqual(noValues);
          await stop(old);
          upgraded.push(await serve(current, ports[at] as number));
        }
        await load.untilProgress();
        const acknowledged = await load.stop();

        for (const client of clients) await expectExactly(client, acknowledged);
        const { values, strays } = await counts();
        expect({ isSharing: values > 0, strays }).toEqual({ isSharing: true, strays: 0 });
        for (const server of [...oldServers, ...upgraded])
          expect(server.stderr()).not.toContain('"level":"error"');
        await current.run(["verify", "--store", url]);
      },
      6 * patienceMs,
    );

    test(
      "retention and the catalog go on beside it, with its upkeep and without",
      async () => {
        using folder = temporaryDirectory();
        const url = await postgres().newDatabase();
        const keyFile = ["--key-file", `${folder.path}/node.key`];
        const flags = ["--store", url, ...keyFile, "--retain-conversations", "old/*=1s"];
        await previous.run(["keygen", ...keyFile]);
        const chats: string[] = [];
        const untilWorkIsDone = async (servers: readonly NodeProcess[]): Promise<void> => {
          for (const server of servers.flatMap((each) => [each, each, each])) {
            const name = String(chats.length).padStart(2, "0");
            for (const id of [`old/${name}`, `chats/${name}`]) await say(server, id, "customer");
            chats.push(`chats/${name}`);
          }
          await untilInCatalog(postgres(), url, chats);
          for (const server of servers)
            await until("the old chats are erased", async () => Bun.deepEquals(await listed(server), chats));
        };

        await using old = await startAlone({ executable: previous.executable, flags });
        await using one = await startAlone({ executable: current.executable, flags });
        await using two = await startAlone({ executable: current.executable, flags });
        await untilShared(postgres(), url, { servers: 3, jobs: 3 });
        await untilWorkIsDone([old, one, two]);
        await old.kill();
        await using back = await startAlone({ executable: previous.executable, flags });
        await untilWorkIsDone([back, one, two]);
      },
      3 * takeoverPatienceMs,
    );

    test(
      "each refuses to store again what the other has erased",
      async () => {
        using folder = temporaryDirectory();
        const keyFile = ["--key-file", `${folder.path}/node.key`];
        const flags = ["--store", await postgres().newDatabase(), ...keyFile];
        await previous.run(["keygen", ...keyFile]);
        await using old = await startAlone({ executable: previous.executable, flags });
        await using upgraded = await startAlone({ executable: current.executable, flags });
        for (const [contextId, erasing, retrying] of [
          ["a", old, upgraded],
          ["b", upgraded, old],
        ] as const) {
          const append = ({ url }: NodeProcess) =>
            createLedgerClient({ url }).append(contextId, "k", "secret", { idempotencyKey: "once" });
          await append(erasing);
          await createLedgerClient({ url: erasing.url }).erase(contextId, 1);
          expect((await append(retrying)).entry?.sequence).toBe(1n);
        }
      },
      6 * patienceMs,
    );
  });
});
