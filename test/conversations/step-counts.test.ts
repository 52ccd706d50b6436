/** Counts of steps that are cut, or cannot read a conversation. */

import { expect, test } from "bun:test";
import { StepMatcher } from "../../src/answers/steps/step-matcher.ts";
import { decimalText } from "../../src/core/decimal.ts";
import { limits } from "../../src/core/limits.ts";
import { countEntries } from "../../src/answers/scan/count.ts";
import type { ScannedLedger } from "../../src/answers/scan/selection-reader.ts";
import { readRecording } from "../console/recording.ts";
import { appendAt, callOf, damage, selection } from "../search/scan/scanning.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { withRepeats } from "../support/release-tier.ts";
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
const said = (content: string): { payload: string } => ({
  payload: JSON.stringify({ role: "user", content }),
});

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

test("a damaged conversation fails the count, or is a gap", async () => {
  const own = ledgerWorld();
  for (const name of ["first", "second"]) await append(own.ledger, name, said(`the ${name} question`));
  damage(own, "the first question");
  const text = 'the steps of "first" are missing';
  await expect(countEntries(callOf(own), request)).rejects.toThrow(text);
  const { gaps, tally } = await countEntries(callOf(own), { ...request, allowGaps: true });
  expect([gaps, tally.total.count]).toEqual([[expect.stringContaining(text)], 1]);
});

test("a count since today reads no older conversation, and today's once", async () => {
  const own = ledgerWorld();
  await appendAt(own, "2030-01-01", "old", said("then"));
  await appendAt(own, "2030-02-01T08:00:00Z", "new", said("now"));
  const read: string[] = [];
  const ledger: ScannedLedger = {
    get: (range) => own.ledger.get(range).finally(() => read.push(range.contextId)),
    list: (range) => own.ledger.list(range),
    listRecent: (range) => own.ledger.listRecent(range),
    describe: (contextId) => own.ledger.describe(contextId),
  };
  const today = selection({ sinceNs: BigInt(Date.parse("2030-02-01")) * 1_000_000n });
  const { tally } = await countEntries(callOf(own, { ledger }), { ...request, selection: today });
  expect([tally.total.count, read]).toEqual([1, ["new"]]);
});

test("the reading of steps pauses for each entry that it parses, and holds only their rows afterwards", async () => {
  let [pauses, held] = [0, 0];
  const call = {
    ledger: world.ledger,
    pause: () => void (pauses += 1),
    hold: (bytes: number) => void (held += bytes),
    onGap() {},
  };
  const [steps] = await Array.fromAsync(new StepMatcher(call, selection()).conversationsIn("langgraph"));
  expect(pauses).toBeGreaterThan(2 * readRecording("langgraph").entries.length);
  expect(Math.floor(held / 1024)).toBe(steps?.steps.length ?? -1);
});

/** Their layers write separate traces, and sums of spans compare only those of one trace. */
const tracedTwice = ["ai-sdk+current+legacy", "langgraph+openinference-langchain+openinference"];

const { twoLayers = [], oneLayer = [] } = Object.groupBy(traceRecordingNames(), (name) =>
  name.split("+").length > 2 ? "twoLayers" : "oneLayer",
);

test.each(withRepeats(twoLayers, oneLayer))(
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
      ...(tracedTwice.includes(name.replace("+stream", "")) ? [] : ["span.output_tokens"]),
    ]) {
      const { tally } = await countEntries(callOf(traced), { ...request, groupBy: [], sums: [field] });
      expect([field, ...tally.total.sums.map(({ sum }) => decimalText(sum))]).toEqual([field, logged]);
    }
  },
);
