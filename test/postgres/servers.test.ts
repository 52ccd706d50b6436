/**
 * Two executables on one database, as their clients and their operator see them.
 *
 * @module
 */

import { afterAll, beforeAll, expect, test } from "bun:test";
import { copyFileSync, existsSync } from "node:fs";
import type { GroupItem } from "../../src/client/group-calls.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import { GroupChangeKind } from "../../src/gen/converge/ledger/v1/discovery_pb.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { clientKinds } from "../support/client-kinds.ts";
import { freePort } from "../support/free-port.ts";
import { answerOf } from "../support/interop-client.ts";
import { callHttp2, frame } from "../support/ledger-listeners.ts";
import { openClients } from "../support/open-clients.ts";
import { runExecutable, type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { describePostgres } from "./with-postgres.ts";

type Server = ServerProcess & { readonly client: LedgerClient };

describePostgres("servers of one database", (database) => {
  const held = new AsyncDisposableStack();
  let folder: string;
  let url: string;
  let a: Server;
  let b: Server;
  const start = async (store = url, ...more: string[]): Promise<Server> => {
    const server = await startServerProcess({
      flags: ["--store", store, "--key-file", `${folder}/key`, ...more],
    });
    return { ...server, client: createLedgerClient({ url: server.url }) };
  };
  const run = async (server: Server, ...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runExecutable([...args, "--url", server.url], { cwd: folder });
    if (code !== 0) throw new Error(stderr);
    return stdout;
  };
  const text = async (server: Server, path: string): Promise<string> =>
    await (await fetch(server.url + path)).text();
  const texts = async ({ client }: Server, id: string): Promise<string[]> =>
    (await Array.fromAsync(client.get(id))).map((entry) => entry.text());

  beforeAll(async () => {
    folder = held.use(temporaryDirectory()).path;
    url = await database().newDatabase();
    a = held.use(await start());
    b = held.use(await start(`${url}?prepare=false`));
  });
  afterAll(() => held.disposeAsync());

  test("keep nothing in a data directory, and warn that there is no synchronous standby", () => {
    expect([existsSync(a.data), existsSync(b.data)]).toEqual([false, false]);
    expect(a.stderr()).toContain("no synchronous standby: a failover can lose");
  });

  test("refuse another one without their key or their name", async () => {
    const refusal = (...flags: string[]) =>
      expect(startServerProcess({ flags: ["--store", url, ...flags] })).rejects;
    await runExecutable(["keygen", "--key-file", "other"], { cwd: folder });
    await refusal().toThrow("has a key already");
    await refusal("--key-file", `${folder}/other`).toThrow("signs with another key");
    await refusal("--key-file", `${folder}/key`, "--node-name", "x").toThrow("its other servers sign as");
  });

  test("refuse one that has only a retired key", async () => {
    const other = await database().newDatabase();
    copyFileSync(`${folder}/key`, `${folder}/newer`);
    for (const step of ["--rotate", "--retire"])
      await runExecutable(["keygen", "--key-file", "newer", step], { cwd: folder });
    await using _ = await start(other, "--key-file", `${folder}/newer`);
    await expect(start(other)).rejects.toThrow("signs with another key");
  });

  test("tell an append that waits for the database why it fails when they stop", async () => {
    const other = await database().newDatabase();
    await using server = await start(other, "--drain-ms", "1000");
    const sleeps =
      "CREATE FUNCTION sleep() RETURNS trigger AS 'BEGIN PERFORM pg_sleep(60); END' LANGUAGE plpgsql";
    await database().sql(
      `${sleeps}; CREATE TRIGGER slow BEFORE INSERT ON ledger.entry EXECUTE FUNCTION sleep()`,
      other,
    );
    const answer = fetch(`${server.url}/v1/contexts/c/entries?key=k`, { method: "POST", body: "1" });
    const asleep = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
    await until("it waits", async () => (await database().sql(asleep)).length > 0);
    server.signal("SIGTERM");
    expect(await (await answer).text()).toContain("the database does not answer; the outcome is unknown");
  });

  test.skipIf(Bun.which("nginx") === null)(
    "answer behind the proxy of the compose file (needs nginx)",
    async () => {
      const [http, grpc] = [await freePort(), await freePort()];
      const site = (await Bun.file(new URL("../../deploy/postgres/nginx.conf", import.meta.url)).text())
        .replaceAll(
          /ledger-(\d):(\d+)/g,
          (_, n, port) => `127.0.0.1:${(n === "1" ? a : b)[port === "8080" ? "httpPort" : "grpcPort"]}`,
        )
        .replaceAll(/listen (\d+)/g, (_, port) => `listen 127.0.0.1:${port === "8080" ? http : grpc}`);
      const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
        (name) => `${name}_temp_path spool;`,
      );
      const alone = "daemon off; master_process off; pid nginx.pid; events {}";
      await Bun.write(`${folder}/nginx.conf`, `${alone} http { access_log off; ${paths.join("")}\n${site} }`);
      await using _ = Bun.spawn(["nginx", "-p", folder, "-c", "nginx.conf", "-e", "stderr"]);
      await until("it listens", () => fetch(`http://127.0.0.1:${http}/readyz`));
      const client = createLedgerClient({ url: `http://127.0.0.1:${http}` });
      for (const payload of ["1", "2"]) await client.append("proxied", "k", payload);
      expect(await texts({ ...a, client }, "proxied")).toEqual(["1", "2"]);
      const headers = { "content-type": "application/grpc", te: "trailers" };
      const check = { path: "/grpc.health.v1.Health/Check", headers, body: frame(new Uint8Array()) };
      expect((await callHttp2(grpc, check)).trailers["grpc-status"]).toBe("0");
    },
  );

  test("answer every kind of client with what the other has stored", async () => {
    await using clients = await openClients(a);
    const service = "converge.context.v1.ContextService";
    for (const kind of clientKinds.filter(({ lacks }) => lacks === undefined)) {
      const contextId = `'"\\ ${kind.name} é`;
      await answerOf(clients.of(kind), `${service}/Append`, { contextId, key: "k", payload: btoa("1") });
      await b.client.append(contextId, "k", "2");
      const entries = [{ payload: btoa("1") }, { payload: btoa("2") }];
      expect(await answerOf(clients.of(kind), `${service}/Get`, { contextId })).toMatchObject({ entries });
    }
  });

  test("wake the watchers of one context and of many at the other", async () => {
    const one = b.client.entries("w/1");
    const many = b.client.watchAll({ prefix: "w/" });
    const next = async (): Promise<string> => {
      const { value } = await many.next();
      return value.kind === "entry" ? value.entry.text() : await next();
    };
    for (const payload of ["1", "2", "3"]) {
      const heard = Promise.all([one.next().then(({ value }) => value.text()), next()]);
      await a.client.append("w/1", "k", payload);
      expect(await heard).toEqual([payload, payload]);
    }
    const { watchers, servers } = await until("both have answered within their second", async () => {
      const view = await a.client.groups.members("w/1");
      return view.watchers.every(({ error }) => !error) && view;
    });
    expect(servers.map(({ rpcAddress }) => rpcAddress)).toEqual([a.grpc, b.grpc]);
    expect(watchers).toMatchObject([{ nodeId: servers[1]?.nodeId, watchers: 2 }]);
    await Promise.all([one.return(undefined as never), many.return(undefined as never)]);
  });

  test("poll, and say so, where no notifications arrive", async () => {
    const deaf = await database().newDatabase();
    await database().sql("ALTER FUNCTION pg_notify RENAME TO no_notify", deaf);
    await using writer = await start(deaf);
    await using reader = await start(deaf);
    const entries = reader.client.entries("c");
    const heard = entries.next();
    await until("it says so", async () =>
      (await text(reader, "/readyz?verbose")).includes("watches poll every 25 ms"),
    );
    await writer.client.append("c", "k", "1");
    expect((await heard).value.text()).toBe("1");
    await entries.return(undefined as never);
  });

  test("load a snapshot over a context that the other knows, and prove its entries under one key", async () => {
    await a.client.append("from", "k", "1");
    await run(a, "snapshot", "from", "-o", "short");
    await run(b, "load", "to", "short");
    const large = "x".repeat(4 * 1024 * 1024);
    await a.client.append("from", "k", large);
    await run(b, "snapshot", "from", "-o", "long");
    await run(a, "load", "to", "long");
    await b.client.append("to", "k", "3");
    expect((await texts(a, "to")).join() === `1,${large},3`).toBe(true);
    await run(a, "prove", "to@2", "-o", "proof");
    expect(await run(b, "verify", "proof", "--key", (await run(b, "key", "to")).trim())).toContain("proven");
    expect(await run(a, "checkpoint", "--node")).toBe(await run(b, "checkpoint", "--node"));
    expect(await run(a, "verify", "--store", url)).toContain("\tverified\t");
  });

  test("have one group, which outlives a server and a crash of the database", async () => {
    const stop = new AbortController();
    using _ = { [Symbol.dispose]: () => stop.abort() };
    const join = async ({ client }: Server, memberId: string): Promise<string[]> => {
      const heard: string[] = [];
      const items = client.groups.join("g", { memberId, signal: stop.signal });
      Array.fromAsync(items, (item) => heard.push(lineOf(item))).catch(() => {});
      await until(`${memberId} has joined`, () => heard.length > 0);
      return heard;
    };
    const first = await join(a, "first");
    await using late = await start();
    const second = await join(late, "second");
    const send = ({ client }: Server, i: number) =>
      client.groups.broadcast("g", Buffer.from(`${i}`.padEnd(65_536)));
    const sent = await Promise.all([a, b, late, a, b, late].map(send));
    expect(sent.map(({ members }) => members)).toEqual([2, 2, 2, 2, 2, 2]);
    await until("all have heard all", () => first.length === 8 && second.length === 7);
    expect([...first.slice(0, 2), second[0]]).toEqual(["with first", "JOINED second", "with first,second"]);
    expect(first.slice(2)).toEqual(second.slice(1));
    await expect(b.client.groups.broadcast("g", new Uint8Array(1), { fromMemberId: "x" })).rejects.toThrow(
      "no member",
    );
    await late.kill();
    await until("the second has left", () => first.includes("LEFT second"));
    await database().stop();
    await until("it is not ready", async () => (await fetch(`${a.url}/readyz`)).status === 503);
    await database().start();
    await until("the first has joined again", () => first.at(-1) === "with first");
    expect((await b.client.groups.members("g")).members).toMatchObject([{ memberId: "first" }]);
    await until("it is ready", async () => (await fetch(`${a.url}/readyz`)).ok);
  });

  test("have the metrics that docs/reference/metrics.md lists", async () => {
    const page = await Bun.file(new URL("../../docs/reference/metrics.md", import.meta.url)).text();
    const names = (from: string): Set<string> => new Set(from.match(/converge_ledger_postgres_\w+/g));
    expect(names(await text(a, "/metrics"))).toEqual(names(page));
    await until("both are counted", async () => (await text(b, "/metrics")).includes("postgres_servers 2\n"));
  });

  test("sign in a new generation after keygen --restored", async () => {
    const restored = await database().newDatabase();
    await runExecutable(["keygen", "--store", restored, "--key-file", `${folder}/key`]);
    await runExecutable(["keygen", "--restored", "--store", restored, "--key-file", `${folder}/key`]);
    await using server = await start(restored);
    await server.client.append("restored", "k", "1");
    expect(await run(server, "checkpoint", "restored")).toMatch(/^\S+\/restored@\d{13}\n/);
  });

  test("all know of the damage that the scrub of one finds", async () => {
    const damaged = await database().newDatabase();
    await using first = await start(damaged);
    await first.client.append("c", "k", "1");
    await database().sql("UPDATE ledger.entry SET content_hash = sha256('') WHERE key = 'k'", damaged);
    await using second = await start(damaged);
    await using third = await start(damaged);
    first.signal("SIGTERM");
    for (const server of [second, third])
      await until("it knows", async () =>
        (await text(server, "/v1/contexts/c/entries")).includes("ENTRY_DAMAGED"),
      );
    expect(await runExecutable(["verify", "--store", damaged])).toMatchObject({ code: 1 });
  });
});

function lineOf(item: GroupItem): string {
  if (item.kind === "joined") return `with ${item.members.map(({ memberId }) => memberId).join()}`;
  if (item.kind === "change") return `${GroupChangeKind[item.change]} ${item.member.memberId}`;
  return `${item.message.payload[0]} of ${item.message.payload.length}`;
}
