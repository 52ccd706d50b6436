/** A token for one service's conversations, whose pointers are gone while their traces stay. */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { ServerErasurePort } from "../../src/answers/erasure/server-port.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { send } from "../console/recorded-traces.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { cli, entriesWith, type Ran, traceContext, turnOf } from "./erasing.ts";

setDefaultTimeout(4 * patienceMs);

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

async function eraseIn(patterns: readonly string[], args: string): Promise<Ran> {
  const scopes = patterns.flatMap((pattern) => [`read:${pattern}`, `erase:${pattern}`]);
  const { token } = await client.access.issue("backend", scopes);
  return await cli(url, ["erase", ...args.split(" ")], { env: { CONVERGE_LEDGER_TOKEN: token } });
}

/** The name is that of the trace, the conversation and the user. */
async function sendWithoutPointer(name: string, service: string): Promise<void> {
  await send(url, turnOf({ trace: name, conversation: name, word: `${name}word`, user: name, service }));
  await client.erase(`otel/${service}/${name}`, "all");
}

test.each([
  ["byid", "--conversation otel/shop/byid"],
  ["byprefix", "--user byprefix --prefix otel/shop/"],
  ["byuser", "--user byuser"],
])("the erasure of %s is incomplete, and names the missing scopes", async (name, args) => {
  await sendWithoutPointer(name, "shop");
  const { code, out, err } = await eraseIn(["otel/shop/*"], args);
  expect(code).toBe(1);
  const subject = name === "byid" ? "otel/shop/byid" : "the user";
  expect(err).toContain(`incomplete: ${subject} has spans in traces that this token may not read`);
  expect(err.includes(`otel/shop/${name}`)).toBe(name === "byid");
  expect(err).toContain("read:otel/traces/* erase:otel/traces/* read:otel/shop erase:otel/shop\n");
  expect(out).not.toContain("no conversation names this user");
  expect(out + err).not.toContain(traceContext(name));
  expect(await entriesWith(client, `${name}word`)).toBeGreaterThan(0);

  const advised = ["otel/shop/*", "otel/traces/*", "otel/shop"];
  expect(await eraseIn(advised, args)).toMatchObject({ code: 0 });
  expect(await entriesWith(client, `${name}word`)).toBe(0);
  expect((await eraseIn(["otel/shop/*"], args)).err).not.toContain("has spans in traces");
});

test.each([
  ["logid", "--conversation otel/store/logid"],
  ["logprefix", "--user logprefix --prefix otel/store/"],
  ["logwide", "--user logwide --prefix otel/"],
  ["loguser", "--user loguser"],
])("a repeated erasure of %s is incomplete while its log record stays", async (name, args) => {
  const resource = { attributes: { "service.name": "store" } };
  await send(url, [
    ...turnOf({ trace: name, conversation: name, word: "turn", user: name, service: "store" }),
    { resource, body: `${name}word`, attributes: { "session.id": name, "user.id": name } },
  ]);
  const patterns = ["otel/store/*", "otel/traces/*"];
  expect(await eraseIn(patterns, args)).toMatchObject({ code: 1 });
  expect(await eraseIn(patterns, args)).toMatchObject({
    code: 1,
    err: expect.stringContaining("repeat the erasure with the scopes read:otel/store erase:otel/store"),
  });
  expect(await entriesWith(client, `${name}word`)).toBe(1);

  expect(await eraseIn([...patterns, "otel/store"], args)).toMatchObject({ code: 0 });
  expect(await entriesWith(client, `${name}word`)).toBe(0);
  expect(await eraseIn(patterns, args)).toMatchObject({ code: 0 });
});

test("a tenant's erasure does not scan its neighbours for log records", async () => {
  for (const tenant of ["acme", "acme-two"])
    await client.append(`${tenant}/chat`, "message", { role: "user", content: "Hello", user_id: "tenant" });
  using scans = spyOn(ServerErasurePort.prototype, "recordsOf");
  expect(await eraseIn(["acme/*"], "--user tenant --prefix acme/")).toMatchObject({ code: 0 });
  expect(scans.mock.calls.map(([, prefix]) => prefix)).not.toContain("acme");
});

test("the token learns nothing of another service's traces with the same ids", async () => {
  await sendWithoutPointer("same", "bank");
  await client.append("otel/shop/same", "message", { role: "user", content: "Hello" });
  await client.erase("otel/shop/same", "all");
  for (const args of ["--conversation otel/shop/same", "--user same --prefix otel/shop/", "--user same"]) {
    const { code, out, err } = await eraseIn(["otel/shop/*"], args);
    expect([code, /bank|traces/.test(out + err)]).toEqual([0, false]);
  }
  expect(await entriesWith(client, "sameword")).toBeGreaterThan(0);
});

test("a list that the token cannot complete says which scopes traces need", async () => {
  await send(
    url,
    turnOf({ trace: "live", conversation: "live", word: "live", user: "live", service: "bar" }),
  );
  expect(await eraseIn(["otel/bar/*"], "--user live --prefix otel/bar/")).toMatchObject({
    code: 1,
    err: expect.stringContaining("otel/traces/*"),
  });
});

test("a terminal shows the missing scope before it asks", async () => {
  await send(url, turnOf({ trace: "asked", conversation: "asked", word: "askedword" }));
  const { token } = await client.access.issue("backend", [
    "read:otel/shop/*",
    "read:otel/traces/*",
    "erase:*",
  ]);
  const options = { env: { CONVERGE_LEDGER_TOKEN: token }, isTerminal: true, input: "n\n" };
  const { err } = await cli(url, ["erase", "--conversation", "otel/shop/asked"], options);
  expect(err).toMatch(/incomplete: no scope to read otel\/shop,.*\[y\/N\] nothing was erased/s);
});

test("a user's conversation behind another service's in a shared trace is noticed", async () => {
  for (const service of ["first", "second"])
    await send(
      url,
      turnOf({ trace: "behind", conversation: service, word: "behind", user: service, service }),
    );
  await client.erase("otel/second/second", "all");
  expect(await eraseIn(["otel/second/*"], "--user second --prefix otel/second/")).toMatchObject({
    code: 1,
    err: expect.stringContaining("the user has spans in traces"),
  });
});

test("a message in place of the pointers does not hide the traces", async () => {
  await sendWithoutPointer("plain", "desk");
  await client.append("otel/desk/plain", "message", { role: "user", content: "Hello" });
  expect(await eraseIn(["otel/desk/*"], "--conversation otel/desk/plain")).toMatchObject({
    code: 1,
    err: expect.stringContaining("otel/desk/plain has spans in traces"),
  });
});

test("a token that may not erase learns nothing of a user from hidden traces", async () => {
  await sendWithoutPointer("reader", "kiosk");
  const { token } = await client.access.issue("reader", ["read:otel/kiosk/*"]);
  const { gaps } = await createLedgerClient({ url, token }).eraseUser("reader", {
    prefix: "otel/kiosk/",
    dryRun: true,
  });
  expect(gaps).toEqual([]);
});
