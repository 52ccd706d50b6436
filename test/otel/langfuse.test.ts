import { afterAll, beforeAll, expect, test } from "bun:test";
import { bearer, type GuardedServer, startGuarded } from "../access/guarded-server.ts";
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
