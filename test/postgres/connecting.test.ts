import { expect, test } from "bun:test";
import { chmodSync, copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { sampleHead, sampleRows } from "../store/sample-rows.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { giveToPostgres, startPostgres } from "../support/postgres-server.ts";
import { canSign, selfSigned } from "../support/self-signed.ts";
import { until } from "../support/until.ts";
import { lacksPgBouncer, startPgBouncer } from "./pgbouncer.ts";
import { describePostgres, openAt } from "./with-postgres.ts";

/** Returns why a database cannot be opened; else whether the connection is encrypted. */
async function attempt(...address: Parameters<typeof openAt>): Promise<string> {
  try {
    await using opened = await openAt(...address);
    const [row] = await opened.postgres.execute("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()");
    return row?.[0] === true ? "TLS" : "plain";
  } catch (error) {
    return (error as Error).message;
  }
}

describePostgres("connecting", (server) => {
  test.each([
    ["fsync", "off", "on", "it has fsync=off"],
    ["session_replication_role", "replica", "origin", "it has session_replication_role=replica"],
    ["synchronous_commit", "off", "on", "it has synchronous_commit=off"],
    ["default_transaction_isolation", "serializable", "read committed", "its transactions are serializable"],
  ])("%s=%s is refused, also when it is set later", async (name, bad, good, reason) => {
    const url = await server().newDatabase();
    await using running = await openAt(url);
    await server().set(name, bad);
    expect(await attempt(url)).toContain(reason);
    await until("it is given up", () => running.postgres.reading.primary === undefined);
    await server().set(name, good);
    await until("it is used again", () => running.postgres.reading.primary);
  });

  test("fsync=off is accepted if the address vouches for the storage", async () => {
    const url = await server().newDatabase();
    await server().set("fsync", "off");
    const outcomes = [await attempt(url), await attempt(`${url}?durable_storage=true`)];
    await server().set("fsync", "on");
    expect(outcomes).toEqual([expect.stringContaining("add durable_storage=true"), "plain"]);
  });

  test.each(["true", "false"])(
    "settings for other programs change nothing, with prepare=%s",
    async (prepare) => {
      const url = await server().newDatabase();
      const settings = [
        ...["bytea_output=escape", "standard_conforming_strings=off", "array_nulls=off", "search_path=''"],
        ...[
          "client_encoding=LATIN1",
          "DateStyle=German",
          "IntervalStyle=sql_standard",
          "client_min_messages=debug1",
        ],
        ...["transform_null_equals=on", "quote_all_identifiers=on", "idle_session_timeout='1h'"],
      ];
      const alter = `ALTER DATABASE ${url.split("/").at(-1)} SET`;
      await server().sql(settings.map((setting) => `${alter} ${setting};`).join(""));
      await using opened = await openAt(`${url}?prepare=${prepare}`);
      const { store, postgres } = opened;
      const [rows, to] = [sampleRows(1, 1, 3), sampleHead(1, 3)];
      await store.commit({ rows, heads: [{ contextId: "ä\\", from: undefined, to }] });
      expect(await store.list({ prefix: "", startAfter: "", limit: 9 })).toEqual([
        { contextId: "ä\\", head: to },
      ]);
      const read = await store.read({ log: 1, after: 0, through: 3, entriesMax: 9, bytesMax: 1e6 });
      expect(read.map(({ wire }) => wire)).toEqual(rows.map(({ wire }) => wire));
      expect(await postgres.execute("SHOW idle_session_timeout")).toEqual([["0"]]);
    },
  );

  test.skipIf(lacksPgBouncer)("behind a pooler bytea_output=escape is named (needs pgbouncer)", async () => {
    const url = await server().newDatabase();
    await server().sql(`ALTER DATABASE ${url.split("/").at(-1)} SET bytea_output=escape`);
    await using pooler = await startPgBouncer(url);
    expect(await attempt(pooler.url)).toContain("set bytea_output=hex");
  });

  test("a standby is refused, and passed over among several hosts; a synchronous one is a copy", async () => {
    const url = await server().newDatabase();
    await using standby = await startPostgres({ standbyOf: server().port });
    expect(await attempt(url.replace(`:${server().port}`, `:${standby.port}`))).toContain("it is a standby");
    await server().set("synchronous_standby_names", "*");
    await using opened = await openAt(url.replace("@", `@127.0.0.1:${standby.port},`));
    const { reading } = opened.postgres;
    await server().set("synchronous_standby_names", "");
    expect(reading).toMatchObject({ primary: `127.0.0.1:${server().port}`, copies: 2 });
  });

  test("a missing database and another program's schema are named", async () => {
    const url = await server().newDatabase();
    expect(await attempt(`${url}x`)).toContain("create it with CREATE DATABASE");
    await server().sql("CREATE SCHEMA ledger; CREATE TABLE ledger.account ()", url);
    expect(await attempt(url)).toContain("tables of another program");
  });

  test("a role that owns nothing but the schema gets in with a password from any of its places", async () => {
    using folder = temporaryDirectory();
    const { data, port } = server();
    const url = (await server().newDatabase()).replace("postgres@", "app@");
    const password = "p:ä @/";
    await server().sql(`CREATE ROLE app LOGIN PASSWORD '${password}'`);
    const rules = `${data}/pg_hba.conf`;
    writeFileSync(rules, `host all app all scram-sha-256\n${readFileSync(rules, "utf8")}`);
    await server().sql("SELECT pg_reload_conf()");
    const wrong = url.replace("app@", "app:guessed@");
    await until("it asks for a password", async () =>
      (await attempt(wrong)).includes("--store-password-file"),
    );
    expect(await attempt(wrong)).not.toContain("guessed");
    expect(await attempt(url, { PGPASSWORD: password })).toContain("let the role own");
    await server().sql("CREATE SCHEMA ledger AUTHORIZATION app", url);
    writeFileSync(`${folder.path}/.pgpass`, `# a\r\n\r\n*:1:*:app:no\r\n*:${port}:*:app:p\\:ä @/\r\n`);
    writeFileSync(`${folder.path}/password`, `\u{FEFF}${password}\r\n`, "utf16le");
    const database = { PGPORT: `${port}`, PGUSER: "app", PGDATABASE: url.split("/").at(-1) ?? "" };
    expect([
      await attempt(url.replace("app@", `app:${encodeURIComponent(password)}@`)),
      await attempt("postgres://", { ...database, PGHOST: "127.0.0.1", PGPASSWORD: password }),
      await attempt("postgres://", { ...database, PGHOST: data }),
      await attempt(url, { HOME: folder.path }),
      await attempt(wrong, {}, `${folder.path}/password`),
    ]).toEqual(["plain", "plain", "plain", "plain", "plain"]);
    expect(await attempt(url, {}, `${folder.path}/none`)).toContain("none cannot be read");
  });

  test.skipIf(!canSign)("TLS is as sslmode says (needs openssl)", async () => {
    using own = await selfSigned();
    using other = await selfSigned();
    await using secure = await startPostgres({ settings: { listen_addresses: "127.0.0.1,127.0.0.2" } });
    const url = await secure.newDatabase();
    const misnamed = url.replace("127.0.0.1", "127.0.0.2");
    expect(await attempt(`${url}?sslmode=require`)).toContain("check sslmode");
    for (const [from, to] of [
      [own.cert, `${secure.data}/server.crt`],
      [own.key, `${secure.data}/server.key`],
    ] as const) {
      copyFileSync(from, to);
      chmodSync(to, 0o600);
      giveToPostgres(to);
    }
    writeFileSync(`${secure.data}/pg_hba.conf`, "host all all 127.0.0.0/8 trust\n");
    await secure.set("ssl", "on");
    const cases = {
      [url]: "TLS",
      [`${url}?sslmode=disable`]: "plain",
      [`${url}?sslmode=require`]: "TLS",
      [`${url}?sslmode=require&sslrootcert=${other.cert}`]: "check sslmode",
      [`${url}?sslmode=verify-full`]: "check sslmode",
      [`${url}?sslmode=verify-full&sslrootcert=${own.cert}`]: "TLS",
      [`${misnamed}?sslmode=verify-full&sslrootcert=${own.cert}`]: "check sslmode",
      [`${misnamed}?sslmode=verify-ca&sslrootcert=${own.cert}`]: "TLS",
      [`${url}?sslmode=verify-ca&sslrootcert=${other.cert}`]: "check sslmode",
    };
    for (const [address, outcome] of Object.entries(cases))
      expect([address, (await attempt(address)).replace(/.*; (check sslmode).*/s, "$1")]).toEqual([
        address,
        outcome,
      ]);

    const fallsBack = async (): Promise<void> => {
      await until("TLS fails", async () => (await attempt(`${url}?sslmode=require`)).includes("sslmode"));
      expect([await attempt(url), await attempt(`${url}?sslmode=allow`)]).toEqual(["plain", "plain"]);
      for (const demand of [`sslrootcert=${own.cert}`, "channel_binding=require"])
        expect(await attempt(`${url}?${demand}`)).toStartWith("Cannot use");
    };
    await secure.sql("ALTER SYSTEM SET ssl_min_protocol_version = 'TLSv1'");
    await secure.sql("ALTER SYSTEM SET ssl_max_protocol_version = 'TLSv1.1'");
    process.kill(secure.pid, "SIGHUP");
    await fallsBack();
    writeFileSync(`${secure.data}/postgresql.auto.conf`, "ssl = on\n");
    writeFileSync(`${secure.data}/pg_hba.conf`, "hostnossl all all 127.0.0.0/8 trust\n");
    process.kill(secure.pid, "SIGHUP");
    await until("the rules hold", async () => (await attempt(`${url}?sslmode=require`)).includes("pg_hba"));
    await fallsBack();
  });
});
