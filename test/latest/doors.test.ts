/** The newest entries over plain HTTP, with the client, and on the command line. */

import { afterAll, beforeAll, expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { latest } from "../../src/client/latest.ts";
import { GetLatestResponseSchema } from "../../src/gen/converge/ledger/v1/latest_pb.ts";
import { clientTools } from "../cli/client-tools.ts";
import { appendAt } from "../search/scan/scanning.ts";
import { type Listening, startListeners } from "../support/ledger-listeners.ts";
import { appendBatch } from "../support/ledger-world.ts";
import { memoryIo } from "../support/memory-io.ts";

let server: Listening;
let url: string;

beforeAll(async () => {
  server = await startListeners();
  url = `http://127.0.0.1:${server.httpPort}`;
  await appendAt(server, 1n, "users/7", { key: "profile", payload: '{"plan":"free"}' });
  await appendAt(server, 2n, "users/7", { key: "profile", payload: '{"plan":"pro"}' });
  await appendAt(server, 3n, "users/8", { key: "profile", payload: '{"plan":"free"}' });
  for (const half of ["a", "b"])
    await appendBatch(
      server.ledger,
      "wide",
      Array.from({ length: 510 }, (_, n) => ({ key: `${half}${n}` })),
    );
});
afterAll(() => server[Symbol.asyncDispose]());

async function cli(...args: string[]): Promise<string[]> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  expect(await runCli(["latest", ...args], io, clientTools)).toBe(0);
  return io.written.out().trim().split(/\r?\n/);
}

test("plain HTTP answers in pages", async () => {
  const page = async (path: string): Promise<{ next: string }> =>
    (await (await fetch(url + path)).json()) as { next: string };
  const first = await page("/v1/latest?prefix=users/&newest_first=true&limit=1");
  const second = await page(first.next);
  expect([first, second, await page(second.next)]).toMatchObject([
    { entries: [{ contextId: "users/8" }] },
    { entries: [{ contextId: "users/7", sequence: 2, json: { plan: "pro" } }] },
    { entries: [], gaps: [] },
  ]);
  const bare = JSON.stringify(await page("/v1/latest?json.plan=free&payloads=false"));
  expect(bare).toContain('"contextId":"users/8"');
  expect(bare).not.toMatch(/"(?:text|json)":/);
});

test("the command filters after the choice of the newest, and follows the pages", async () => {
  expect(await cli("users/*", "--where", "json.plan=free", "--columns", "context")).toEqual([
    "context",
    "users/8",
  ]);
  expect(await cli("wide", "--no-payloads")).toHaveLength(1020);
  expect(await cli("wide", "--newest-first", "-n", "1", "--columns", "key")).toEqual(["key", "b509"]);
});

test("without payloads the command prints no empty ones, and refuses their columns", async () => {
  expect((await cli("users/7", "--no-payloads"))[0]).toContain('"key":"profile","id":');
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  expect(await runCli(["latest", "--no-payloads", "--columns", "json.plan"], io, clientTools)).toBe(2);
});

test("the client joins pages up to its limit, and skips its offset once", async () => {
  const client = createLedgerClient({ url });
  const { entries, nextPageToken: pageToken } = await client.latest({
    context: "wide",
    offset: 5,
    limit: 1010,
  });
  expect([entries.length, entries[0]?.entry.key, entries.at(-1)?.entry.key]).toEqual([1010, "a5", "b504"]);
  expect((await client.latest({ context: "wide", pageToken })).entries).toHaveLength(5);
  const free = await client.latest({ context: "users/7", among: { "json.plan": "free" } });
  expect(free.entries.map(({ entry }) => entry.sequence)).toEqual([1n]);
});

test("the client has a key once that is updated between two pages", async () => {
  const pages = [1n, 2n].map((sequence) =>
    create(GetLatestResponseSchema, {
      entries: [{ contextId: "a", entry: { key: "k", sequence } }],
      nextPageToken: sequence === 1n ? "next" : "",
    }),
  );
  const { entries } = await latest({}, () =>
    Promise.resolve(pages.shift() ?? create(GetLatestResponseSchema)),
  );
  expect(entries.map(({ entry }) => entry.sequence)).toEqual([2n]);
});

test("the client refuses a context in place of its options", async () => {
  expect(
    await createLedgerClient({ url })
      .latest("users/7" as never)
      .catch(String),
  ).toContain("give a plain object");
});
