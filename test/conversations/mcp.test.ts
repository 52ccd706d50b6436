import { afterAll, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { callTool } from "../support/mcp-call.ts";
import { sendChat, store, traceContext } from "./erasing.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {
  index: "none",
  drainMs: "0",
});
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

interface Answer {
  readonly id: string;
  readonly conversations: { id: string }[];
  readonly items: { kind: string; text: string; failed?: true; ref: string }[];
  readonly next?: object;
}

/** `callTool` throws if an answer is too long. */
async function pages(name: string, given: object): Promise<Answer[]> {
  const page = JSON.parse(await callTool(server, name, given)) as Answer;
  return [page, ...(page.next ? await pages(name, page.next) : [])];
}

test("lists conversations with filters, and reads one from its trace", async () => {
  await sendChat(server.url, "traced", "invoice", "user-7");
  await store(client, "langgraph", "langgraph/garden", "fern");
  const ids = async (given: object): Promise<string[]> =>
    (await pages("conversations", given)).flatMap(({ conversations }) => conversations.map(({ id }) => id));
  expect(await ids({ limit: 1 })).toEqual(["langgraph/garden", "otel/shop/traced"]);
  expect(await ids({ user: "user-7", failed: false, since: "1h", limit: 0 })).toEqual(["otel/shop/traced"]);
  expect((await pages("conversation", { id: traceContext("traced 1") }))[0]?.id).toBe("otel/shop/traced");

  const [whole] = await pages("conversation", { id: "langgraph/garden" });
  expect(whole?.items[0]).toMatchObject({ role: "user", text: "Water the plants" });
  expect(whole?.items.filter(({ failed }) => failed).map(({ kind }) => kind)).toEqual(["call", "result"]);
  const paged = await pages("conversation", { id: "langgraph/garden", limit: 2 });
  expect(paged.flatMap(({ items }) => items)).toEqual(whole?.items ?? []);
});

test("long ids and texts come in bounded pages, with nothing left out", async () => {
  const content = '"é\u0001😀'.repeat(6000);
  const ids = Array.from({ length: 12 }, (_, at) => `long/${at}${'"'.repeat(1000)}`);
  for (const id of ids)
    await client.append(id, "message", {
      role: "user",
      content: id === ids[0] ? content : content.slice(0, 500),
    });
  const listed = await pages("conversations", { prefix: "long/" });
  expect(listed.flatMap(({ conversations }) => conversations.map(({ id }) => id))).toEqual(ids.toReversed());
  const read = await pages("conversation", { id: ids[0] });
  expect(read.flatMap(({ items }) => items.map(({ text }) => text)).join("")).toBe(content);
});

test("refuses what it cannot read", async () => {
  expect(await callTool(server, "conversation", { id: "nowhere" })).toContain("NOT_FOUND");
  expect(await callTool(server, "conversation", { id: "langgraph/garden", skip: 999 })).toContain(
    "skip is 999",
  );
  expect(await callTool(server, "conversations", { since: "soon" })).toContain('since is "soon"');
});
