import { afterAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient, readFailure, type SearchOptions } from "../../src/client/index.ts";
import { limits } from "../../src/core/limits.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import {
  expectErasedEntriesGone,
  expectTenantsApart,
  expectWordsAndFilters,
  found,
} from "./search-checks.ts";

setDefaultTimeout(patienceMs);

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const servers = { writeUrl: server.url, searchUrl: server.url };
const client = createLedgerClient({ url: server.url });

async function fill(contextId: string, payloads: readonly string[], key = "k"): Promise<void> {
  for (let at = 0; at < payloads.length; at += 1000)
    await client.appendBatch(
      contextId,
      payloads.slice(at, at + 1000).map((payload) => ({ key, payload })),
    );
}

async function allPages(options: SearchOptions): Promise<string[]> {
  const names: string[] = [];
  let pageToken = "";
  do {
    const page = await client.search({ ...options, pageToken });
    names.push(...page.hits.map(({ context, entry }) => `${context}@${entry.sequence}`));
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
  return names;
}

test("entries are found by words, phrases, fields and time", () => expectWordsAndFilters(servers));
test("erased entries are neither hits nor neighbours", () => expectErasedEntriesGone(servers));
test("another tenant's entries change no hit and no score", () => expectTenantsApart(servers));

test("an answer gains from the words of its question, unless near is off", async () => {
  await fill("near", [
    "Where is the lighthouse?",
    "The keeper says north.",
    "x",
    "x",
    "x",
    "The keeper sleeps.",
  ]);
  const options = { context: "near", text: "lighthouse keeper" };
  expect((await found(client, options)).at(-1)).toBe("near@6");
  expect((await found(client, { ...options, near: false })).at(-1)).toBe("near@2");
});

test.each(["", "otter"])("pages have every hit once, in the order of one page (text %j)", async (text) => {
  const prefix = `pages-${text}/`;
  for (const id of ["a", "b", "c"])
    await fill(
      prefix + id,
      Array.from({ length: 25 }, (_, at) => `otter ${"river ".repeat(at % 5)}`),
    );
  const whole = await found(client, { prefix, text, limit: 100 });
  expect(whole).toHaveLength(75);
  expect(await allPages({ prefix, text, limit: 7 })).toEqual(whole);
});

test("newest leaves out entries that a later one of their key has replaced", async () => {
  await fill("notes", ["We deploy on Mondays.", "We deploy on Fridays.", "Never."], "deploy-day");
  await fill("notes", ["We deploy by hand."], "method");
  expect(
    await found(client, { context: "notes", text: "We deploy hand Mondays", key: "deploy-day" }),
  ).toHaveLength(3);
  expect(await found(client, { context: "notes", text: "Mondays hand", newest: true })).toEqual(["notes@4"]);
});

test("a phrase is found behind many entries that only have its words", async () => {
  await fill("deep", ["a long text in which the red fox is rare", ...Array<string>(300).fill("fox red")]);
  expect(await found(client, { context: "deep", text: '"red fox"' })).toEqual(["deep@1"]);
});

test("a split value is one hit: the entry with its key", async () => {
  await client.put("large", "report", `${".".repeat(1 << 20)} kiwi `.repeat(4));
  const [named] = await client.last("large", { key: "report" });
  const { hits } = await client.search("kiwi", { context: "large" });
  expect(hits.map(({ entry }) => entry.sequence)).toEqual([named?.sequence ?? 0n]);
  expect(hits[0]?.excerpt).toContain("kiwi");
  expect(await found(client, { context: "large" })).toEqual([`large@${named?.sequence}`]);
});

test("large entries come without their payloads", async () => {
  await fill("sizes", ["small heron", `heron ${".".repeat(limits.searchEntryBytesMax)}`]);
  const { hits } = await client.search({ context: "sizes" });
  expect(hits.map(({ shortened, entry }) => [shortened, entry.text()])).toEqual([
    [true, ""],
    [false, "small heron"],
  ]);
  expect(hits[0]?.excerpt).toStartWith("heron");
});

describe("a search is refused, with the field that is wrong,", () => {
  test.each<[SearchOptions, string, string]>([
    [{ limit: 101 }, "LIMIT_TOO_LARGE", "limit"],
    [{ around: 6 }, "LIMIT_TOO_LARGE", "around"],
    [{ text: "word ".repeat(65) }, "PARAMETER_INVALID", "text"],
    [{ context: "a", prefix: "b" }, "PARAMETER_INVALID", "prefix"],
    [{ pageToken: "r10" }, "PAGE_TOKEN_INVALID", "page_token"],
    [{ text: "a", pageToken: "r999999" }, "PAGE_TOKEN_INVALID", "page_token"],
    [{ pageToken: "t1-1-ff" }, "PAGE_TOKEN_INVALID", "page_token"],
  ])("for %j", async (options, reason, field) => {
    expect(await client.search(options).catch(readFailure)).toMatchObject({ reason, field });
  });
});
