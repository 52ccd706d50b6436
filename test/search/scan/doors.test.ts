/** Scans and counts over plain HTTP, with the client, and on the command line. */

import { afterEach, beforeEach, describe, expect, spyOn, test } from "bun:test";
import { readdir } from "node:fs/promises";
import { runCli } from "../../../src/cli/cli.ts";
import { createLedgerClient, readFailure } from "../../../src/client/index.ts";
import { limits } from "../../../src/core/limits.ts";
import { clientTools } from "../../cli/client-tools.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { type Listening, startListeners } from "../../support/ledger-listeners.ts";
import { append, appendBatch, appendMany, entriesOf, payloadText } from "../../support/ledger-world.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { appendAt, damage } from "./scanning.ts";

let server: Listening;
let url: string;

beforeEach(async () => {
  server = await startListeners();
  url = `http://127.0.0.1:${server.httpPort}`;
  await appendAt(server, "2026-03-01T23:30Z", "agents/b", {
    key: "call",
    payload: '{"name":"=1+1","tokens":9007199254740993}',
  });
  await appendAt(server, "2026-03-02T08:00Z", "agents/a", {
    key: "note",
    payload: 'say "hi";\nnow',
    metadata: [["n", "-5"]],
  });
  await appendAt(server, "2026-03-02T09:00Z", "agents/b", {
    key: "call",
    payload: '{"name":["x","y"],"tokens":"n/a"}',
  });
  await appendAt(server, "2026-03-02T10:00Z", "other", { payload: Uint8Array.of(0xff) });
});
afterEach(() => server[Symbol.asyncDispose]());

async function cli(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  const code = await runCli(args, io, clientTools);
  return { code, out: io.written.out(), err: io.written.err() };
}

/** Keeps a byte-order mark. */
async function textOf(path: string, init?: RequestInit): Promise<string> {
  return Buffer.from(await (await fetch(`${url}${path}`, init)).bytes()).toString();
}

/** Adds a context whose last entry is damaged and comes after several batches. */
async function damageLateEntry(): Promise<void> {
  await appendMany(server.ledger, "agents/long", 1000);
  await append(server.ledger, "agents/long", { payload: "unreadable" });
  damage(server, "unreadable");
}

