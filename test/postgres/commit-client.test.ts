import { expect, test } from "bun:test";
import { chmodSync, copyFileSync, writeFileSync } from "node:fs";
import { sqlState } from "../../src/record/store/postgres/connection.ts";
import { endpointsOf } from "../../src/record/store/postgres/endpoints.ts";
import type { CommitClient } from "../../src/record/store/postgres/commit-client.ts";
import { giveToPostgres, startPostgres } from "../support/postgres-server.ts";
import { canSign, selfSigned } from "../support/self-signed.ts";
import { lacksPgBouncer, startPgBouncer } from "./pgbouncer.ts";
import { describePostgres } from "./with-postgres.ts";

function clientAt(url: string, env: Record<string, string> = {}): CommitClient & Disposable {
  const client = endpointsOf({ url, env })[0]?.commitClient(() => {}) as CommitClient;
  return Object.assign(client, { [Symbol.dispose]: () => client.close() });
}

describePostgres("the client for commits", (server) => {
  const connect = (parameters = ""): CommitClient & Disposable =>
    clientAt(`postgres://postgres@127.0.0.1:${server().port}/postgres?${parameters}`);

  test.each(["true", "false"])("keeps answers apart after errors, with prepare=%s", async (prepare) => {
    using client = connect(`prepare=${prepare}`);
    const divide = "SELECT 6 / $1::int";
    for (const _ of ["parsed", "prepared"]) {
      const calls = [divide, "SELECT wrong, $1", divide, divide].map((text, i) =>
        client.query(text, [i]).catch(sqlState),
      );
      expect(await Promise.all(calls)).toEqual(["22012", "42703", [[3]], [[2]]]);
    }
  });

  test.skipIf(lacksPgBouncer)("asks for warnings behind a pooler too (needs pgbouncer)", async () => {
    const url = await server().newDatabase();
    await server().sql(`ALTER DATABASE ${url.split("/").at(-1)} SET client_min_messages = error`);
    await using pooler = await startPgBouncer(url);
    using client = clientAt(pooler.url);
    expect(await client.query("SELECT current_setting($1)", ["client_min_messages"])).toEqual([["warning"]]);
  });

  test("returns the values that it was given", async () => {
    using client = connect();
    const bytes = Buffer.alloc(300_000, "\0\\ä");
    const text =
      "SELECT $1, $2::bigint, $3::boolean, $4::text, ARRAY[$5::text, NULL, 'NULL'], '{1,-2}'::bigint[], '{}'::text[]";
    expect(await client.query(text, [bytes, 2n ** 62n, true, null, 'ä, "\\}'])).toEqual([
      [bytes, 2n ** 62n, true, null, ['ä, "\\}', null, "NULL"], [1n, -2n], []],
    ]);
  });

  test("returns the rows of the last of several statements", async () => {
    using client = connect();
    expect(await client.query("SELECT 1; SELECT 2, 3 UNION ALL SELECT 4, 5", [])).toEqual([
      [2, 3],
      [4, 5],
    ]);
    expect(await client.query("SELECT 1; SET work_mem = '5MB'", [])).toEqual([]);
    expect(await client.query("SET work_mem = '5MB'", [])).toEqual([]);
  });

  test("fails a statement that is running when it is closed, and one that waits for the login", async () => {
    for (const isLoggedIn of [true, false]) {
      using client = connect();
      if (isLoggedIn) await client.query("SELECT 1", []);
      const sleeping = client.query("SELECT pg_sleep($1)", [600]);
      await Bun.sleep(0);
      client.close();
      await expect(sleeping).rejects.toBeInstanceOf(Error);
    }
  });

  test("fails all calls when its backend ends", async () => {
    using client = connect();
    const calls = ["SELECT pg_terminate_backend(pg_backend_pid())", "SELECT 1"].map((text) =>
      client.query(text, []).catch(sqlState),
    );
    expect(await Promise.all(calls)).toEqual(["57P01", "57P01"]);
    await expect(client.query("SELECT 1", [])).rejects.toBeInstanceOf(Error);
  });

  test.skipIf(!canSign)(
    "logs in by each method, and uses TLS as the address says (needs openssl)",
    async () => {
      using own = await selfSigned();
      using other = await selfSigned();
      await using secure = await startPostgres({ settings: { listen_addresses: "127.0.0.1,127.0.0.2" } });
      const attempt = async (place: string, parameters: string, PGPASSWORD = ""): Promise<string> => {
        using client = clientAt(`postgres://${place}:${secure.port}/postgres?${parameters}`, { PGPASSWORD });
        return await client.query("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()", []).then(
          ([row]) => (row?.[0] === true ? "TLS" : "plain"),
          () => "refused",
        );
      };
      const demands = ["", "sslmode=require", "sslmode=verify-full", `sslrootcert=${own.cert}`];
      const withoutTls = await Promise.all(demands.map((demand) => attempt("postgres@127.0.0.1", demand)));
      expect(withoutTls).toEqual(["plain", "refused", "refused", "refused"]);
      using local = clientAt(
        `postgres://postgres@/postgres?host=${secure.data}&port=${secure.port}&sslmode=require`,
      );
      expect(await local.query("SELECT 1", [])).toEqual([[1]]);

      for (const [from, name] of [
        [own.cert, "server.crt"],
        [own.key, "server.key"],
      ] as const) {
        copyFileSync(from, `${secure.data}/${name}`);
        chmodSync(`${secure.data}/${name}`, 0o600);
        giveToPostgres(`${secure.data}/${name}`);
      }
      const logins = [
        ["clear", "password", "ä", ""],
        ["hashed_verbatim", "md5", "ª", ""],
        ["hashed", "md5", "ä", ""],
        ["normalized", "scram-sha-256", "ª\u00A0\u00ADb", "channel_binding=prefer"],
        ["verbatim", "scram-sha-256", "ª🔑", ""],
        ["bound", "scram-sha-256", "b", "channel_binding=require"],
        ["localhost", "cert", "", `sslcert=${own.cert}&sslkey=${own.key}`],
      ] as const;
      for (const [role, method, password] of logins)
        await secure.sql(`SET password_encryption = '${method === "md5" ? "md5" : "scram-sha-256"}';
        CREATE ROLE ${role} LOGIN PASSWORD '${password}'`);
      const rules = logins.map(([role, method]) => `hostssl all ${role} all ${method}\n`);
      writeFileSync(`${secure.data}/pg_hba.conf`, `${rules.join("")}host all postgres all trust\n`);
      await secure.sql("ALTER SYSTEM SET ssl_ca_file = 'server.crt'");
      await secure.set("ssl", "on");
      for (const [role, , password, parameters] of logins)
        expect([role, await attempt(`${role}@localhost`, parameters, password)]).toEqual([role, "TLS"]);
      expect(await attempt("bound@localhost", "", "guessed")).toBe("refused");
      for (const role of ["clear", "hashed", "postgres"])
        expect(await attempt(`${role}@localhost`, "channel_binding=require", "ä")).toBe("refused");

      for (const [host, parameters, outcome] of [
        ["127.0.0.1", "sslmode=disable", "plain"],
        ["127.0.0.1", "sslmode=verify-full", "refused"],
        ["127.0.0.1", `sslmode=verify-full&sslrootcert=${own.cert}`, "TLS"],
        ["localhost", `sslmode=verify-full&sslrootcert=${own.cert}`, "TLS"],
        ["127.0.0.2", `sslmode=verify-full&sslrootcert=${own.cert}`, "refused"],
        ["127.0.0.2", `sslmode=verify-ca&sslrootcert=${own.cert}`, "TLS"],
        ["127.0.0.1", `sslmode=verify-ca&sslrootcert=${other.cert}`, "refused"],
      ] as const)
        expect([host, parameters, await attempt(`postgres@${host}`, parameters)]).toEqual([
          host,
          parameters,
          outcome,
        ]);
    },
  );
});
