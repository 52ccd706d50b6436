import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { Validator } from "@seriousme/openapi-schema-validator";
import * as fc from "fast-check";
import { limits } from "../../../src/core/limits.ts";
import { append as appendTo } from "../../support/ledger-world.ts";
import { type Listening, startListeners } from "../../support/ledger-listeners.ts";

let server: Listening;
let base: string;

beforeAll(async () => {
  server = await startListeners({ corsOrigins: ["https://allowed.example"] });
  base = `http://127.0.0.1:${server.httpPort}`;
});
afterAll(() => server[Symbol.asyncDispose]());

type Json = Record<string, unknown>;

interface Operation {
  readonly responses: Readonly<Record<string, { readonly content?: Json }>>;
}

interface Answer {
  readonly status: number;
  readonly body: Json;
  readonly headers: Headers;
}

async function ask(path: string, init: RequestInit = {}): Promise<Answer> {
  const response = await fetch(`${base}${path}`, init);
  return { status: response.status, body: (await response.json()) as Json, headers: response.headers };
}

function post(path: string, body: string | Uint8Array<ArrayBuffer>, headers: Record<string, string> = {}) {
  // What curl sends with -d.
  const type = { "content-type": "application/x-www-form-urlencoded" };
  return ask(path, { method: "POST", body, headers: { ...type, ...headers } });
}

async function entriesOf(path: string): Promise<Json[]> {
  return (await ask(path)).body["entries"] as Json[];
}

async function filled(contextId: string, count: number): Promise<string> {
  for (let i = 1; i <= count; i += 1)
    await appendTo(server.ledger, contextId, {
      key: i % 3 === 0 ? "third" : "other",
      payload: Buffer.from(`${i}`),
    });
  return `/v1/contexts/${encodeURIComponent(contextId)}/entries`;
}

const sequencesOf = (entries: readonly Json[]): unknown[] => entries.map(({ sequence }) => sequence);

