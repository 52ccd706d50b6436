import { afterAll, beforeAll, expect, test } from "bun:test";
import { existsSync, statSync } from "node:fs";
import { ticketText } from "../../src/record/access/ticket-text.ts";
import { newToken, parseToken } from "../../src/record/access/token-text.ts";
import { ContextService } from "../../src/gen/converge/context/v1/context_pb.ts";
import { DiscoveryService } from "../../src/gen/converge/ledger/v1/discovery_pb.ts";
import { LedgerService } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import {
  answers,
  bearer,
  clientOf,
  cookieFor,
  type GuardedServer,
  idOf,
  outcome,
  firstToken,
  savedTokens,
  startGuarded,
  statusWith,
} from "./guarded-server.ts";

let server: GuardedServer;
beforeAll(async () => {
  server = await startGuarded("--cors-origin", "https://page.example", "--log-level", "debug");
  for (const id of ["team/a", "team/b", "secret"]) await server.admin.append(id, "k", "x");
});
afterAll(() => server[Symbol.asyncDispose]());

const ask = (path: string, headers: Record<string, string> = {}, init: RequestInit = {}): Promise<Response> =>
  fetch(`${server.url}${path}`, { headers, ...init });

async function status(...request: Parameters<typeof ask>): Promise<number> {
  const answer = await ask(...request);
  await answer.body?.cancel();
  return answer.status;
}

test("the first token is not printed, but saved for its owner alone, and used by commands", async () => {
  expect(server.stdout() + server.stderr()).not.toContain("cvl_");
  expect(server.stdout()).toContain(`the admin token is in ${server.data}/admin.token`);
  expect(statSync(`${server.data}/admin.token`).mode & 0o777).toBe(0o600);
  const env = { CONVERGE_LEDGER_DATA: server.data, CONVERGE_LEDGER_URL: server.url };
  const run = async (args: string): Promise<string> =>
    (await runExecutable(["token", ...args.split(" ")], { env })).stdout;
  const token = (await run("new planner --allow read:team/* --expires 30d")).trim();
  expect(await run(`revoke ${idOf(token)} --in 1h`)).toContain("\tplanner\tvalid\t");
  expect(await run(`revoke ${token}`)).toContain("\trevoked\t");
  expect(await run("ls")).toMatch(
    /^\w+\tadmin\tvalid\tnever\tserver\t.*\n\w+\tplanner\trevoked\t\S+\tadmin \(\w+\)\tread:team\/\*\n/,
  );
  expect(await run("whoami")).toContain("\tadmin\tnever\tread:*");
});

test("an entry names its author, which a retry ignores and a client cannot state", async () => {
  const token = await server.issue("append:by");
  await clientOf(server, token).append("by", "k", "x", { idempotencyKey: "one" });
  expect((await server.admin.append("by", "k", "x", { idempotencyKey: "one" })).duplicate).toBe(true);
  const headers = {
    ...bearer(server.adminToken),
    accept: "application/x-ndjson",
    "content-type": "application/x-ndjson",
  };
  const body = await (await ask("/v1/contexts/by/entries", headers)).text();
  expect(body).toContain(`"converge-ledger/by":"agent (${idOf(token)})"`);
  expect(await status("/v1/contexts/again/entries", headers, { method: "POST", body })).toBe(201);
  const metadata = { "converge-ledger/by": "another" };
  expect(await outcome(server.admin.append("by", "k", "x", { metadata }))).toBe("METADATA_NAME_RESERVED");
});

