/** Counts of steps that are cut, or cannot read a conversation. */

import { expect, test } from "bun:test";
import { readLimits } from "../../src/conversations/formats/conversation-reader.ts";
import { decimalText } from "../../src/core/decimal.ts";
import { LedgerError } from "../../src/core/errors.ts";
import { limits } from "../../src/core/limits.ts";
import { countEntries } from "../../src/search/scan/count.ts";
import type { ScannedLedger } from "../../src/search/scan/selection-reader.ts";
import { readRecording } from "../console/recording.ts";
import { callOf, selection } from "../search/scan/scanning.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { readTraceRecording, traceRecordingNames } from "./trace-recording.ts";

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

/** Their layers write separate traces, and sums of spans compare only those of one trace. */
const tracedTwice = ["ai-sdk+current+legacy", "langgraph+openinference-langchain+openinference"];

test.each(traceRecordingNames())(
  "the tokens of steps and of spans are those of the model's log: %s",
  async (name) => {
    const { log, contexts } = readTraceRecording(name);
    const traced = ledgerWorld();
    for (const [contextId, items] of Object.entries(contexts))
      for (const { key, json } of items)
        await append(traced.ledger, contextId, { key, payload: JSON.stringify(json) });
    const logged = `${log.reduce((sum, { output }) => sum + output, 0)}`;
    for (const field of [
      "step.output_tokens",
      ...(tracedTwice.includes(name) ? [] : ["span.output_tokens"]),
    ]) {
      const { tally } = await countEntries(callOf(traced), { ...request, groupBy: [], sums: [field] });
      expect([field, ...tally.total.sums.map(({ sum }) => decimalText(sum))]).toEqual([field, logged]);
    }
  },
);