describe("POST /v1/contexts/{context}/entries", () => {
  test.each([
    ["JSON as curl sends it", '{"a":1}', {}, { json: { a: 1 } }],
    ["text as curl sends it", "a=b & c", {}, { text: "a=b & c" }],
    ["JSON", " 12 ", { "content-type": "application/json" }, { json: 12 }],
    ["JSON that is to be text", '{"a":1}', { "content-type": "text/plain" }, { text: '{"a":1}' }],
    ["bytes", new Uint8Array([0, 255]), {}, { payload: "AP8=" }],
    ["bytes of a type", "GIF", { "content-type": "image/gif" }, { payload: "R0lG" }],
    ["nothing", "", {}, { text: "" }],
  ])("stores %s, and the list shows it so", async (name, body, headers, shown) => {
    const path = `/v1/contexts/${encodeURIComponent(`stored ${name}`)}/entries`;
    const { status, body: receipt, headers: told } = await post(`${path}?key=facts`, body, headers);
    expect([status, told.get("location")]).toEqual([201, `${path}/1`]);
    const [entry] = await entriesOf(path);
    expect(entry).toMatchObject({ ...receipt, sequence: 1, key: "facts", ...shown });
    const stored = await fetch(`${base}${path}/1`);
    expect(await stored.bytes()).toEqual(Uint8Array.from(Buffer.from(body)));
    expect(stored.headers.get("content-type")).toMatch(/^[\w]+\/[\w-]+/);
  });

  test("keeps JSON as it was written, also what JavaScript cannot hold", async () => {
    const text = '{"big": 12345678901234567890,\r\n"a": 1e400, "a": "\\ud800"}';
    await post("/v1/contexts/exact/entries?key=k", text);
    const list = await (await fetch(`${base}/v1/contexts/exact/entries`)).text();
    expect(list).toContain(`"json":${text.replace("\r\n", " ")}`);
  });

  test("takes metadata from the query and from headers, and answers a retry with the same entry", async () => {
    const path = "/v1/contexts/meta/entries";
    const send = () =>
      post(`${path}?key=k&meta.Agent=planner%20%C3%A4`, "x", {
        "ledger-meta-mood": "good",
        "idempotency-key": "once",
      });
    const [first, second] = [await send(), await send()];
    expect([first.status, second.status, second.body["duplicate"]]).toEqual([201, 200, true]);
    expect(second.body["id"]).toBe(first.body["id"]);
    const [entry] = await entriesOf(path);
    expect(entry?.["metadata"]).toEqual({ Agent: "planner ä", mood: "good" });
  });

  test("appends lines: all of them or none, each once however often they are sent", async () => {
    const path = "/v1/contexts/lines/entries";
    const lines = (text: string) =>
      post(`${path}?key=facts`, text, {
        "content-type": "application/x-ndjson",
        "idempotency-key": "import",
      });
    const bad = await lines('{"text":"a"}\n\n{"txt":"b"}\n');
    expect([bad.status, bad.body["reason"], bad.body["line"], bad.body["appended"]]).toEqual([
      ...[400, "LINE_MALFORMED", 3, 0],
    ]);
    const good = '\u{feff}{"text":"a"}\r\n\r\n{"json":{"b":2},"key":"own","metadata":{"m":"n"}}';
    expect(await lines(good)).toMatchObject({
      status: 201,
      body: { appended: 2, duplicates: 0, first: 1, last: 2 },
    });
    expect(await lines(good)).toMatchObject({ status: 200, body: { appended: 2, duplicates: 2 } });
    expect(await entriesOf(path)).toMatchObject([
      { key: "facts", text: "a" },
      { key: "own", json: { b: 2 }, metadata: { m: "n" } },
    ]);
  });

  test("gives the metadata of the request to each line that has none of that name", async () => {
    const path = "/v1/contexts/shared metadata/entries";
    const headers = { "content-type": "application/x-ndjson", "ledger-meta-run": "7" };
    await post(`${path}?key=k&meta.agent=planner`, '{}\n{"metadata":{"agent":"own"}}', headers);
    expect((await entriesOf(path)).map(({ metadata }) => metadata)).toEqual([
      { agent: "planner", run: "7" },
      { agent: "own", run: "7" },
    ]);
  });

  test("takes the lines that a list answers, into another context", async () => {
    const from = await filled("copied", 5);
    const accept = { accept: "application/x-ndjson" };
    const text = await (await fetch(`${base}${from}`, { headers: accept })).text();
    const to = "/v1/contexts/copy/entries";
    expect((await post(to, text, { "content-type": "application/x-ndjson" })).body["appended"]).toBe(5);
    const plain = (entries: Json[]): unknown[] => entries.map(({ key, text: payload }) => [key, payload]);
    expect(plain(await entriesOf(to))).toEqual(plain(await entriesOf(from)));
  });

  test("sends lines beyond one batch in several, and tells how far it came", async () => {
    const line = '{"text":"x"}\n';
    const headers = { "content-type": "application/x-ndjson" };
    const path = "/v1/contexts/many lines/entries?key=k";
    const { status, body } = await post(path, `${line.repeat(limits.batchEntriesMax)}${line}{}\n{`, headers);
    expect([status, body["line"], body["appended"]]).toEqual([400, 1003, 1000]);
    const broken = await post(path, Buffer.from([...Buffer.from(line), 0xff, 0x0a]), headers);
    expect([broken.status, broken.body["line"]]).toEqual([400, 2]);
  });

  test.each([
    ["no key", "", "x", {}, 400, "KEY_MISSING"],
    ["an unknown parameter", "?kye=a", "x", {}, 400, "PARAMETER_UNKNOWN"],
    ["a key twice", "?key=a&key=b", "x", {}, 400, "PARAMETER_INVALID"],
    ["JSON that is none", "?key=a", "{", { "content-type": "application/json" }, 400, "PAYLOAD_MALFORMED"],
    [
      "a form with files",
      "?key=a",
      "x",
      { "content-type": "multipart/form-data; boundary=x" },
      415,
      "CONTENT_TYPE_WRONG",
    ],
    ["a packed body", "?key=a", "x", { "content-encoding": "gzip" }, 415, "CONTENT_ENCODING_WRONG"],
    ["a name of metadata twice", "?key=a&meta.b=1&meta.b=2", "x", {}, 400, "PARAMETER_INVALID"],
    [
      "metadata that a header contradicts",
      "?key=a&meta.b=1",
      "x",
      { "ledger-meta-b": "2" },
      400,
      "PARAMETER_INVALID",
    ],
    ["a reserved name", "?key=a&meta.converge-ledger/x=1", "x", {}, 400, "METADATA_NAME_RESERVED"],
    [
      "a page of another origin",
      "?key=a",
      "x",
      { origin: "https://other.example" },
      403,
      "ORIGIN_NOT_ALLOWED",
    ],
    ["another site", "?key=a", "x", { "sec-fetch-site": "cross-site" }, 403, "ORIGIN_NOT_ALLOWED"],
    ["too large a payload", "?key=a", "x".repeat(limits.payloadBytesMax + 1), {}, 413, "PAYLOAD_TOO_LARGE"],
  ])("refuses %s in words, and stores nothing", async (_, query, body, headers, status, reason) => {
    const answer = await post(`/v1/contexts/refused/entries${query}`, body, headers);
    expect([answer.status, answer.body["reason"]]).toEqual([status, reason]);
    expect(answer.headers.get("content-type")).toBe("application/problem+json");
    expect(answer.body["remedy"]).toBeString();
    expect(await entriesOf("/v1/contexts/refused/entries")).toEqual([]);
  });

  test.each([
    { origin: "https://allowed.example", "sec-fetch-site": "cross-site" },
    { "sec-fetch-site": "same-origin", origin: "https://behind-a-proxy.example" },
    { "sec-fetch-site": "none" },
  ])("takes what pages may send: %p", async (headers) => {
    expect((await post("/v1/contexts/pages/entries?key=a", "x", headers)).status).toBe(201);
  });
});

