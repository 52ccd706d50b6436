/** Two projects of Phoenix are two applications, also under one service name. */

import { afterAll, beforeAll, expect, test } from "bun:test";
import { fromJson } from "../../src/api/otel/from-json.ts";
import { layOut, listingsOf } from "../../src/api/otel/layout.ts";
import type { Steps } from "../../src/api/otel/message.ts";
import { traces } from "../../src/api/otel/schema.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { typeName } from "../../src/core/readable-payload.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { post } from "../adapters/otel/requests.ts";
import { type InProcessServer, startInProcessServer } from "../support/in-process-server.ts";
import { expectProjectsApart, inProject, turnOf } from "./project-turns.ts";

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);

let server: InProcessServer;
let client: LedgerClient;

beforeAll(async () => {
  server = await startInProcessServer(workerUrl, { drainMs: "0" });
  client = createLedgerClient({ url: server.url, attemptsMax: 1 });
});
afterAll(() => server[Symbol.asyncDispose]());

/** Returns the number of spans that were new. */
async function send(prefix: string, body: string, headers: object = {}): Promise<number> {
  const answer = await post(`${server.url}/v1/traces`, body, { "ledger-prefix": prefix, ...headers });
  expect(await answer.json()).toEqual({});
  return Number(answer.headers.get("ledger-added"));
}

async function chatsUnder(prefix: string): Promise<string[]> {
  const { conversations, gaps } = await client.conversations({ prefix, byId: true });
  expect(gaps).toEqual([]);
  return conversations.map(({ id, user, turns }) => `${id.slice(prefix.length)} ${user} ${turns}`);
}

test.each([
  ["unknown_service:python", { "service.name": "unknown_service:python" }],
  ["api", { "service.name": "api" }],
  ["unknown_service", {}],
])("two projects of the service %s keep their chats apart, also in an erasure", async (service, resource) => {
  const prefix = `apart-${service.length}/`;
  await send(prefix, turnOf("customer", { ...resource, ...inProject("shop") }));
  await send(prefix, turnOf("employee", { ...resource, ...inProject("staff") }));
  await send(prefix, turnOf("customer", { ...resource, ...inProject("shop") }));
  expect(await chatsUnder(prefix)).toEqual([`${service}/17 customer 2`, `${service}@staff/17 employee 1`]);

  await client.eraseUser("customer", { prefix });
  expect(await chatsUnder(prefix)).toEqual([`${service}@staff/17 employee 1`]);
  // The service's name stays with the first project, although nothing of that is left.
  await send(prefix, turnOf("employee", { ...resource, ...inProject("staff") }));
  expect(await chatsUnder(prefix)).toEqual([`${service}@staff/17 employee 2`]);
});

test("the header names the project, and comes before the attribute", async () => {
  const api = { "service.name": "api" };
  await send("header/", turnOf("customer", api), { "x-project-name": "shop" });
  const body = turnOf("employee", { ...api, ...inProject("shop") });
  const added = [];
  for (const _ of ["first", "retry"]) added.push(await send("header/", body, { "x-project-name": "staff" }));
  expect(added).toEqual([1, 0]);
  expect(await chatsUnder("header/")).toEqual(["api/17 customer 1", "api@staff/17 employee 1"]);
  const { conversations } = await client.conversations({ prefix: "header/", agent: "shop" });
  expect(conversations.map(({ id }) => id)).toEqual(["header/api/17"]);
});

test("projects that begin at the same time are apart", () =>
  expectProjectsApart(client, [server.url, server.url, server.url]));

test("spans that an earlier version has stored under one id stay there, also when they are sent again", async () => {
  const bodies = ["shop", "staff"].map((name) => turnOf("customer", inProject(name)));
  for (const body of bodies) await storeAsReleased("earlier/", body);
  const added = [];
  for (const body of bodies) added.push(await send("earlier/", body));
  expect(added).toEqual([0, 0]);
  expect(await chatsUnder("earlier/")).toEqual(["unknown_service/17 customer 2"]);
  expect(await Array.fromAsync(client.list({ prefix: "earlier/unknown_service@" }))).toEqual([]);
});

/** Stores a request as a receiver does that knows no projects. */
async function storeAsReleased(prefix: string, body: string): Promise<void> {
  const message = resultOf(fromJson(encodeUtf8(body), traces.request, Infinity));
  const destinations = resultOf(layOut(message, traces, prefix, { reject() {} }, Infinity));
  for (const { contextId, items } of [...destinations, ...listingsOf(destinations)])
    await client.appendBatch(
      contextId,
      items.map(({ key, payload, stamp }) => ({
        key,
        payload,
        metadata: { [typeName]: "application/json" },
        idempotencyKey: stamp,
      })),
    );
}

function resultOf<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}