test("a revocation ends open streams on every protocol", async () => {
  const token = await server.issue("read:team/*", "append:team/*");
  const request = { contextId: "team/a", entries: [{ key: "k" }] };
  const methods = [
    ContextService.method.watch,
    LedgerService.method.watchContexts,
    LedgerService.method.followContexts,
    DiscoveryService.method.join,
  ];
  const streams = [
    ...server.ways.flatMap(([, way]) => methods.map((method) => answers(way, method, token, [request]))),
    ...server.ways
      .slice(0, 3)
      .map(([, way]) =>
        answers(way, LedgerService.method.appendStream, token, [request, new Promise(() => {})]),
      ),
  ];
  await Promise.all(streams.map((stream) => stream.next()));
  const events = await ask("/v1/contexts/team/a/watch", bearer(token));
  const followed = await ask("/v1/watch", bearer(token));
  await server.admin.access.revoke(idOf(token));
  expect(await followed.text()).toMatch(/event: cursor.*\n: [^\n]*revoked[^\n]*\n\n$/s);
  expect(await Promise.all(streams.map((stream) => outcome(Array.fromAsync(stream))))).toEqual(
    streams.map(() => "TOKEN_REVOKED"),
  );
  expect(await events.text()).toMatch(/caught up.*\n: [^\n]*revoked[^\n]*\n\n$/s);
});

test("a revocation for later ends a stream then", async () => {
  const token = await server.issue("read:team/*");
  const events = await ask("/v1/contexts/team/a/watch", bearer(token));
  await server.admin.access.revoke(idOf(token), { inSeconds: 1 });
  await server.admin.access.revoke(idOf(token), { inSeconds: 3600 });
  expect(await events.text()).toContain("caught up");
});

test("AppendStream checks each message", async () => {
  const token = await server.issue("append:team/*");
  const requests = ["team/a", "secret", "team/b"].map((contextId) => ({
    contextId,
    entries: [{ key: "k" }],
  }));
  for (const [, way] of server.ways.filter(([name]) => !name.includes("Web")))
    expect(
      await Array.fromAsync(answers(way, LedgerService.method.appendStream, token, requests)),
    ).toMatchObject(["appended", "error", "appended"].map((kind) => ({ result: { case: kind } })));
});

test("lists, watches of many contexts and the log of logs name only what may be read", async () => {
  const token = await server.issue("read:team/b", "read:team/c*");
  const listed = await (await ask("/v1/contexts", bearer(token))).text();
  expect(listed.match(/team\/\w|secret/g)).toEqual(["team/b"]);
  const seen = new Set<string>();
  for await (const item of clientOf(server, token).watchAll({ prefix: "" })) {
    if (!("contextId" in item)) continue;
    if (seen.size === 0) for (const id of ["secret/new", "team/c"]) await server.admin.append(id, "k", "x");
    if (seen.add(item.contextId).has("team/c")) break;
  }
  expect([...seen]).toEqual(["team/b", "team/c"]);
  for (const path of ["/tlog/node/tile/entries/000.p/1", "/v1/contexts/secret", "/v1/contexts/absent"])
    expect(await status(path, bearer(token))).toBe(403);
  expect(await (await ask("/readyz")).text()).toBe("[+]server ok\n");
});

test("grant gives no more than its own scopes and lifetime, and leaves wider tokens alone", async () => {
  const lead = await server.admin.access.issue("lead", ["grant", "read:own/*"], { expiresInSeconds: 3600 });
  const { access } = clientOf(server, lead.token);
  for (const scope of ["read:own*", "append:own/a", "operate"])
    expect(await outcome(access.issue("x", [scope]))).toBe("SCOPE_MISSING");
  expect(await outcome(access.issue("x", ["read:own/a"], { expiresInSeconds: 3601 }))).toBe("GRANT_EXCEEDED");
  const child = await access.issue("child", ["read:own/a*"]);
  expect(child.info?.expiresAtNs).toBe(lead.info?.expiresAtNs);
  expect((await Array.fromAsync(access.tokens(), ({ name }) => name)).sort()).toEqual(["child", "lead"]);
  expect(await outcome(access.revoke(idOf(server.adminToken)))).toBe("GRANT_EXCEEDED");
  expect(await outcome(access.revoke(idOf(child.token)))).toBe("OK");
});

