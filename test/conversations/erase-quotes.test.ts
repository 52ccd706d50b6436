import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { Searcher } from "../../src/answers/search/searcher.ts";
import { StoreIndex } from "../../src/indexes/search/index/store-index.ts";
import { send } from "../console/recorded-traces.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { cli, traceContext, turnOf } from "./erasing.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });
const plan = () => cli(url, ["erase", "--conversation", "otel/shop/quoted", "--dry-run"]);

test("among many traces, the one that is quoted is found without a search", async () => {
  const traces = Array.from({ length: 8 }, (_, at) => `quoted ${at}`);
  for (const trace of traces) await send(url, turnOf({ trace, conversation: "quoted", word: "quotedword" }));
  const content = JSON.stringify({ found: [{ ref: `${traceContext("quoted 5")}@1` }] });
  await client.append("chats/quoting", "message", { role: "tool", tool_call_id: "1", content });
  await client.append("chats/mentioning", "note", `opened ${traceContext("quoted 2")}`);
  using searches = spyOn(Searcher.prototype, "search");
  const { out } = await plan();
  expect(out.match(/^stays: .*/gm)).toEqual(["stays: chats/quoting (may quote its entries)"]);
  expect(searches).not.toHaveBeenCalled();
  const escaped = `{"role":"tool","content":"see ${traceContext("quoted 1")}\\u00401"}`;
  await client.append("chats/escaped", "message", escaped);
  expect((await plan()).out).toContain("stays: chats/escaped");
});

test("if the index cannot locate the quotes, the newest thousand mentions are read", async () => {
  using spies = new DisposableStack();
  for (const method of ["locateApart", "locate"] as const)
    spies.use(spyOn(StoreIndex.prototype, method).mockResolvedValue(undefined));
  await send(url, turnOf({ trace: "cited", conversation: "cited", word: "citedword" }));
  await client.append("chats/citing", "note", "see otel/shop/cited@1");
  const planCited = () => cli(url, ["erase", "--conversation", "otel/shop/cited", "--dry-run"]);
  const few = await planCited();
  expect(few.out).toContain("stays: chats/citing");
  expect(few.err).not.toContain("incomplete");
  const mentions = Array.from({ length: 500 }, () => ({ key: "note", payload: "opened otel/shop/cited" }));
  for (const contextId of ["mentions/1", "mentions/2"]) await client.appendBatch(contextId, mentions);
  expect((await planCited()).err).toContain("the search for quotes is incomplete");
});
