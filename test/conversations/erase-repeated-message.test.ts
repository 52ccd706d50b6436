/** An erased message does not come back with the history of a later call. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { attributes } from "../adapters/otel/requests.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { cli } from "./erasing.ts";
import { attributesOf, type Names, nextMillisecond, Shop, spanOf, type TestSpan } from "./late-turns.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const [question, answer] = ["Please tell me about heron.", "Here is all about heron."];
const chat = { chat: "7", user: "u1" };

/** The texts are the user's and the model's in turn, and the last is the call's answer. */
function callOf(texts: readonly string[], names: Names, parent?: TestSpan): TestSpan {
  const messages = texts.map((content, at) => ({
    role: at % 2 === 0 ? "user" : "assistant",
    parts: [{ type: "text", content }],
  }));
  const call = {
    "gen_ai.operation.name": "chat",
    "gen_ai.input.messages": JSON.stringify(messages.slice(0, -1)),
    "gen_ai.output.messages": JSON.stringify(messages.slice(-1)),
  };
  return spanOf("", {}, parent, attributes({ ...call, ...attributesOf(names) }));
}

async function shopWithoutQuestion({ isTraced = true } = {}): Promise<Shop> {
  const shop = new Shop(server.url);
  await shop.store("7", "heron", "u1");
  if (isTraced) await shop.export(callOf([question, answer], chat));
  expect((await cli(server.url, ["erase", `${shop.name}/chats/7@1`])).code).toBe(0);
  expect(await shop.having(question)).toEqual([]);
  return shop;
}

const later = [question, answer, "Please tell me about egret.", "Here is all about egret."];

test.each([true, false])("a later call is stored without it; traced before: %p", async (isTraced) => {
  const shop = await shopWithoutQuestion({ isTraced });
  const call = callOf(later, chat);
  await shop.store("7", "egret", "u1");
  // The second is the exporter's retry.
  await shop.export(call, call);
  expect(await shop.having(question, "[erased]", "about egret")).toEqual(["[erased]", "about egret"]);
  const { out } = await cli(server.url, ["show", `${shop.name}/chats/7`]);
  expect([out.includes(question), out.includes(answer)]).toEqual([false, true]);
});

test.each([true, false])(
  "so are a call before its root and a folded history; traced: %p",
  async (isTraced) => {
    const shop = await shopWithoutQuestion({ isTraced });
    const root = spanOf("", chat);
    await shop.export(callOf(later, {}, root), root);
    await shop.export(callOf([`Human: ${question}\nAI: ${answer}\nHuman: And owls?`, "Owls hunt."], chat));
    expect(await shop.having(question, "about egret", "And owls")).toEqual(["about egret", "And owls"]);
  },
);

test.each([
  ["another chat", { chat: "8", user: "u1" }],
  ["another user of the id", { chat: "7", user: "u2" }],
  ["a call that names no chat, and has no other message of it", {}],
])("%s keeps the same words", async (_, names) => {
  const shop = await shopWithoutQuestion();
  await shop.export(callOf([question, "Herons are birds."], names));
  expect(await shop.having(question)).toEqual([question]);
});

test("a later call still names its user, although the erased message was that id", async () => {
  const [shop, user] = [new Shop(server.url), "customer-4711"];
  await shop.client.append(`${shop.name}/chats/7`, "message", { role: "user", content: user, user });
  await cli(server.url, ["erase", `${shop.name}/chats/7@1`]);
  await shop.export(callOf([user, "Here is all about egret."], { chat: "7", user }));
  await shop.forget(user, `otel/${shop.name}/`);
  expect(await shop.having("about egret")).toEqual([]);
});

test("a call before its root keeps an equal question after an equal greeting", async () => {
  const shop = new Shop(server.url);
  const opening = ["Hi", "Hello, how can I help?", question];
  await shop.export(callOf(opening.slice(0, 2), chat));
  await nextMillisecond();
  const root = spanOf("", chat);
  const erased = callOf([...opening, answer], {}, root);
  await shop.export(erased, root);
  const { code, out, err } = await cli(server.url, ["erase", `otel/traces/${erased.traceId}@1`]);
  expect(code, out + err).toBe(0);
  const [own, other] = [spanOf("", chat), spanOf("", { chat: "8", user: "u2" })];
  await shop.export(callOf([...opening, ...later.slice(1)], {}, own), own);
  expect(await shop.having(question, answer)).toEqual([]);
  await shop.export(callOf([...opening, "Herons are birds."], {}, other), other);
  expect(await shop.having(question)).toEqual([question]);
});