describe("GET /v1/contexts/{context}/entries", () => {
  test("leads from page to page in either direction, whatever it is asked for", async () => {
    const path = await filled("pages of/entries", 23);
    const all = sequencesOf(await entriesOf(`${path}?limit=1000`));
    const asked = fc.record({
      limit: fc.integer({ min: 1, max: 9 }),
      key: fc.constantFrom("", "third"),
      order: fc.constantFrom("asc", "desc"),
      after: fc.nat({ max: 25 }),
    });
    await fc.assert(
      fc.property(asked, async ({ limit, key, order, after }) => {
        const found: unknown[] = [];
        const query = `limit=${limit}&order=${order}&after=${after}${key && `&key=${key}`}`;
        for (let next: unknown = `${path}?${query}`; typeof next === "string";) {
          const { body } = await ask(next);
          found.push(...sequencesOf(body["entries"] as Json[]));
          ({ next } = body);
        }
        const expected = all.filter((one) => Number(one) > after && (key === "" || Number(one) % 3 === 0));
        expect(found).toEqual(order === "asc" ? expected : expected.toReversed());
      }),
      { numRuns: 40, seed: 1 },
    );
  });

  test("answers the last entries in order, and leads to those before", async () => {
    const path = await filled("last", 12);
    const { body } = await ask(`${path}?last=3&key=third`);
    expect([sequencesOf(body["entries"] as Json[]), body["latest"]]).toEqual([[6, 9, 12], 12]);
    const before = await ask(String(body["next"]));
    expect([sequencesOf(before.body["entries"] as Json[]), before.body["next"]]).toEqual([[3], undefined]);
  });

  test("shows what does nothing on a terminal, and says the same", async () => {
    const text = "\u{9b}31m\u{7f}\u{202e}\u{1b}[0m";
    const path = "/v1/contexts/controls/entries";
    await post(`${path}?key=k`, `{\t"a":\n\t${JSON.stringify(text)} }`);
    await post(`${path}?key=k`, text, { "content-type": "text/plain" });
    const shown = await (await fetch(`${base}${path}`)).text();
    expect(shown).toMatch(/^[\n\x20-\x7e]+$/);
    expect((JSON.parse(shown) as { entries: Json[] }).entries).toMatchObject([
      { json: { a: text } },
      { text },
    ]);
    const refusal = await (await fetch(`${base}${path}?last=${encodeURIComponent(text)}`)).text();
    expect(refusal).toMatch(/^[\n\x20-\x7e]+$/);
    expect((JSON.parse(refusal) as Json)["value"]).toBe(text);
  });

  test("answers lines with everything, more than a page has", async () => {
    const path = "/v1/contexts/long/entries";
    const type = { "content-type": "application/x-ndjson" };
    await post(`${path}?key=k`, '{"text":"x"}\n'.repeat(2500), type);
    const lines = async (query: string): Promise<number[]> => {
      const response = await fetch(`${base}${path}${query}`, { headers: { accept: "application/x-ndjson" } });
      const text = (await response.text()).trimEnd();
      return text.split("\n").map((line) => (JSON.parse(line) as { sequence: number }).sequence);
    };
    const all = Array.from({ length: 2500 }, (_, index) => index + 1);
    expect(await lines("")).toEqual(all);
    expect(await lines("?order=desc")).toEqual(all.toReversed());
    expect(await lines("?last=700")).toEqual(all.slice(-700));
    expect(await lines("?after=10&before=13")).toEqual([11, 12]);
  });

  test("since a time has later entries alone, also on the pages that follow", async () => {
    const path = await filled("timed", 3);
    const { wallNs } = server.clock;
    server.clock.wallNs += 1_000_000_000n;
    const time = new Date(Number(server.clock.wallNs / 1_000_000n)).toISOString();
    await filled("timed", 4);
    const since = await ask(`${path}?since=${time}&limit=2`);
    expect(sequencesOf(since.body["entries"] as Json[])).toEqual([4, 5]);
    expect(sequencesOf(await entriesOf(String(since.body["next"])))).toEqual([6, 7]);
    const last = await ask(`${path}?since=${time}&last=3`);
    expect(sequencesOf(last.body["entries"] as Json[])).toEqual([5, 6, 7]);
    const before = await ask(String(last.body["next"]));
    expect([sequencesOf(before.body["entries"] as Json[]), before.body["next"]]).toEqual([[4], undefined]);
    expect(sequencesOf(await entriesOf(`${path}?since=2001-01-01`))).toEqual([1, 2, 3, 4, 5, 6, 7]);
    expect(sequencesOf(await entriesOf(`${path}?since=${time}&after=1`))).toEqual([4, 5, 6, 7]);
    expect(sequencesOf(await entriesOf(`${path}?since=${time}&after=5`))).toEqual([6, 7]);
    expect(await entriesOf(`${path}?since=1h`)).toEqual([]);
    server.clock.wallNs = wallNs;
  });

  test("of a context that nobody has written has no entries", async () => {
    expect((await ask("/v1/contexts/nobody/entries")).body).toEqual({ entries: [], latest: 0 });
  });

  test.each([
    ["?fromSequence=3", "use after"],
    ["?n=3", "use limit"],
    ["?limit=0", "give a whole number from 1 to 1000"],
    ["?order=up", "give asc or desc"],
    ["?since=lately", "write 30m, 1h or 2d"],
    ["?after=x", "pass back"],
    ["?key=%ff", "encodeURIComponent"],
  ])("%s is told what is right", async (query, remedy) => {
    const { status, body } = await ask(`/v1/contexts/c/entries${query}`);
    expect([status, body["remedy"]]).toEqual([400, expect.stringContaining(remedy)]);
  });
});

