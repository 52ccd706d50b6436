import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { resolveConfig } from "../../src/system/config.ts";
import { databaseOf, parsePostgresUrl, withoutPassword } from "../../src/core/postgres-url.ts";
import { durabilityOf } from "../../src/record/store/postgres/primary.ts";

const url = "postgres://ledger:secret@a,b:5433/db";
const runs =
  process.env["CONVERGE_LEDGER_TEST_LONG"] === "1" ? { numRuns: 200_000 } : { numRuns: 500, seed: 1 };

describe("--store", () => {
  test.each([
    ["a flag", { flags: { store: url }, env: {} }],
    ["the environment", { flags: {}, env: { CONVERGE_LEDGER_STORE: `${url}\r\n` } }],
    ["a file", { flags: {}, env: {}, file: { path: "l.toml", text: `store = "${url}"` } }],
  ])("is read from %s, and shown without its password", (_, input) => {
    const { config, settings } = resolveConfig("server", input);
    expect(config.store).toBe(url);
    expect(settings.find(({ field }) => field.name === "store")?.text).toBe(
      "postgres://ledger:***@a,b:5433/db",
    );
  });

  test.each([
    ["--gossip", { gossip: "127.0.0.1:7946" }],
    ["--join", { join: ["127.0.0.1"] }],
    ["--replicas", { replicas: "3" }],
    ["--write-copies", { writeCopies: "all" }],
  ])("is refused beside %s", (flag, flags) => {
    const input = { flags: { store: url, ...flags }, env: {} };
    expect(() => resolveConfig("server", input)).toThrow(`${flag} is for the embedded cluster`);
  });

  test.each([
    ["mysql://u:secret@h/db", "write it like"],
    ["host=h password=secret dbname=db", "write it like"],
    ["postgres://u:a/secret@h/db", "%XX"],
    ["postgres://u:secret%@h/db", "%XX"],
    ["postgres://u:secret@h:70000/db", "1 to 65535"],
    ["postgres://h/db?password=secret&sslmode=verify", "one of disable, allow"],
    ["postgres://u:secret@h/db?ssl_mode=require", "remove the parameter ssl_mode"],
    ["postgres://u:secret@h/db?gssencmode=require", "remove the parameter gssencmode"],
    ["postgres://u:secret@h/db?sslcrl=revoked.pem", "remove the parameter sslcrl"],
    ["postgres://h/db?password=a&secret", "no other parameters than"],
    ["postgres://h/db?pasword=secret", "no other parameters than"],
    ["postgres://u:secretpassword=@h:0/db", "1 to 65535"],
    ["postgres://h:0/db?password=a@secret", "1 to 65535"],
    ["postgres://a,b,c/db?port=1,2", "one for each host"],
  ])("refuses %s without repeating the password", (store, remedy) => {
    const resolve = () => resolveConfig("server", { flags: { store }, env: {} });
    expect(resolve).toThrow(remedy);
    expect(resolve).not.toThrow("secret");
  });
});

describe("parsePostgresUrl()", () => {
  test.each([
    ["postgres://", {}],
    ["postgres://?keepalives=1&gssencmode=disable&schema=public&supa=base-pooler.x", {}],
    ["postgres://?ssl=true&pgbouncer=true", { sslmode: "require", prepare: "false" }],
    ["postgres://?sslmode=verify-full&ssl=true", { sslmode: "verify-full" }],
    ["postgres://?ssl=false&sslmode=verify-full", { sslmode: "verify-full" }],
    ["postgresql://[::1]:1,b/d", { host: "::1,b", port: "1,", dbname: "d" }],
    ["postgres:///d?host=/run/postgresql", { host: "/run/postgresql", dbname: "d" }],
    [
      "postgres://u@x:p@ss:+@h?options=-c%20a=b",
      { user: "u@x", password: "p@ss:+", host: "h", options: "-c a=b" },
    ],
  ])("reads %s", (text, value) => {
    expect(parsePostgresUrl(text)).toEqual({ value });
  });

  test("takes from the environment only what the address leaves out", () => {
    const env = { PGHOST: "other", PGPORT: "6", PGDATABASE: "other" };
    expect(parsePostgresUrl("postgres://h/d", env)).toEqual({ value: { host: "h", port: "6", dbname: "d" } });
    expect(parsePostgresUrl("postgres://h", { PGPORT: "x" })).toEqual({
      remedy: "set PGPORT to a number from 1 to 65535",
    });
  });

  test.each([
    ["postgres://owner@h/books", {}, "books"],
    ["postgres://owner@h", { USER: "service" }, "owner"],
    ["postgres://h", { USER: "service" }, "service"],
    ["postgres://h", {}, "postgres"],
  ])("%s with %j names the database %s", (address, env, database) => {
    expect(databaseOf(address, env)).toBe(database);
  });

  test("reads back any name and password that are escaped", async () => {
    const text = fc.string({ unit: "grapheme", minLength: 1 });
    const property = fc.property(text, text, text, (user, password, dbname) => {
      const [u, p, d] = [user, password, dbname].map(encodeURIComponent);
      expect(parsePostgresUrl(`postgres://${u}:${p}@h/${d}`)).toEqual({
        value: { user, password, dbname, host: "h" },
      });
    });
    await fc.assert(property, runs);
  });

  test("answers any text, and no password that it reads is shown", async () => {
    const unit = fc.constantFrom(...":@/?#%&=,[]a1 ".split(""), "secret", "password=", "%00", "port=");
    const property = fc.property(fc.string({ unit, maxLength: 14 }), (rest) => {
      const reading = parsePostgresUrl(`postgres://${rest}`);
      const isOnlyPassword =
        "value" in reading && reading.value.password?.includes("secret") && rest.split("secret").length === 2;
      return !isOnlyPassword || !withoutPassword(`postgres://${rest}`).includes("secret");
    });
    await fc.assert(property, runs);
  });
});

test.each([
  ["on", "", 1, 1],
  ["on", "*", 2, 2],
  ["remote_apply", 'a, "b,c"', 2, 3],
  ["on", "ANY 2 (a, b, c)", 3, 4],
  ["on", "2(*)", 3, 3],
  ["local", "a", 1, 2],
  ["remote_write", "FIRST 1 (a)", 1, 2],
])(
  "synchronous_commit=%s with the standbys %p promises %d of %d copies",
  (commit, standbys, copies, holders) => {
    expect(durabilityOf(commit, standbys)).toEqual({ copies, holders });
  },
);
