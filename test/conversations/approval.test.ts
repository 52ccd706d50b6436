/** Tools that waited for a person, as LangGraph 1.3.6 for Python has stored them. */

import { afterAll, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { cli } from "./erasing.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

async function store(name: string): Promise<string> {
  const { contexts } = loadRecording({ scenario: "approval", name });
  const entries = [...contexts.values()].flat().map(({ key, payload, metadata }) => ({
    key,
    payload,
    metadata: Object.fromEntries(
      Object.entries(metadata).filter(([field]) => !field.startsWith("converge-ledger/")),
    ),
  }));
  await client.appendBatch(`langgraph/${name}`, entries);
  return `langgraph/${name}`;
}

/** For each thread, the texts in their order, with the sequences of their entries and of their causes. */
const threads: Record<string, [text: string, sequence: number, causes: number[]][]> = {
  "one-of-two": [
    ["Approve refund 0?", 14, [7]],
    ["shipped 1", 15, [7]],
    ["resumed with: yes", 17, [14]],
    ["refund 0 yes", 19, [7, 17]],
  ],
  "two-at-once": [
    ["Approve refund 1?", 13, [7]],
    ["Approve refund 0?", 14, [7]],
    ["resumed with: yes", 16, [13]],
    ["refund 1 yes", 17, [7, 16]],
    ["resumed with: no", 19, [14]],
    ["refund 0 no", 20, [7, 19]],
  ],
  "two-in-turn": [
    ["Approve refund 0?", 9, [5]],
    ["resumed with: yes", 13, [9]],
    ["Approve refund 1?", 14, [13]],
    ["resumed with: yes", 16, [14]],
    ["refund 0 yes", 19, [5, 16]],
  ],
  "in-a-node": [
    ["Send draft?", 12, [7]],
    ["resumed with: go", 13, [12]],
    ["Sent: go", 15, [7, 13]],
  ],
};

test.each(Object.entries(threads))(
  "%s: a result follows its approval, and leads back to it",
  async (name, steps) => {
    const id = await store(name);
    const texts = new RegExp(steps.map(([text]) => RegExp.escape(text)).join("|"), "g");
    for (const command of [["show"], ["prove", "--conversation"]]) {
      const { out } = await cli(url, [...command, id]);
      const [beforeAnswer = ""] = out.split("Done:");
      expect(Array.from(beforeAnswer.match(texts) ?? [])).toEqual(steps.map(([text]) => text));
    }
    for (const [, sequence, causes] of steps) {
      const { entries } = await client.why(`${id}@${sequence}`, { inferred: true });
      expect(entries[0]?.inferred?.map((at) => Number(entries[at]?.sequence))).toEqual(causes);
    }
  },
);

test("an answer that becomes the user's message leads back to the interrupt", async () => {
  const { entries } = await client.why(`${await store("answer-as-message")}@10`, { inferred: true });
  expect(entries.map(({ text }) => text)).toEqual([
    "Ann",
    "The run is resumed with: Ann",
    "The run waits for input: Name?",
    "hi",
  ]);
});
