/**
 * A server that starts before its database.
 *
 * @module
 */

import { beforeEach, expect, setDefaultTimeout, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { Code, createClient } from "@connectrpc/connect";
import { createGrpcTransport, Http2SessionManager } from "@connectrpc/connect-node";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { ContextService } from "../../src/gen/converge/context/v1/context_pb.ts";
import {
  Health,
  HealthCheckResponse_ServingStatus as Status,
} from "../../src/gen/grpc/health/v1/health_pb.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { freePort } from "../support/free-port.ts";
import { startPostgres } from "../support/postgres-server.ts";
import { withRepeats } from "../support/release-tier.ts";
import { canSign, selfSigned } from "../support/self-signed.ts";
import { runExecutable, spawnExecutable, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until, within } from "../support/until.ts";
import { lacksPgBouncer, startPgBouncer } from "./pgbouncer.ts";
import { describePostgres } from "./with-postgres.ts";

setDefaultTimeout(4 * patienceMs);

const waits = "the server waits for its database";
const password = "not-for-probes";

/** Starts a server, and resolves once it waits. `ca` is its certificate, if it has one. */
async function startWaiting(store: string, flags: readonly string[] = [], ca?: string) {
  const held = new AsyncDisposableStack();
  const data = held.use(temporaryDirectory()).path;
  const [http, grpc] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const places = [
    "--store",
    store.replace("@", `:${password}@`),
    "--data",
    data,
    "--http",
    http,
    "--grpc",
    grpc,
  ];
  const child = await spawnExecutable(["serve", ...places, ...flags]);
  held.defer(async () => {
    child.process.kill("SIGKILL");
    await child.process.exited;
  });
  const [scheme, tls] = ca === undefined ? ["http", {}] : ["https", { ca }];
  const session = new Http2SessionManager(`${scheme}://${grpc}`, undefined, tls);
  held.defer(() => session.abort());
  const transport = createGrpcTransport({ baseUrl: `${scheme}://${grpc}`, sessionManager: session });
  const url = `${scheme}://${http}`;
  await until("it waits", () => child.stderr().includes(waits)).catch(async (error: unknown) => {
    await held.disposeAsync();
    throw new Error(child.stderr(), { cause: error });
  });
  return {
    ...child,
    data,
    url,
    contexts: createClient(ContextService, transport),
    health: async () => (await createClient(Health, transport).check({})).status,
    async ask(path: string, init: RequestInit = {}) {
      const response = await fetch(url + path, { ...init, tls });
      return {
        status: response.status,
        retryAfter: response.headers.get("retry-after"),
        text: await response.text(),
      };
    },
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

describePostgres("a server whose database starts late", (database) => {
  let store: string;
  let isStopped = false;
  const startDatabase = async (): Promise<void> => {
    if (isStopped) await database().start();
    isStopped = false;
  };
  const stopDatabase = async (): Promise<void> => {
    await database().stop("fast");
    isStopped = true;
  };
  beforeEach(async () => {
    await startDatabase();
    store = await database().newDatabase();
    await stopDatabase();
  }, 2 * patienceMs);

  test("is alive, says what it waits for, asks callers to retry, and then serves on the same ports", async () => {
    await using server = await startWaiting(store);
    expect(await server.ask("/healthz")).toMatchObject({ status: 200, text: "ok\n" });
    const ready = await server.ask("/readyz");
    expect(ready.status).toBe(503);
    expect(ready.text).toStartWith(`[-]database ${waits}`);
    expect(ready.text).toContain(`127.0.0.1:${database().port}: `);
    expect(ready.text + server.stderr()).not.toContain(password);
    expect(await runExecutable(["status", "--url", server.url])).toEqual({
      code: 1,
      stdout: ready.text,
      stderr: "",
    });
    expect(JSON.parse((await server.ask("/readyz?verbose")).text)).toMatchObject({
      ready: false,
      checks: [{ name: "database", ok: false }],
    });
    const post = { method: "POST", headers: { "content-type": "application/json" }, body: "{}" };
    for (const [path, init] of [
      ["/v1/traces", post],
      ["/converge.context.v1.ContextService/Append", post],
      ["/v1/contexts", {}],
      ["/console/", {}],
    ] as const)
      expect(await server.ask(path, init)).toEqual({
        status: 503,
        retryAfter: "1",
        text: expect.stringContaining(waits),
      });
    expect(await server.ask("/readyz", { headers: { host: "other.example" } })).toMatchObject({
      status: 421,
    });
    expect(await server.health()).toBe(Status.NOT_SERVING);
    expect(await server.contexts.append({}).catch((error: unknown) => error)).toMatchObject({
      code: Code.Unavailable,
      rawMessage: expect.stringContaining(waits),
    });
    expect(server.stdout()).toBe("");

    // A connection that stays open and silent must not hold the port.
    using _ = await Bun.connect({
      hostname: "127.0.0.1",
      port: Number(new URL(server.url).port),
      socket: { data() {} },
    });
    await startDatabase();
    await within("the server is ready", server.ready);
    expect(await server.ask("/readyz")).toMatchObject({ status: 200 });
    expect(await server.ask("/v1/traces", post)).toMatchObject({ status: 200 });
    await until("gRPC serves", async () => (await server.health()) === Status.SERVING);
  });

  test("lets a client go on to its next address", async () => {
    await using waiting = await startWaiting(store);
    await using other = await startServerProcess();
    const url = [waiting.url, other.url];
    await createLedgerClient({ url }).append("demo", "k", "text");
    const follow = async (): Promise<string | undefined> => {
      for await (const { key } of createLedgerClient({ url }).entries("demo")) return key;
      return undefined;
    };
    expect(await within("a stream has moved on", follow())).toBe("k");
  });

  test.skipIf(lacksPgBouncer)("waits behind a pooler too (needs pgbouncer)", async () => {
    await startDatabase();
    await using pooler = await startPgBouncer(store);
    // A pooler that has never reached its database lets nobody in, and gives no reason.
    await pooler.leadTo(database().port);
    await stopDatabase();
    await using server = await startWaiting(`${pooler.url}&connect_timeout=1`);
    await until("the pooler gives its reason", () =>
      server.stderr().includes("server login has been failing"),
    );
    expect(await server.ask("/healthz")).toMatchObject({ status: 200 });
  });

  test.skipIf(!canSign).each(["TLS", "client certificates"])(
    "names no host where tokens are required, with %s (needs openssl)",
    async (kind) => {
      using own = await selfSigned();
      const flags = ["--auth", "always", "--tls-cert", own.cert, "--tls-key", own.key];
      const rules = `${own.cert}.rules`;
      writeFileSync(rules, "CN=localhost read:*\n");
      const clients = kind === "TLS" ? [] : ["--tls-client-ca", own.cert, "--tls-client-scopes", rules];
      await using server = await startWaiting(store, [...flags, ...clients], readFileSync(own.cert, "utf8"));
      expect(await server.ask("/healthz")).toMatchObject({ status: 200 });
      expect(await server.ask("/readyz")).toMatchObject({ status: 503, text: `[-]database ${waits}\n` });
      expect((await server.ask("/readyz?verbose")).text).not.toContain("127.0.0.1");
      expect(server.stderr()).toContain(`127.0.0.1:${database().port}: `);
      expect(await server.health()).toBe(Status.NOT_SERVING);

      await startDatabase();
      await within("the server is ready", server.ready);
      await until("HTTP serves", async () => (await server.ask("/readyz")).status === 200);
      await until("gRPC serves", async () => (await server.health()) === Status.SERVING);
      expect(await server.ask("/v1/contexts")).toMatchObject({ status: 401 });
    },
  );

  test.each(withRepeats(["SIGTERM"], ["SIGINT"]))("ends in order at %s", async (signal) => {
    await using server = await startWaiting(store);
    server.process.kill(signal);
    expect(await within("it ends", server.process.exited)).toBe(0);
  });

  test("gives up once the database answers and will not do", async () => {
    await using server = await startWaiting(`${store}_missing`);
    await startDatabase();
    expect(await within("it ends", server.process.exited)).toBe(1);
    await server.drained;
    expect(server.stderr()).toMatch(/cannot start: .*CREATE DATABASE/);
  });

  test("waits for a primary beside a standby, and while the database says that it is starting", async () => {
    await startDatabase();
    await using standby = await startPostgres({ standbyOf: database().port });
    await stopDatabase();
    await using beside = await startWaiting(store.replace("@", `@127.0.0.1:${standby.port},`));
    expect((await beside.ask("/readyz")).text).toContain("it is a standby");
    beside.process.kill("SIGKILL");

    await standby.sql("ALTER SYSTEM SET hot_standby = off");
    await standby.stop("fast");
    const starting = standby.start();
    await using alone = await startWaiting(store.replace(`:${database().port}`, `:${standby.port}`));
    await until("it hears that", async () =>
      (await alone.ask("/readyz")).text.includes("not accepting connections"),
    );
    writeFileSync(`${standby.data}/promote`, "");
    process.kill(standby.pid, "SIGUSR1");
    await starting;
    await within("it is ready after the promotion", alone.ready);
  });

  test("does not wait with a wrong setting, or on a port that is taken", async () => {
    using folder = temporaryDirectory();
    using holder = Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data() {} } });
    const serve = ["serve", "--store", store, "--data", folder.path, "--grpc", "127.0.0.1:0"];
    for (const [flags, reason] of [
      [["--http", `127.0.0.1:${holder.port}`], "the port is in use"],
      [["--http", "127.0.0.1:0", "--store-password-file", `${folder.path}/none`], "cannot be read"],
      [["--http", "127.0.0.1:0", "--limits-file", `${folder.path}/none`], "--limits-file"],
    ] as const) {
      const { code, stderr } = await runExecutable([...serve, ...flags]);
      expect({ failed: code !== 0, stderr }).toEqual({
        failed: true,
        stderr: expect.stringContaining(reason),
      });
    }
  });
});
