/** The server accepts what its description allows, and answers what it describes. */

import { afterAll, beforeAll, expect, test } from "bun:test";
import * as fc from "fast-check";
import { readableMark } from "../../../src/core/erasure.ts";
import { parseTime } from "../../../src/core/time-text.ts";
import { pastTime, schemas } from "../../../src/api/rpc/http/rest/openapi-schemas.ts";
import { type Listening, startListeners } from "../../support/ledger-listeners.ts";

interface Operation {
  readonly parameters: readonly { readonly name: string }[];
  readonly requestBody: { readonly required: boolean; readonly content: object };
}

const entries = "/v1/contexts/{context}/entries";
let server: Listening;
let paths: Record<string, Record<string, Operation>>;

beforeAll(async () => {
  server = await startListeners();
  ({ paths } = (await (await ask("/v1/openapi.json")).json()) as { paths: typeof paths });
});
afterAll(() => server[Symbol.asyncDispose]());

function ask(path: string, init?: RequestInit): Promise<Response> {
  return fetch(`http://127.0.0.1:${server.httpPort}${path}`, init);
}

function post(path: string, type: string, body: string): Promise<Response> {
  return ask(path, { method: "POST", headers: { "content-type": type }, body });
}

function parameter(method: string, name: string): unknown {
  return paths[entries]?.[method]?.parameters.find((one) => one.name === name);
}

test("parameters are described as the routes take them", () => {
  expect(parameter("get", "after")).toMatchObject({
    schema: { anyOf: [{ type: "integer" }, { type: "string" }] },
  });
  expect(parameter("get", "since")).toMatchObject({ schema: pastTime });
  expect(parameter("get", "context")).toMatchObject({
    schema: { minLength: 1, pattern: expect.any(String) },
  });
  expect(parameter("post", "key")).toMatchObject({ required: true, schema: { minLength: 1 } });
});

test("an append takes each described type of body, and none", async () => {
  const { required, content = {} } = paths[entries]?.["post"]?.requestBody ?? {};
  expect([required, "*/*" in content]).toEqual([false, false]);
  const path = "/v1/contexts/types/entries?key=k";
  expect((await ask(path, { method: "POST" })).status).toBe(201);
  for (const type of Object.keys(content)) expect((await post(path, type, "{}")).status).toBe(201);
});

test("metadata is taken as generated clients write it", async () => {
  expect(parameter("post", "meta")).toMatchObject({ style: "deepObject" });
  await post("/v1/contexts/meta/entries?key=k&meta%5Bagent%5D=planner", "text/plain", "x");
  expect(await (await ask("/v1/contexts/meta/entries")).json()).toMatchObject({
    entries: [{ metadata: { agent: "planner" } }],
  });
});

test("every described time is read, and the calendar is the same", async () => {
  const pattern = new RegExp(String(pastTime["pattern"]));
  await fc.assert(fc.property(fc.stringMatching(pattern), (text) => parseTime(text, 0) !== undefined));
  await fc.assert(
    fc.property(fc.stringMatching(/^(1900|2000|202\d)-(0\d|1[0-3])-(00|01|2[89]|3[012])$/), (date) => {
      expect(pattern.test(date)).toBe(parseTime(date, 0) !== undefined);
    }),
    { numRuns: 1000 },
  );
});

test("the fields of refusals and of erased entries are described", async () => {
  const ofLine = await post("/v1/contexts/c/entries?key=k", "application/x-ndjson", "{");
  const ofCursor = await ask("/v1/contexts/c/entries?after=5-0123456789abcdef");
  const fields = Object.keys({
    ...((await ofLine.json()) as object),
    ...((await ofCursor.json()) as object),
  });
  expect(fields).toContainValues(["line", "appended", "sequence"]);
  expect(schemas.Problem.properties).toContainKeys(fields);
  const mark = {
    erasedAtNs: 0n,
    by: "",
    reason: "",
    recordSequence: 2n,
    retryHash: new Uint8Array(0),
    checksum: new Uint8Array(0),
  };
  expect(Object.keys(readableMark(mark))).toEqual(Object.keys(schemas.Erased.properties));
});

test("/mcp answers a client that accepts any type", async () => {
  const answer = await post("/mcp", "application/json", '{"jsonrpc":"2.0","id":1,"method":"ping"}');
  expect([answer.status, await answer.text()]).toEqual([200, expect.stringContaining('"result"')]);
});