describe("entries", () => {
  test("are the same lines on both doors, and can be appended again", async () => {
    const lines = await textOf("/v1/entries?prefix=agents/");
    expect(
      lines
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line) as unknown),
    ).toMatchObject([
      { contextId: "agents/b", sequence: 1, time: "2026-03-01T23:30:00.000Z", json: { name: "=1+1" } },
      { contextId: "agents/a", text: 'say "hi";\nnow', metadata: { n: "-5" } },
      { contextId: "agents/b", sequence: 2 },
    ]);
    expect(await cli("dump", "agents/*")).toEqual({ code: 0, out: lines, err: "" });
    await textOf("/v1/contexts/copy/entries", {
      method: "POST",
      headers: { "content-type": "application/x-ndjson" },
      body: lines,
    });
    expect((await entriesOf(server.ledger, "copy")).map(payloadText)[0]).toBe(
      '{"name":"=1+1","tokens":9007199254740993}',
    );
  });

  test("in CSV are quoted, and formulas stay text", async () => {
    const columns = "context,json.name,meta.n,payload";
    const expected = [
      "\u{feff}context,json.name,meta.n,payload",
      `agents/b,'=1+1,,"{""name"":""=1+1"",""tokens"":9007199254740993}"`,
      'agents/a,,-5,"say ""hi"";\nnow"',
      'agents/b,"[""x"",""y""]",,"{""name"":[""x"",""y""],""tokens"":""n/a""}"',
      "other,,,base64:/w==",
      "",
    ].join("\r\n");
    expect(await textOf(`/v1/entries?columns=${columns}`)).toBe(expected);
    using folder = temporaryDirectory();
    const path = `${folder.path}/all.csv`;
    expect((await cli("dump", "--columns", columns, "-o", path)).out).toBe(`wrote 4 entries to ${path}\n`);
    expect(Buffer.from(await Bun.file(path).bytes()).toString()).toBe(expected);
    expect(await textOf("/v1/entries?context=other&delimiter=semicolon")).toEndWith(
      "other;1;2026-03-02T10:00:00.000Z;facts;;base64:/w==;\r\n",
    );
  });

  test("that fail midway break the answer off", async () => {
    await damageLateEntry();
    const answer = await fetch(`${url}/v1/entries`);
    let text = "";
    const reading = (async (): Promise<void> => {
      for await (const piece of answer.body ?? []) text += Buffer.from(piece).toString();
    })();
    expect([
      answer.status,
      await reading.then(
        () => "whole",
        () => "broken",
      ),
    ]).toEqual([200, "broken"]);
    expect(text).not.toContain('"sequence":1001');
    expect(await textOf("/v1/entries?allow_gaps=true")).toContain(
      '{"gap":"entry 1001 of context \\"agents/long\\" is damaged',
    );
    expect(server.failures).toEqual([]);
  });

  test("that fail midway make the command exit with 1, and leave no file", async () => {
    await damageLateEntry();
    using folder = temporaryDirectory();
    const failed = await cli("dump", "-o", `${folder.path}/all.jsonl`);
    expect([failed.code, failed.err]).toEqual([
      1,
      expect.stringContaining('entry 1001 of context "agents/long" is damaged'),
    ]);
    expect(await readdir(folder.path)).toEqual([]);
    const rest = await cli("dump", "--allow-gaps");
    expect([rest.code, rest.out.split("\n").length, rest.err.split("\n").length]).toEqual([0, 1005, 2]);
  });

  test("come once each when every connection is lost after a few kilobytes", async () => {
    for (const contextId of ["c", "d"]) await appendMany(server.ledger, contextId, 500);
    let calls = 0;
    const breaking = async (...call: Parameters<typeof fetch>): Promise<Response> => {
      const answer = await fetch(...call);
      const bytes = await answer.bytes();
      calls += 1;
      return new Response(bytes.slice(0, 40_000), answer);
    };
    const client = createLedgerClient({
      url,
      fetch: breaking,
      attemptsMax: 1,
      backoff: { firstMs: 1, maxMs: 1 },
      onRetry() {},
    });
    const places = (await Array.fromAsync(client.scan({ key: "facts" }))).map(
      ({ contextId, entry }) => `${contextId}@${entry.sequence}`,
    );
    expect([places.length, new Set(places).size]).toEqual([1001, 1001]);
    expect(calls).toBeGreaterThan(2);
  });

  test("are given up by the client while a node stays silent", async () => {
    spyOn(server.ledger, "list").mockResolvedValue({ contexts: [], more: false, unanswered: ["n-2"] });
    const scanning = Array.fromAsync(createLedgerClient({ url, attemptsMax: 1 }).scan());
    expect(await scanning.catch((error: unknown) => readFailure(error).reason)).toBe("SCAN_INCOMPLETE");
    expect((await fetch(`${url}/v1/entries`)).status).toBe(503);
  });

  test("that nobody reads give their place back", async () => {
    await appendMany(server.ledger, "long", 300);
    for (let call = 0; call <= limits.scansMax; call += 1)
      expect((await fetch(`${url}/v1/entries`, { method: "HEAD" })).status).toBe(200);
  });
});

describe("counts", () => {
  const asked = ["agents/*", "--group-by", "day,key", "--sum", "json.tokens", "--time-zone", "Europe/Berlin"];

  test("are the same JSON on both doors, with all digits", async () => {
    const json = await textOf(
      "/v1/count?prefix=agents/&group_by=day,key&sum=json.tokens&time_zone=Europe/Berlin",
    );
    expect(json).toStartWith(
      '{"count":3,"sums":{"json.tokens":9007199254740993},"skipped":{"json.tokens":1},"groups":[{"group":{"day":"2026-03-02","key":"call"},"count":2,',
    );
    expect(json).toEndWith('"complete":true,"gaps":[]}\n');
    expect((await cli("count", ...asked, "--json")).out).toBe(json);
  });

  test("are a table on the command line", async () => {
    expect(await cli("count", ...asked)).toEqual({
      code: 0,
      out: "day\tkey\tcount\tsum(json.tokens)\n2026-03-02\tcall\t2\t9007199254740993\n2026-03-02\tnote\t1\t0\n",
      err: "skipped 1 value of json.tokens: not a number\n",
    });
    expect((await cli("count", "--group-by", "json.name", "--format", "csv")).out).toEndWith(
      "json.name,count\r\n'=1+1,1\r\nx,1\r\ny,1\r\n,2\r\n",
    );
  });

  test("that are cut say so, and the client adds the parts up", async () => {
    const list = (first: number): string =>
      JSON.stringify({ n: Array.from({ length: 1000 }, (_, index) => first + index) });
    await appendBatch(
      server.ledger,
      "wide",
      Array.from({ length: 12 }, (_, index) => ({ payload: list((index % 11) * 1000) })),
    );
    const first = (await (await fetch(`${url}/v1/count?context=wide&group_by=json.n`)).json()) as {
      next: string;
    };
    expect(first).toMatchObject({ count: 10, complete: false });
    expect(JSON.parse(await textOf(first.next))).toMatchObject({ count: 2, complete: true });
    const { count, groups } = await createLedgerClient({ url }).count({ context: "wide", groupBy: "json.n" });
    expect([count, groups.length]).toEqual([12, 11_000]);
    expect(groups[0]).toMatchObject({ group: { "json.n": "0" }, count: 2 });
  });
});

