/** A second erasure of a user finds the history that a running graph has stored again with a saver up to version 0.7.0. */

import { afterAll, afterEach, expect, setDefaultTimeout, setSystemTime, test } from "bun:test";
import { AIMessage, HumanMessage } from "@langchain/core/messages";
import type { RunnableConfig } from "@langchain/core/runnables";
import { MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { markerLifetimeMs } from "../../../src/answers/erasure/late/marker.ts";
import { lateContextId } from "../../../src/core/own-contexts.ts";
import { dayMs } from "../../../src/core/time-text.ts";
import { firstToken } from "../../access/guarded-server.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { patienceMs } from "../../support/until.ts";
import { expireMarks, markPartsOf } from "../../conversations/expiring-marks.ts";
import { type Report, Shop, spanOf } from "../../conversations/late-turns.ts";

setDefaultTimeout(4 * patienceMs);
const workerUrl = new URL("../../../src/server/store-writer.ts", import.meta.url);
const server = await startInProcessServer(workerUrl, { auth: "always" });
afterAll(() => server[Symbol.asyncDispose]());
afterEach(() => setSystemTime());
const token = await firstToken(server);
const client = createLedgerClient({ url: server.url, token });
const newShop = (): Shop => new Shop(server.url, token);
const staysOf = ({ stays }: Report): string[] => stays.map(({ context }) => context);

/** Never shows the saver the config of a run. */
class UnfencedSaver extends LedgerSaver {
  override getTuple({ configurable = {} }: RunnableConfig): ReturnType<LedgerSaver["getTuple"]> {
    return super.getTuple({ configurable });
  }
}

/** Runs a turn in the thread that has the shop's name. `meanwhile` runs within the graph's node. */
async function turn(
  shop: Shop,
  text: string,
  user?: string,
  meanwhile?: () => Promise<unknown>,
): Promise<void> {
  const graph = new StateGraph(MessagesAnnotation)
    .addNode("answer", async () => {
      await meanwhile?.();
      return { messages: [new AIMessage("Noted.")] };
    })
    .addEdge(START, "answer")
    .compile({ checkpointer: new UnfencedSaver({ client, prefix: `${shop.name}/chats/` }) });
  await graph.invoke(
    { messages: [new HumanMessage(`${shop.name} ${text}`)] },
    { durability: "sync", configurable: { thread_id: shop.name, ...(user && { user_id: user }) } },
  );
}

test.each(["user", "thread"])(
  "a graph that ran during the erasure of its %s is found again",
  async (what) => {
    const shop = newShop();
    await turn(shop, "firstword", "u1");
    await turn(shop, "secondword", undefined, () =>
      what === "user" ? shop.forget("u1") : client.erase(`${shop.name}/chats/${shop.name}`, "all"),
    );
    expect(await shop.having("firstword")).toEqual(["firstword"]);
    expect(await shop.forget("u1", "elsewhere/")).toMatchObject({ conversations: [], stays: [] });
    expect(await shop.forget("u1")).toMatchObject({ complete: true, stays: [] });
    expect(await shop.having("firstword", "secondword")).toEqual([]);
  },
);

test.each([
  ["another user", "u2", 0],
  ["no user", undefined, 1],
])("a new thread of %s with the erased id is not erased", async (_, user, stays) => {
  const shop = newShop();
  await turn(shop, "firstword", "u1");
  await shop.forget("u1");
  await turn(shop, "newword", user);
  expect(staysOf(await shop.forget("u1"))).toHaveLength(stays);
  expect(await shop.having("newword")).toEqual(["newword"]);
});

test("marks expire and are erased, but not the lead to a thread that was stored again", async () => {
  const shop = newShop();
  const parts = await markPartsOf(shop);
  await turn(shop, "firstword", "u9");
  const old = spanOf("oldword", { user: "u9" });
  await turn(shop, "secondword", undefined, () => shop.forget("u9"));
  setSystemTime(Date.now() + markerLifetimeMs + 2 * dayMs);
  await shop.export(old);
  expect(await shop.having("oldword")).toEqual(["oldword"]);
  setSystemTime();
  await expireMarks(parts, 9);
  expect(await client.last(lateContextId, { key: "mark" })).toEqual([]);
  await shop.forget("u9");
  expect(await shop.having("firstword")).toEqual([]);
});
