import { expect, test } from "bun:test";
import * as sdk from "@openai/agents";
import { assistantMessage, functionCall, modelResponse, ScriptedModel } from "@openai/agents/testing";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { newSession } from "./sessions.ts";

sdk.setTracingDisabled(true);

test("a search shows each message and tool call once, without bookkeeping", async () => {
  await using server = await startServerProcess();
  const ledger = createLedgerClient({ url: server.url });
  const excerpts = async (text: string): Promise<string[]> =>
    (await ledger.search(text, { prefix: "openai/" })).hits.map(({ excerpt }) => excerpt).toSorted();
  const outputs: sdk.ModelResponse["output"][] = [
    [
      {
        type: "reasoning",
        id: "rs_1",
        content: [{ type: "input_text", text: "A fern needs rain" }],
        providerData: { encrypted_content: "opaque" },
      },
      {
        type: "hosted_tool_call",
        name: "web_search_call",
        status: "completed",
        providerData: { type: "web_search_call", id: "ws_1", action: { type: "search", query: "fern care" } },
      },
      functionCall("water", { plant: "fern" }, { callId: "call_77" }),
    ],
    [assistantMessage("Your fern is fine")],
    [{ type: "compaction", id: "cmp_1", encrypted_content: "opaque" }, assistantMessage("Your fern is fine")],
  ];
  const water = sdk.tool({
    name: "water",
    description: "Waters a plant",
    parameters: {
      type: "object",
      properties: { plant: { type: "string" } },
      required: ["plant"],
      additionalProperties: false,
    },
    execute: () => "the fern is wet",
  });
  const model = new ScriptedModel(outputs.map((output) => modelResponse(output)));
  const agent = new sdk.Agent({ name: "Gardener", model, tools: [water] });
  const session = newSession(ledger, "garden");
  for (const prompt of ["Is my fern dry?", "Is my fern dry?"]) await sdk.run(agent, prompt, { session });

  expect(await ledger.last("openai/garden", { key: "marker" })).toHaveLength(1);
  expect(await excerpts("fern")).toEqual([
    "A fern needs rain",
    "Is my fern dry?",
    "Your fern is fine",
    "water · plant: fern",
    "water · the fern is wet",
    "web_search_call · search · query: fern care",
  ]);
  const bookkeeping =
    "item message javascript role user assistant status completed opaque 77 name marker replace";
  expect(await excerpts(bookkeeping)).toEqual([]);

  const annotations = [{ type: "url_citation", title: "Almanac", url: "https://example.com" }];
  const cited = { role: "assistant", content: [{ type: "output_text", text: "Rain", annotations }] };
  await ledger.append("openai/cited", "item:message", cited, { metadata: { sdk: "python" } });
  expect(await excerpts("almanac")).toEqual([expect.stringContaining("Almanac")]);
}, 60_000);
