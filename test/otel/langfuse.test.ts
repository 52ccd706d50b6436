import { afterAll, beforeAll, expect, test } from "bun:test";
import { bearer, clientOf, outcome, type GuardedServer, startGuarded } from "../access/guarded-server.ts";
import { newId, post, span, spansOf, stored } from "../adapters/otel/requests.ts";

const path = "/api/public/otel/v1/traces";
let server: GuardedServer;
beforeAll(async () => {
  server = await startGuarded("--cors-origin", "http://localhost:3000");
});
afterAll(() => server[Symbol.asyncDispose]());

const basic = (secret: string) => ({ authorization: `Basic ${btoa(`pk-lf-1:${secret}`)}` });

async function send(headers: object, to = path, traceId = newId()): Promise<number> {
  return (await post(server.url + to, spansOf("shop", [span(traceId, "turn")]), headers)).status;
}

test("Langfuse's path takes a token as the secret key, or as a bearer token", async () => {
  const [token, traceId] = [await server.issue("append:otel/*"), newId()];
  for (const headers of [basic(token), bearer(token), { ...basic(token), origin: "http://localhost:3000" }])
    expect(await send(headers, path, traceId)).toBe(200);
  expect(await stored(server.admin, `otel/traces/${traceId}`, "name")).toEqual(["turn", "turn", "turn"]);
});

test("a wrong secret key is refused", async () => {
  const wrong = [
    {},
    basic(""),
    basic("sk-lf-1"),
    basic(`${server.adminToken}x`),
    { authorization: "Basic %" },
  ];
  for (const headers of wrong) expect(await send(headers)).toBe(401);
  expect(await send(basic(await server.issue("read:*")))).toBe(403);
});

test("basic authentication opens no other path", async () => {
  const headers = basic(server.adminToken);
  expect(await send(headers, "/v1/traces")).toBe(401);
  expect((await fetch(`${server.url}/v1/contexts`, { headers })).status).toBe(401);
  expect(await send(headers, "/api/public/otel/v1/contexts")).toBe(404);
});

async function ask(
  route: string,
  headers: object = {},
): Promise<[status: number, body: Record<string, unknown>]> {
  const answer = await fetch(`${server.url}/api/public/${route}`, { headers: { ...headers } });
  return [answer.status, (await answer.json()) as Record<string, unknown>];
}

/** Returns where the link leads that the SDKs build, when a stranger opens it. */
async function targetOfLink(project: string, traceId: string): Promise<string> {
  const link = `${server.url}/project/${project}/traces/${traceId}`;
  const location = (await fetch(link, { redirect: "manual" })).headers.get("location") ?? "";
  return decodeURIComponent(new URL(location, link).pathname);
}

test.each([
  ["append:*", "", "otel/"],
  ["append:otel/*", "", "otel/"],
  ["append:acme/*", "acme/shop", "acme/shop/"],
  ["append:*", "../a%2F?#/", "../a%2F?#/"],
  ["append:acme/*", "", "acme/otel/"],
  ["append:acme/otel/*", "", "acme/otel/"],
  ["append:acme/traces/*", "", "acme/"],
])("with %s and the prefix %j, the project's links lead below %s", async (scope, given, prefix) => {
  const [status, { data }] = await ask("projects", {
    ...basic(await server.issue(scope)),
    "ledger-prefix": given,
  });
  const named = { id: expect.stringMatching(/^[\w-]+$/), name: expect.any(String) };
  const [{ id }] = data as [{ id: string }];
  expect([status, data]).toEqual([200, [{ ...named, organization: named, metadata: {} }]]);
  const traceId = newId();
  expect(await targetOfLink(id, traceId)).toBe(`/console/c/${prefix}traces/${traceId}`);
});

test("a link with the id of another project leads below the default prefix", async () => {
  const traceId = newId();
  expect(await targetOfLink("clx7", traceId.toUpperCase())).toBe(`/console/c/otel/traces/${traceId}`);
  expect((await fetch(`${server.url}/project/otel/traces/7`)).status).toBe(404);
});

test("a key that cannot send traces has no project", async () => {
  const tenant = basic(await server.issue("append:acme/*", "read:*"));
  expect(await ask("projects", basic("sk-lf-1"))).toMatchObject([401, { reason: "TOKEN_MALFORMED" }]);
  for (const headers of [basic(await server.issue("read:*")), { ...tenant, "ledger-prefix": "other/" }])
    expect(await ask("projects", headers)).toMatchObject([403, { reason: "SCOPE_MISSING" }]);
});

test("health needs no key, and the rest of Langfuse's API is not found", async () => {
  expect(await ask("health")).toEqual([200, { status: "OK", version: "converge-ledger" }]);
  const headers = basic(await server.issue("append:otel/*"));
  for (const route of ["v2/prompts/greeting", "v2/datasets/orders", `traces/${newId()}`])
    expect(await ask(route, headers)).toMatchObject([
      404,
      { detail: expect.stringContaining("Langfuse's API") },
    ]);
});

test("a score needs only the scope to append below its prefix", async () => {
  const headers = basic(await server.issue("append:acme/*"));
  const body = JSON.stringify([{ traceId: newId(), name: "relevance", value: 1 }]);
  const statusWith = async (own: object) => (await post(`${server.url}/api/public/scores`, body, own)).status;
  expect(await statusWith(basic("sk-lf-1"))).toBe(401);
  expect(await statusWith(headers)).toBe(403);
  expect(await statusWith({ ...headers, "ledger-prefix": "acme/otel/" })).toBe(202);
});

test("a token for one context neither sees nor adds its feedback, but erases it with the context", async () => {
  const id = "acme/chat";
  await server.admin.append(id, "message", { role: "user", content: "Hello." });
  await clientOf(server, await server.issue("read:acme/*", "append:acme/*")).addFeedback(id, {
    thumb: "down",
  });
  const narrow = clientOf(server, await server.issue(`read:${id}`, `append:${id}`, `erase:${id}`));
  expect(await narrow.feedback(id)).toEqual([]);
  expect((await narrow.conversations()).conversations.map(({ feedback }) => feedback)).toEqual([undefined]);
  expect(await outcome(narrow.addFeedback(id, { thumb: "up" }))).toBe("SCOPE_MISSING");
  await narrow.erase(id, "all");
  expect(await Array.fromAsync(server.admin.list({ prefix: id }))).toEqual([]);
});
