import { expect, test } from "bun:test";
import { countEntries } from "../../../src/answers/scan/count.ts";
import { scanEntries } from "../../../src/answers/scan/scan.ts";
import type { ScannedLedger } from "../../../src/answers/scan/selection-reader.ts";
import { ledgerWorld } from "../../support/ledger-world.ts";
import { appendAt, callOf, selection, withSilentNode } from "./scanning.ts";

const world = ledgerWorld();
const contexts = 1200;
const firstNs = BigInt(Date.parse("2020-01-01")) * 1_000_000n;
const idOf = (index: number): string => `c/${(index * 7) % contexts}`;
for (let index = 0; index < contexts; index += 1) await appendAt(world, firstNs + BigInt(index), idOf(index));
await appendAt(world, "2200-01-01", "future");

const counting = { groupBy: [], sums: [], timeZone: "", allowGaps: false, pageToken: "" };
const sinceIndex = (index: number): ReturnType<typeof selection> =>
  selection({ sinceNs: firstNs + BigInt(index) });

/** `onPage` gets the number of contexts in each page of a list. */
function watched(onPage: (contexts: number) => unknown): ScannedLedger {
  const { ledger } = world;
  const told = async <Page extends { contexts: readonly unknown[] }>(page: Page): Promise<Page> => {
    await onPage(page.contexts.length);
    return page;
  };
  return {
    get: (request) => ledger.get(request),
    describe: (contextId) => ledger.describe(contextId),
    list: (range) => ledger.list(range).then(told),
    listRecent: (range) => ledger.listRecent(range).then(told),
  };
}

test("a dump since a time lists few contexts, and has those dated in the future", async () => {
  let listed = 0;
  const call = callOf(world, { ledger: watched((count) => (listed += count)) });
  const request = {
    selection: sinceIndex(contexts - 2),
    keepParts: false,
    allowGaps: false,
    resumeToken: "",
  };
  const entries = (await Array.fromAsync(scanEntries(call, request))).flatMap((batch) => batch.entries);
  expect(entries.map(({ contextId }) => contextId)).toEqual([
    idOf(contexts - 2),
    idOf(contexts - 1),
    "future",
  ]);
  expect(listed).toBeLessThan(200);
});

test("a node that does not answer is still a gap", async () => {
  const call = callOf(world, { ledger: withSilentNode(world.ledger) });
  const { tally, gaps } = await countEntries(call, {
    ...counting,
    selection: sinceIndex(contexts),
    allowGaps: true,
  });
  expect([tally.total.count, gaps]).toEqual([1, [expect.stringContaining("n-2")]]);
});

test("a context that is appended to between two pages is counted", async () => {
  let pages = 0;
  const ledger = watched(async () => {
    if ((pages += 1) === 2) await appendAt(world, "2100-01-01", idOf(150));
  });
  const { tally } = await countEntries(callOf(world, { ledger }), {
    ...counting,
    selection: sinceIndex(100),
  });
  expect(tally.total.count).toBe(contexts - 100 + 2);
});

test("so is one that a lagging clock moves only into the page before", async () => {
  let pages = 0;
  const whole = watched(async () => {
    if ((pages += 1) === 3) await appendAt(world, firstNs + 1050n, idOf(910));
  });
  const ledger: ScannedLedger = {
    ...whole,
    listRecent: (range) => whole.listRecent({ ...range, limit: Math.ceil(range.limit / 10) }),
  };
  const count = async (call: ReturnType<typeof callOf>): Promise<number> =>
    (await countEntries(call, { ...counting, selection: sinceIndex(900) })).tally.total.count;
  expect(await count(callOf(world, { ledger }))).toBe(await count(callOf(world)));
});
