/** Words, feedback and counts of the list, through the client, HTTP and the command. */

import { afterAll, beforeAll, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { clientTools } from "../cli/client-tools.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { type InProcessServer, startInProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { scrape } from "../support/scrape.ts";
import { until } from "../support/until.ts";
import { AllWords } from "../../src/answers/list/all-words.ts";
import { expectFilters, fillLedger } from "./listed-ledger.ts";

let server: InProcessServer;
let url: string;
let client: LedgerClient;
beforeAll(async () => {
  server = await startInProcessServer(workerUrl);
  ({ url } = server);
  client = createLedgerClient({ url, attemptsMax: 1 });
  await fillLedger(client, url);
});
afterAll(() => server[Symbol.asyncDispose]());

async function cli(...args: string[]): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url }, isTerminal: true });
  await runCli(["conversations", ...args], io, clientTools);
  return io.written.out() + io.written.err();
}

test("filters and counts what frameworks have written", () => expectFilters(client));

test("HTTP and the command give the match, and count the other entries", async () => {
  const content = "Hello. Refund my \u001b[2Jred kettle! Thanks.";
  await client.append("chats/1", "message", JSON.stringify({ role: "user", content }));
  await client.append("notes", "facts", "kettles are refunded within a week");
  await client.append("notes", "facts", "kettles boil");
  expect(await cli("--text", "kettle refund")).toContain("match (user): Refund my [2Jred kettle!\n");
  expect(await cli("--count", "--agent", "chats")).toStartWith("all\t1\nfailed\t0\n");
  expect(await cli("--feedback", "good")).toContain("is no filter");
  // The count of other entries is a lower bound until a new ledger has stored its first index segment.
  await until("the index is stored", async () => {
    const metrics = await scrape(url);
    return metrics.value("converge_ledger_search_index_segments") > 0;
  });
  expect(await (await fetch(`${url}/v1/conversation-counts?text=kettle+refund`)).json()).toMatchObject({
    all: { count: 1, atLeast: false },
    otherEntries: { count: 1, atLeast: false },
  });
});

test.each([
  ['"red kettle"', "A kettle, red.", undefined],
  ["where is my order 12345678", "Hi. Order 12345678 is late. Why?", "Order 12345678 is late."],
  ["kettle broken", "Hi. My kettle! It is broken. Bye.", "My kettle! It is broken."],
  ["order 12345678", "Order 99999999 is late.", undefined],
  ["8187117c", "See 8187117c0a9b4d1e8f3a5c6d7e8f9a0b", "See 8187117c0a9b4d1e8f3a5c6d7e8f9a0b"],
  ["C-1652", "Customer C-1652 called", "Customer C-1652 called"],
  ["track parcel", "track_parcel failed", "track_parcel failed"],
  ["退款", "你好。我要退款。谢谢", "我要退款"],
  ["???", "Why???", undefined],
])("looks for %s in %s", async (words, text, sentence) => {
  expect(await new AllWords(words).sentenceIn(text, () => undefined)).toBe(sentence);
});