describe("the other routes", () => {
  test("answer one payload once: a client that has it is told so", async () => {
    await post("/v1/contexts/cached/entries?key=k", "<script>", { "content-type": "text/html" });
    const first = await fetch(`${base}/v1/contexts/cached/entries/1`);
    const etag = first.headers.get("etag") ?? "";
    expect(first.headers.get("content-security-policy")).toStartWith("sandbox;");
    const again = await fetch(`${base}/v1/contexts/cached/entries/1`, { headers: { "if-none-match": etag } });
    expect([await first.text(), again.status, await again.text()]).toEqual(["<script>", 304, ""]);
    expect((await ask("/v1/contexts/cached/entries/2")).body["reason"]).toBe("ENTRY_UNKNOWN");
  });

  test("list and describe contexts, whose ids may have slashes", async () => {
    for (const id of ["team/a", "team/b", "team/c"]) await filled(id, 1);
    const { body } = await ask("/v1/contexts?prefix=team/&limit=2");
    expect((body["contexts"] as Json[]).map(({ context }) => context)).toEqual(["team/a", "team/b"]);
    expect((await ask(String(body["next"]))).body).toMatchObject({
      contexts: [{ context: "team/c", latest: 1 }],
    });
    expect((await ask("/v1/contexts/team/a")).body).toMatchObject({ context: "team/a", latest: 1 });
    expect((await ask("/v1/contexts/team%2Fb")).body).toMatchObject({ context: "team/b" });
    expect((await ask("/v1/contexts/nobody")).status).toBe(404);
  });

  test("say which methods and paths there are", async () => {
    const wrong = await ask("/v1/contexts/c/entries", { method: "PUT" });
    expect([wrong.status, wrong.headers.get("allow")]).toEqual([405, "GET, POST"]);
    expect((await ask("/v1/entry")).body).toMatchObject({ status: 404, reason: "PATH_UNKNOWN" });
  });

  test.each([
    ["/v1/contexts/team/a?key=k", "POST", "/v1/contexts/team/a/entries?key="],
    ["/v1/contexts/c/entries/?key=k", "POST", "/v1/contexts/c/entries?key="],
    ["/v1/contexts/c/entries/7", "POST", "/v1/contexts/c/entries?key="],
    ["/v1/contexts?key=k", "POST", "/v1/contexts/demo/entries?key="],
    ["/v1/contexts/c/entries?key=k&metadata=x", "POST", "use meta.NAME=VALUE"],
    ["/v1/contexts/c/entries?key=k&colour=x", "POST", "use one of: key, cause, received_lamport, meta.NAME"],
    ["/v1/contexts/c/entries/latest", "GET", "c/entries?last=1"],
  ])("lead from %s with %s to what was meant", async (path, method, remedy) => {
    const { status, body } = await ask(path, { method, ...(method === "POST" ? { body: "x" } : {}) });
    expect(status).toBeGreaterThanOrEqual(400);
    expect(body["remedy"]).toContain(remedy);
  });

  test("are described as they are, in a document that is valid OpenAPI", async () => {
    const { body } = await ask("/v1/openapi.json");
    const { valid, errors } = await new Validator().validate(body);
    expect([valid, errors]).toEqual([true, undefined]);
    // Clients that are made from it would have to ask of which kind each answer is.
    for (const path of Object.values(body["paths"] as Record<string, Record<string, Operation>>))
      for (const { responses } of Object.values(path))
        for (const { content = {} } of Object.values(responses))
          expect([Object.keys(content).length <= 1, JSON.stringify(content)]).toEqual([
            true,
            expect.not.stringContaining("oneOf"),
          ]);
    const schemas = (body["components"] as { schemas: Record<string, { properties: Json }> }).schemas;
    const [entry = {}] = await entriesOf(await filled("described", 1));
    const described = Object.keys(schemas["Entry"]?.properties ?? {});
    expect(Object.keys(entry).filter((name) => !described.includes(name))).toEqual([]);
  });

  test("greet people: text for curl, a page for browsers", async () => {
    const text = await (await fetch(base)).text();
    expect(text).toContain(`${base}/v1/contexts/demo/entries?last=20`);
    const page = await fetch(base, { headers: { accept: "text/html,*/*" } });
    expect(page.headers.get("content-type")).toBe("text/html; charset=utf-8");
    expect(await page.text()).toContain(`<a href="${base}/readyz">`);
  });

  test("are counted like calls of other protocols", () => {
    expect(server.calls).toContainEqual(["Append", "http", "OK"]);
    expect(server.calls).toContainEqual(["Get", "http", "INVALID_ARGUMENT"]);
    expect(server.failures).toEqual([]);
  });
});
