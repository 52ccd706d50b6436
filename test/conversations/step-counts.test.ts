/** Counts of steps that are cut, or cannot read a conversation. */

import { expect, test } from "bun:test";
import { readLimits } from "../../src/conversations/formats/conversation-reader.ts";
import { LedgerError } from "../../src/core/errors.ts";
import { limits } from "../../src/core/limits.ts";
import { countEntries } from "../../src/search/scan/count.ts";
import type { ScannedLedger } from "../../src/search/scan/selection-reader.ts";
import { readRecording } from "../console/recording.ts";
import { callOf, selection } from "../search/scan/scanning.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";

const world = ledgerWorld();
for (const name of ["adk", "langgraph", "pydantic-ai"])
  for (const { key, payload, metadata } of readRecording(name).entries)
    await append(world.ledger, name, { key, payload, metadata: Object.entries(metadata) });
const request = {
  selection: selection(),
  groupBy: ["step.source"],
  sums: [],
  timeZone: "",
  allowGaps: false,
  pageToken: "",
};

test("the parts of a count add up to the whole", async () => {
  const parts: number[] = [];
  for (let pageToken = ""; parts.length === 0 || pageToken !== "";) {
    const page = await countEntries(
      callOf(world),
      { ...request, pageToken },
      { ...limits, countEntriesMax: 1 },
    );
    parts.push(page.tally.total.count);
    pageToken = page.nextPageToken;
  }
  const { tally } = await countEntries(callOf(world), request);
  expect(parts).toEqual(tally.groups().map(({ totals }) => totals.count));
});

test.each([
  ["RESOURCE_EXHAUSTED", { reason: "CONVERSATION_TOO_LARGE", limit: readLimits.entries }],
  ["PERMISSION_DENIED", { reason: "SCOPE_MISSING" }],
] as const)("a conversation whose read ends in %s fails the count, or is a gap", async (code, facts) => {
  const ledger: ScannedLedger = {
    get: (range) =>
      range.contextId === "adk"
        ? Promise.reject(new LedgerError(code, "refused", facts))
        : world.ledger.get(range),
    list: (range) => world.ledger.list(range),
    describe: (contextId) => world.ledger.describe(contextId),
  };
  const text = 'the steps of "adk" are missing: refused';
  await expect(countEntries(callOf(world, { ledger }), request)).rejects.toThrow(text);
  const { gaps, tally } = await countEntries(callOf(world, { ledger }), { ...request, allowGaps: true });
  expect([gaps, tally.size]).toEqual([[text], 2]);
});
