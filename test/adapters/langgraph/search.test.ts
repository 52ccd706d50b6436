import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { entryWith, hitsOf } from "../../search/documents/entries.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { chatGraph, onThread } from "./graphs.ts";

test("each message of a thread is one hit, in whichever order its copies rank", async () => {
  await using server = await startServerProcess();
  const client = createLedgerClient({ url: server.url });
  const graph = chatGraph(new LedgerSaver({ client }), (text) => `noted: ${text.length} letters`);
  const said = ["invoice 4711 is late", "yes", "send invoice 4712 again", "yes"];
  for (const content of said) await graph.invoke({ messages: [{ role: "user", content }] }, onThread("t"));
  const entries = await Array.fromAsync(client.get("langgraph/t"), ({ payload, key, metadata }) =>
    entryWith(payload, key, metadata),
  );
  expect(entries.filter((entry) => hitsOf("4711", [entry]).length > 0).length).toBeGreaterThan(4);
  expect(hitsOf("langchain kwargs checkpoint constructor pregel branch human", entries)).toEqual([]);
  await fc.assert(
    fc.property(fc.shuffledSubarray(entries, { minLength: entries.length }), (order) => {
      expect(hitsOf("invoice", order).toSorted()).toEqual([
        "invoice 4711 is late",
        "send invoice 4712 again",
      ]);
      expect(hitsOf("yes", order)).toEqual(["yes", "yes"]);
    }),
    { numRuns: 20 },
  );
});
