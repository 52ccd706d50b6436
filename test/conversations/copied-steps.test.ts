/** Counts over a conversation and its copy, and over one that cannot be read. */

import { expect, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { countEntries, type CountPage } from "../../src/answers/scan/count.ts";
import { CountedOrigins, KeptOrigins } from "../../src/answers/scan/counted-origins.ts";
import type { ScanCall } from "../../src/answers/scan/scan.ts";
import type { Selection } from "../../src/indexes/search/selection.ts";
import { readRecording } from "../console/recording.ts";
import { callOf, selection } from "../search/scan/scanning.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";

const world = ledgerWorld();
for (const id of ["first", "second", "third"])
  for (const { key, payload, metadata } of readRecording("langgraph").entries)
    await append(world.ledger, id, { key, payload, metadata: Object.entries(metadata) });
const request = {
  selection: selection(),
  groupBy: ["step.kind"],
  sums: [],
  timeZone: "",
  allowGaps: false,
  pageToken: "",
};

function only(id: string): Selection {
  return selection({ filters: [{ field: "step.conversation", values: [id] }] });
}

function partOf(call: ScanCall, before?: CountPage): Promise<CountPage> {
  return countEntries(
    call,
    { ...request, pageToken: before?.nextPageToken ?? "" },
    { ...limits, countEntriesMax: 1 },
  );
}

test("copies add nothing to their original, and count without it", async () => {
  const all = await countEntries(callOf(world), request);
  const copy = await countEntries(callOf(world), { ...request, selection: only("second") });
  expect(copy.tally.total.count).toBeGreaterThan(0);
  expect([all.tally.groups(), all.notices]).toEqual([copy.tally.groups(), []]);
});

test("a later part knows the steps of the parts before, also when it is asked for again", async () => {
  const call = callOf(world);
  const first = await partOf(call);
  const second = await partOf(call, first);
  for (const { tally, notices } of [second, await partOf(call, first), await partOf(call, second)])
    expect([tally.total.count, notices]).toEqual([0, []]);
});

test("a part at another server says that copies may count twice", async () => {
  const { notices } = await partOf(callOf(world), await partOf(callOf(world)));
  expect(notices).toEqual([expect.stringContaining("may count twice")]);
});

test("origins stay within their memory, and a count says when they are lacking", () => {
  const kept = new KeptOrigins(24);
  const [older, newer] = [new CountedOrigins(kept, undefined), new CountedOrigins(kept, undefined)];
  expect([9, 3, 9, 5, 5].map((origin) => older.add(origin))).toEqual([true, true, false, true, true]);
  expect(older.notice).toContain("no memory");
  const key = older.suspend();
  expect(new CountedOrigins(kept, key).add(3)).toBe(false);
  newer.add(1);
  newer.suspend();
  expect(new CountedOrigins(kept, key).add(3)).toBe(true);
});

test("entries that cannot be decoded give a notice to the counts that select their conversation", async () => {
  const own = ledgerWorld();
  for (const { key, payload } of readRecording("claude").entries)
    await append(own.ledger, "torn", { key, payload });
  await append(own.ledger, "torn", { key: "line:assistant", payload: '{"type":"assis' });
  const noticesOf = async (id: string): Promise<readonly string[]> =>
    (await countEntries(callOf(own), { ...request, selection: only(id) })).notices;
  expect([await noticesOf("torn"), await noticesOf("other")]).toEqual([
    [expect.stringContaining("may be lacking")],
    [],
  ]);
});