test("a narrow token has at most 1,000 valid descendants, which can be revoked with it", async () => {
  await using own = await startGuarded();
  const issue = (token: string) => clientOf(own, token).access.issue("t", ["grant"]);
  const { token: first } = await issue(own.adminToken);
  const { token: second } = await issue(first);
  const revoke = (...flags: string[]) =>
    runExecutable(["token", "revoke", first, "--url", own.url, ...flags], {
      env: { CONVERGE_LEDGER_DATA: own.data },
    });
  const unchosen = await revoke();
  expect(unchosen.code).toBe(1);
  expect(unchosen.stderr).toMatch(new RegExp(`${idOf(second)}.*--descendants.*--keep-descendants`, "s"));
  const both = { descendants: true, keepDescendants: true };
  expect(await outcome(own.admin.access.revoke(idOf(first), both))).toBe("PARAMETER_INVALID");
  await revoke("--descendants", "--in", "1h");
  const late = await issue(second);
  expect(late.info?.revokedAtNs).toBeGreaterThan(0n);
  const outcomes = [];
  for (let round = 0; round < 10; round += 1)
    outcomes.push(...(await Promise.all(Array.from({ length: 100 }, () => outcome(issue(late.token))))));
  expect(outcomes.filter((one) => one !== "OK")).toEqual(["TOKENS_TOO_MANY", "TOKENS_TOO_MANY"]);
  await issue((await issue(own.adminToken)).token);
  await revoke("--keep-descendants");
  expect(await outcome(issue(second))).toBe("TOKENS_TOO_MANY");
  await revoke("--descendants");
  expect(await outcome(issue(late.token))).toBe("TOKEN_REVOKED");
  const all = await Array.fromAsync(own.admin.access.tokens());
  expect(all.filter(({ revokedAtNs }) => revokedAtNs === 0n)).toHaveLength(3);
}, 60_000);

test.each(["converge-ledger/access", "converge-ledger/new"])("no scope changes %s", async (contextId) => {
  for (const [method, fields] of Object.entries({
    "context.v1.ContextService/Append": { key: "issued" },
    "context.v1.ContextService/Load": {},
    "ledger.v1.ErasureService/Erase": { whole: true },
  })) {
    const headers = { ...bearer(server.adminToken), "content-type": "application/json" };
    const answer = await ask(`/converge.${method}`, headers, {
      method: "POST",
      body: JSON.stringify({ contextId, ...fields }),
    });
    expect(await answer.text()).toMatch(/CONTEXT_ID_RESERVED|CONTEXT_NOT_FOUND/);
  }
});

test("a ticket reads one context, and ends with its token", async () => {
  const token = await server.issue("read:team/*", "append:team/*");
  const { ticket } = await clientOf(server, token).access.ticket("team/a");
  const watch = (id: string, shown: string): Promise<number> =>
    status(`/v1/contexts/${id}/watch?ticket=${shown}`);
  expect([
    await watch("team/a", ticket),
    await watch("team/b", ticket),
    await watch("team/a", token),
  ]).toEqual([200, 403, 401]);
  expect(await watch("secret", ticketText(parseToken(token), "secret", Date.now() + 60_000))).toBe(403);
  expect(await watch("team/a", ticketText(parseToken(token), "team/a", Date.now()))).toBe(401);
  expect(await outcome(clientOf(server, ticket).append("team/a", "k", "x"))).toBe("SCOPE_MISSING");
  expect(await outcome(clientOf(server, ticket).access.ticket("team/a"))).toBe("TICKET_NEEDS_TOKEN");
  await server.admin.access.revoke(idOf(token));
  expect(await watch("team/a", ticket)).toBe(401);
});

test("a cookie serves pages of the server alone, and ends with its token", async () => {
  const token = await server.issue("read:team/*");
  const given = (await ask("/v1/session", bearer(token), { method: "POST" })).headers.get("set-cookie") ?? "";
  expect(given).toEndWith("HttpOnly; SameSite=Strict");
  expect(given).not.toContain(parseToken(token).secret);
  const read = (headers = {}): Promise<number> =>
    status("/v1/contexts/team/a", { cookie: `a=b; ${given.split(";")[0]}`, ...headers });
  expect([
    await read({ origin: server.url }),
    await read({ origin: "https://page.example" }),
    await read({ "sec-fetch-site": "same-site" }),
  ]).toEqual([200, 401, 401]);
  await server.admin.access.revoke(idOf(token));
  expect(await read()).toBe(401);
});

