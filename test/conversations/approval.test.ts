/** A tool that waited for a person, as LangGraph 1.3.6 for Python has stored it. */

import { afterAll, beforeAll, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { type EntryLine, entryOf } from "../console/recording.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { cli } from "./erasing.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });
const id = "langgraph/order-6";

beforeAll(async () => {
  const lines = Bun.JSONL.parse(await Bun.file(`${import.meta.dir}/approved-refund.jsonl`).text());
  const entries = (lines as EntryLine[]).map(entryOf).map(({ key, payload, metadata }) => ({
    key,
    payload,
    metadata: Object.fromEntries(
      Object.entries(metadata).filter(([name]) => !name.startsWith("converge-ledger/")),
    ),
  }));
  await client.appendBatch(id, entries);
});

test("the result leads back through the answer and the question to the call", async () => {
  const { entries } = await client.why(`${id}@15`, { inferred: true });
  const [result, answer, question] = ["refund returned", "The run is resumed with: yes", "The run waits"].map(
    (start) => entries.findIndex(({ text }) => text?.startsWith(start)),
  );
  const call = entries.findIndex(({ text }) => text === "Called refund (order: 6)");
  expect([result, answer, question].map((at) => entries[at ?? -1]?.inferred)).toEqual([
    [call, answer ?? -1],
    [question ?? -1],
    [call],
  ]);
});

test("the transcript and the evidence have the result below the approval", async () => {
  const order = /refund.*waits for input.*resumed with: yes.*Refunded 6.*Result: Refunded 6/s;
  for (const args of [
    ["show", id],
    ["prove", "--conversation", id],
  ])
    expect((await cli(url, args)).out).toMatch(order);
});
