/** Evaluations, scores and log records of an erased subject do not stay, whenever they arrive. */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { MarkerStore } from "../../src/answers/erasure/late/marker-store.ts";
import { attributes, logsOf, newId, post } from "../adapters/otel/requests.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { attributesOf, type Names, Shop, spanOf, type TestSpan } from "./late-turns.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const mine = { chat: "7", user: "u1" };

function callOf(responseId: string, names: Names, parent?: TestSpan): TestSpan {
  const call = { "gen_ai.operation.name": "chat", "gen_ai.response.id": responseId };
  return spanOf("", {}, parent, attributes({ ...call, ...attributesOf(names) }));
}

function evaluate(shop: Shop, responseId: string, word: string, traceId?: string): Promise<void> {
  const result = {
    "event.name": "gen_ai.evaluation.result",
    "gen_ai.evaluation.name": "tone",
    "gen_ai.evaluation.explanation": `${shop.name} ${word}`,
    "gen_ai.response.id": responseId,
  };
  const record = { traceId, timeUnixNano: `${Date.now()}000000`, ...attributes(result) };
  return shop.send("logs", logsOf("judge", [record]));
}

async function score(shop: Shop, sessionId: string, word: string): Promise<void> {
  const body = JSON.stringify({ sessionId, name: "helpful", value: 1, comment: `${shop.name} ${word}` });
  expect((await post(`${server.url}/api/public/scores`, body)).ok).toBe(true);
}

/** Forgets the user `u1`, and lets `arrive` run between the plan and the markers. */
async function forgetWhile(shop: Shop, arrive: () => Promise<unknown>): Promise<void> {
  using add = spyOn(MarkerStore.prototype, "add");
  add.mockImplementationOnce(async function (this: MarkerStore, ...call) {
    await arrive();
    await this.add(...call);
  });
  expect(await shop.forget("u1", `otel/${shop.name}/`)).toMatchObject({ complete: true, notices: [] });
}

test("an evaluation of an erased answer does not stay, unless its id may be another's", async () => {
  const shop = new Shop(server.url);
  const [erased, kept, short] = [newId(), newId(), "chatcmpl-417"];
  await shop.export(callOf(erased, mine), callOf(short, mine), callOf(kept, { chat: "8", user: "u2" }));
  await forgetWhile(shop, () => evaluate(shop, erased, "meanwhile"));
  await evaluate(shop, erased, "afterwards");
  await evaluate(shop, erased, "intrace", newId());
  await evaluate(shop, kept, "theirs");
  await evaluate(shop, short, "anybodys");
  const words = ["meanwhile", "afterwards", "intrace", "theirs", "anybodys"];
  expect(await shop.having(...words)).toEqual(["theirs", "anybodys"]);
});

test.each(["call", "root"])("nor does that of a late turn, with the %s first", async (first) => {
  const shop = new Shop(server.url);
  const [id, root] = [newId(), spanOf("", mine)];
  const spans = [callOf(id, {}, root), root];
  await evaluate(shop, id, "step0");
  await shop.forget("u1", `otel/${shop.name}/`);
  for (const [at, span] of (first === "call" ? spans : spans.toReversed()).entries()) {
    await shop.export(span);
    await evaluate(shop, id, `step${at + 1}`);
  }
  expect(await shop.having("step0", "step1", "step2")).toEqual([]);
});

test("a session's score goes with its late first trace, unless another service has the session", async () => {
  const [shop, other] = [new Shop(server.url), new Shop(server.url)];
  const [alone, shared] = [newId(), newId()];
  const turns = [alone, shared].map((chat) => spanOf("late", { chat, user: "u1" }));
  await other.export(spanOf("theirs", { chat: shared, user: "u2" }));
  await shop.forget("u1", `otel/${shop.name}/`);
  await score(shop, alone, "minescore");
  await score(shop, shared, "sharedscore");
  await shop.export(...turns);
  expect(await shop.having("minescore", "sharedscore")).toEqual(["sharedscore"]);
});

test("a log record without a trace that arrives between the plan and the markers is erased", async () => {
  const [shop, other] = [new Shop(server.url), new Shop(server.url)];
  await shop.log("olderlog", { user: "u2" });
  await forgetWhile(shop, async () => {
    await shop.log("minelog", { user: "u1" });
    await shop.log("theirlog", { user: "u2" });
    await other.log("tenantslog", { user: "u1" });
  });
  expect(await shop.having("olderlog", "minelog", "theirlog")).toEqual(["olderlog", "theirlog"]);
  expect(await other.having("tenantslog")).toEqual(["tenantslog"]);
});