test("a cookie makes no ticket, and is signed out also beside a token", async () => {
  const token = await server.issue("read:team/*");
  const cookie = await cookieFor(server, token);
  const value = cookie.slice(cookie.indexOf("=") + 1);
  expect(await outcome(clientOf(server, value).access.ticket("team/a"))).toBe("TICKET_NEEDS_TOKEN");
  const answer = await ask("/v1/session", { ...bearer(token), cookie }, { method: "DELETE" });
  expect(answer.headers.get("set-cookie")).toContain("Max-Age=0");
  expect(await statusWith(server, cookie)).toBe(401);
  expect(await outcome(clientOf(server, value).access.whoAmI())).toBe("TOKEN_REVOKED");
});

test("a preflight needs no token, and allows one", async () => {
  const headers = {
    origin: "https://page.example",
    "access-control-request-method": "POST",
    "access-control-request-headers": "authorization",
  };
  const answer = await ask("/converge.context.v1.ContextService/Append", headers, { method: "OPTIONS" });
  expect([answer.status, answer.headers.get("access-control-allow-headers")]).toEqual([204, "authorization"]);
});

test("a refusal does not wait for the end of a body", async () => {
  const body = new ReadableStream({ start: (controller) => controller.enqueue(new Uint8Array(100_000)) });
  expect(
    await status(
      "/converge.context.v1.ContextService/Load",
      { "content-type": "application/proto" },
      { method: "POST", body },
    ),
  ).toBe(401);
});

test("refusals of known tokens are recorded, others only counted, and no secret is kept or logged", async () => {
  const [token, unknown] = [await server.issue("read:team/*"), newToken()];
  for (const text of [unknown.text, token]) await status("/metrics", bearer(text));
  const read = async (path: string): Promise<string> =>
    await (await ask(path, bearer(server.adminToken))).text();
  const trail = (): Promise<string> => read("/v1/contexts/converge-ledger/access/entries?last=500");
  await until("the refusal is recorded", async () =>
    (await trail()).includes(`"id":"${idOf(token)}","name":"agent","count":1`),
  );
  expect((await trail()) + server.stderr()).not.toMatch(
    new RegExp(`cvl_|${unknown.id}|${parseToken(token).secret}`),
  );
  expect(await read("/metrics")).toContain('access_refused_total{reason="TOKEN_UNKNOWN"}');
});

test("a server on loopback is open; tokens and revocations outlast restarts; --auth off is the way back in", async () => {
  await using open = await startServerProcess();
  const { data } = open;
  for (const authorization of ["Basic YTpi", "Bearer foreign"])
    expect(
      await (await fetch(`${open.url}/v1/contexts`, { headers: { authorization } })).json(),
    ).toMatchObject({ contexts: [] });
  expect(existsSync(`${data}/admin.token`)).toBe(false);
  expect(existsSync(`${data}/admin.port`)).toBe(false);
  await open.kill();
  await using first = await startServerProcess({
    data,
    flags: ["--allow-host", "ledger.example", "--auth", "remote"],
  });
  const lost = await firstToken(first);
  await clientOf(first, lost).access.revoke(idOf(lost));
  await first.kill();
  await using off = await startServerProcess({ data, flags: ["--auth", "off"] });
  const { token } = await clientOf(off, lost).access.issue("admin", ["grant"]);
  await off.kill();
  await using again = await startServerProcess({ data, flags: ["--insecure", "--auth", "always"] });
  expect(
    await Promise.all(["", lost, token].map((text) => outcome(clientOf(again, text).access.whoAmI()))),
  ).toEqual(["TOKEN_MISSING", "TOKEN_REVOKED", "OK"]);
  expect(savedTokens(again)).toEqual([lost]);
  expect(again.stdout()).toMatch(/admin.token is revoked; .*keygen --admin-token/);
  await Bun.write(`${data}/admin.token`, token);
  const env = { CONVERGE_LEDGER_DATA: data };
  expect((await runExecutable(["token", "whoami", "--url", again.url], { env })).stdout).toContain(
    idOf(token),
  );
  again.signal("SIGTERM");
  await again.exited;
  expect(existsSync(`${data}/admin.port`)).toBe(false);
});
