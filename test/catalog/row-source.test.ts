/** What follows a backlog, and the rows of a source with and without the catalog. */

import { beforeEach, expect, test } from "bun:test";
import type { CallerCatalog } from "../../src/indexes/catalog/catalog-port.ts";
import { openRows } from "../../src/indexes/catalog/row-source.ts";
import { append } from "../support/ledger-world.ts";
import { type CatalogCall, catalogWorld } from "./catalog-world.ts";

const request = { prefix: "a/", by: "main", waitMs: 60_000 } as const;
const brief = { ...request, onBacklog: "read-entries" } as const;
const query = { order: "id", limit: 2 } as const;
const chats = ["a/1", "a/2", "a/3"];

let call: CatalogCall;
/** The wait and the token of each opening. */
let waits: [number, string | undefined][];

beforeEach(async () => {
  const world = catalogWorld();
  const payload = JSON.stringify({ role: "user", content: "hello" });
  for (const id of [...chats, "b/1"]) await append(world.ledger, id, { payload });
  await append(world.ledger, "a/notes");
  call = world.call();
  waits = [];
});

/** Returns a catalog whose first openings end with a backlog. */
function behindFor(openings: number, isLarge = true): CallerCatalog {
  const view: CallerCatalog["view"] = async (reading, asked) => {
    const count = waits.push([asked.waitMs, asked.waitToken]);
    if (count > openings) return await call.catalog.view(reading, asked);
    return { kind: "backlog", waitToken: `w${count}`, examined: 7, isLarge };
  };
  return { ...call.catalog, view };
}

async function idsIn(pages: AsyncIterable<readonly { readonly id: string }[]>): Promise<string[]> {
  return (await Array.fromAsync(pages)).flat().map(({ id }) => id);
}

test("the catalog and the entries give the same conversations", async () => {
  const origins: [boolean, boolean][] = [];
  for (const catalog of [call.catalog, undefined, behindFor(1)]) {
    const source = await openRows(call, catalog, brief);
    origins.push([source.view !== undefined, source.isBehind]);
    expect(await idsIn(source.listedPages(query))).toEqual(chats);
  }
  expect(origins).toEqual([
    [true, false],
    [false, false],
    [false, true],
  ]);
});

test("stored pages begin after the query's position", async () => {
  const source = await openRows(call, call.catalog, brief);
  const later = { ...query, limit: 1, after: { id: "a/1", rank: 0n } };
  for (const pages of [source.listedPages(later), source.view?.pages(later)])
    expect(pages && (await idsIn(pages))).toEqual(["a/2", "a/3"]);
});

test("without the catalog, a caller can spare contexts their reading", async () => {
  const source = await openRows(call, undefined, brief);
  const pages = source.listedPages(query, (id) => Promise.resolve(id !== "a/2"));
  expect(await idsIn(pages)).toEqual(["a/1", "a/3"]);
});

test("without the catalog, the main context of a member may lie outside the prefix", async () => {
  const source = await openRows(call, undefined, { ...brief, by: "member" });
  expect(await Array.fromAsync(source.ids(query))).toEqual([...chats, "a/notes", "b/1"]);
});

test("background work gives way between its waits, until the rows are fresh", async () => {
  const givenWayAfter: number[] = [];
  const giveWay = (): Promise<void> => Promise.resolve(void givenWayAfter.push(waits.length));
  const { view } = await openRows(call, behindFor(2), { ...request, onBacklog: "wait", giveWay });
  expect(view).toBeDefined();
  expect(waits.map(([, token]) => token)).toEqual([undefined, "w1", "w2"]);
  expect(givenWayAfter).toEqual([1, 2]);
});

test.each([
  { areQuick: true, answer: { kind: "rows", isBehind: true }, later: [] },
  { areQuick: false, answer: { kind: "backlog", waitToken: "w2", examined: 14 }, later: ["60000 w1"] },
])("a question with pages waits on unless the entries are quick: $areQuick", async (each) => {
  const shortcut = { waitMs: 200, areEntriesQuick: () => Promise.resolve(each.areQuick) };
  const paged = { ...request, waitToken: "w0", onBacklog: "ask-again", shortcut } as const;
  expect(await openRows(call, behindFor(2), paged)).toMatchObject(each.answer);
  expect(waits.map(([ms, token]) => `${ms} ${token}`)).toEqual(["200 w0", ...each.later]);
});

test.each(["ask-again", "read-entries"] as const)("a small backlog is waited for: %s", async (onBacklog) => {
  const shortcut = { waitMs: 200 };
  const catalog = behindFor(1, false);
  const opened = await (onBacklog === "ask-again"
    ? openRows(call, catalog, { ...request, onBacklog, shortcut })
    : openRows(call, catalog, { ...request, onBacklog, shortcut }));
  expect(opened).toMatchObject({ kind: "rows", isBehind: false });
  expect(waits.map(([ms]) => ms)).toEqual([200, 60_000]);
});