test.each([
  ["json.tokens>9007199254740992", { "json.tokens": { ">": 9007199254740992n } }, 1],
  ["meta.n <= -5.0", { "meta.n": { "<=": -5 } }, 1],
  ["json.name!=x", { "json.name": { "!=": ["x"] } }, 3],
  ["key!=call", { key: { "!=": "call" } }, 2],
  ["json.name!>w", { "json.name": { "!>": "w" } }, 3],
  ["json.name==1+1", { "json.name": "=1+1" }, 1],
])("%s selects the same on every door", async (text, where, count) => {
  expect(JSON.parse(await textOf(`/v1/count?where=${encodeURIComponent(text)}`))).toMatchObject({ count });
  expect((await cli("dump", "--where", text)).out.trim().split("\n")).toHaveLength(count);
  expect((await createLedgerClient({ url }).count({ where })).count).toBe(count);
});

test.each([
  [["dump", "--where", "json.n<>5"], 2, "is not FIELD=VALUE"],
  [["count", "--where", "json.n"], 2, "quote it for the shell"],
  [["count", "--where", "json.n = 5"], 0, 'the field "json.n " and the text " 5" literally'],
  [["count", "--where", "json.n=>5"], 0, 'the text ">5" literally'],
  [["count", "--where", "json.name!='x'"], 0, "literally"],
  [["count", "--where", "json.n>1,000"], 0, "literally"],
  [["count", "--where", "json.due>today"], 0, "literally"],
  [["dump", "--where", "json.n>1", "--where", "json.n>2"], 1, "has 2 values, more than 1"],
  [["dump", "agents/"], 0, "context agents/ has no entries; for all contexts that begin so, give 'agents/*'"],
  [["dump", "nothing/*"], 0, "no context begins with nothing/"],
  [["dump", "--text", "absent"], 0, "no entry matches"],
  [["dump", "--since", "1h", "--until", "2h"], 2, "--since is later than --until"],
  [["dump", ""], 2, "CTX is empty"],
  [["dump", "--columns", "tokens"], 2, 'there is no column "tokens"'],
  [["dump", "--format", "jsonl", "--columns", "key"], 2, "need --format csv"],
  [["count", "--sum", "json.absent"], 0, "no selected entry has the field json.absent"],
  [["count", "--group-by", "year"], 1, "use minute, hour, day"],
  [["export", "agents/*", "unwritten"], 1, "dump 'agents/*'"],
])("%j ends with %d and says %p", async (args, code, text) => {
  expect(await cli(...args)).toMatchObject({ code, err: expect.stringContaining(text) as unknown });
});

test.each([
  ["/v1/entries?format=csv&allow_gaps=true", "needs JSON Lines"],
  ["/v1/entries?format=jsonl&columns=key", "has no columns"],
  ["/v1/count?json.n>=5", "where=FIELD>=VALUE"],
  ["/v1/count?where=json.n", "is no filter"],
  ["/v1/count?where=step.total_tokens>1k", "give a plain number"],
  ["/v1/count?where=step.time>yesterday", "use since and until"],
  ["/v1/count?tz=UTC", "use time_zone"],
  ["/v1/count?after=1", "is not from this call"],
])("%s is refused: %s", async (path, text) => {
  const answer = await fetch(`${url}${path}`);
  expect([answer.status, await answer.text()]).toEqual([400, expect.stringContaining(text)]);
});

describe("percentiles and top groups", () => {
  test("are the same on the command line and over HTTP", async () => {
    for (const [key, values] of Object.entries({ few: [100, 200], many: [1, 2, 3], none: [null] }))
      for (const ms of values) await append(server.ledger, "timed", { key, payload: JSON.stringify({ ms }) });
    const words = "count timed --group-by key --median json.ms --p95 json.ms".split(" ");
    const heading = "key\tcount\tmedian(json.ms)\tp95(json.ms)\n";
    const { out, err } = await cli(...words, "--sort", "p95");
    expect(out).toBe(`${heading}few\t2\t150\t195\nmany\t3\t2\t2.9\nnone\t1\t-\t-\n`);
    expect(err).toContain("leave out 1 of its values");
    const answer = await textOf("/v1/count?context=timed&group_by=key&median=json.ms&p95=json.ms&top=1");
    expect((await cli(...words, "--top", "1", "--json")).out).toBe(answer);
    expect(JSON.parse(answer)).toMatchObject({
      count: 6,
      median: { "json.ms": 3 },
      percentileError: 0,
      groups: [{ group: { key: "many" }, p95: { "json.ms": 2.9 } }],
      complete: true,
    });
  });
});
