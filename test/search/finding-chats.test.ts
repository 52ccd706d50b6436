import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { sampleOf, storeSample } from "../recordings/samples.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs, until } from "../support/until.ts";
import { expectChatsFound } from "./finding-chats.ts";

setDefaultTimeout(4 * patienceMs);
const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);

test("chats are found by what was said before instructions, and by amounts, addresses and notes", async () => {
  await using server = await startInProcessServer(workerUrl);
  await expectChatsFound(server.url);
});

test("instructions that a tracer prints without their role come last too", async () => {
  await using server = await startInProcessServer(workerUrl);
  const ledger = createLedgerClient({ url: server.url });
  for (const name of ["haystack+openinference", "llamaindex+openinference", "pydantic-ai"])
    await storeSample(server.url, sampleOf({ scenario: "refunds", name })[1]);
  const content = `Can you help with orders? ${"It is a long story. ".repeat(5000)}`;
  await ledger.append("chats/1", "message", { role: "user", content });
  const { hits } = await ledger.search('"help with orders"', { groupBy: "conversation" });
  expect([hits[0]?.conversation, hits.length]).toEqual(["chats/1", 4]);
});

test("the index finds what was said without a reading of the instructions", async () => {
  await using server = await startInProcessServer(workerUrl);
  const ledger = createLedgerClient({ url: server.url });
  const message = (role: string, content: string): { key: string; payload: object } => ({
    key: "message",
    payload: { role, content },
  });
  // More than a search reads to find what was said.
  const instructions = Array.from({ length: 20 }, (_, at) => message("system", `Refund rule ${at}: refund.`));
  const story = `Where is my refund? ${"It is a long story. ".repeat(2000)}`;
  await ledger.appendBatch("chats/said", [message("user", story)]);
  for (let at = 0; at < 12; at += 1)
    await ledger.appendBatch(`chats/${at}`, [...instructions, message("user", "Hello.")]);

  const { hits } = await ledger.search("refund", { limit: 2 });
  expect([hits[0]?.context, hits.length]).toEqual(["chats/said", 2]);
  expect(hits[1]?.score).toBeGreaterThan(1e-9);

  // Until its entries are in stored segments, any chat may have said the word.
  const { conversations, nextPageToken: pageToken } = await until("a page of one look-up", async () => {
    let examined = 0;
    const page = await ledger.conversations({
      text: "refund",
      limit: 1,
      onProgress: (count) => (examined = count),
    });
    return examined === 1 && page;
  });
  expect(conversations.map(({ id }) => id)).toEqual(["chats/said"]);
  const rest = await ledger.conversations({ text: "refund", limit: 1, pageToken });
  expect(rest.conversations.map(({ match }) => match?.role)).toEqual(["system"]);
});
