import { afterAll, expect, test } from "bun:test";
import { Chat } from "@ai-sdk/react";
import { DefaultChatTransport } from "ai";
import { changed } from "../../../../src/adapters/ai-sdk/json-change.ts";
import type { FeedEvent, StoredState } from "../../../../src/adapters/ai-sdk/page/feed.ts";
import { serverEventsOf } from "../../../../src/adapters/ai-sdk/page/server-events.ts";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { startGuarded } from "../../../access/guarded-server.ts";
import { freePort } from "../../../support/free-port.ts";
import { until } from "../../../support/until.ts";
import { Application, messageOf, textsOf } from "./application.ts";

const server = await startGuarded();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = { url: server.url, token: server.adminToken };
const json = { "content-type": "application/json" };
const saved = [messageOf("q", "About lanterns"), messageOf("a", "They glow.", "assistant")];

const outcomeOf = async (response: Response): Promise<[number, string]> => [
  response.status,
  await response.text(),
];

test("the SDK's own transport asks and resumes, and the model gets the further fields", async () => {
  const application = new Application(ledger);
  const transport = new DefaultChatTransport({ fetch: application.fetch as typeof fetch });
  const [asking, reloaded] = [new Chat({ id: "a/b ü", transport }), new Chat({ id: "a/b ü", transport })];
  const asked = asking.sendMessage({ text: "Hi" }, { body: { model: "fast" } });
  const call = await application.call(0);
  call.say("Hel");
  const resumed = reloaded.resumeStream();
  await until("the replay", () => textsOf(reloaded.messages).join() === "Hel");
  call.say("lo");
  call.finish();
  await Promise.all([asked, resumed]);
  expect([textsOf(asking.messages), textsOf(reloaded.messages)]).toEqual([["Hi", "Hello"], ["Hello"]]);
  expect(call.fields).toEqual({ id: "a/b ü", model: "fast" });
  expect((await application.fetch("/api/chat/a%2Fb%20%C3%BC/stream")).status).toBe(204);
});

test("the routes load, rename, list, vote, stop and delete, for their user alone", async () => {
  const [application, stranger] = [new Application(ledger), new Application(ledger)];
  const read = async (path: string, from = application): Promise<unknown> =>
    await (await from.fetch(`/api/chat${path}`)).json();
  await application.chats.save("c", saved);
  await application.post("/c/title", { title: "Light" });
  await application.post("/c/vote", { messageId: "a", vote: "down" });
  await stranger.fetch("/api/chat/c", { method: "DELETE" });
  expect(await read("/c")).toMatchObject({ messages: saved, status: "ready" });
  expect(await read("/c", stranger)).toMatchObject({ messages: [] });
  expect(await read("/c/votes")).toEqual({ a: "down" });
  expect(await read("?limit=1")).toMatchObject({ chats: [{ id: "c", title: "Light" }] });
  expect(await read("/?text=kettles")).toMatchObject({ chats: [] });
  expect(await (await application.post("/c/stop", {})).json()).toEqual({ stopped: false });
  expect((await application.fetch("/api/chat/c")).headers.get("cache-control")).toBe("no-store");
  expect((await application.fetch("/api/chat/c", { method: "DELETE" })).status).toBe(204);
  expect(await read("/c")).toMatchObject({ messages: [] });
});

test.each<[string, string, string | undefined, number, string]>([
  ["GET", "/api/chatter", undefined, 404, "option api"],
  ["GET", "/api/chat/c/constructor", undefined, 404, "no route"],
  ["GET", "/api/chat/c/votes/more", undefined, 404, "no route"],
  ["GET", "/api/chat/c/stop", undefined, 405, "takes POST"],
  ["GET", "/api/chat/%E0", undefined, 400, "percent-encoding"],
  ["GET", "/api/chat//live", undefined, 400, "id"],
  ["GET", "/api/chat?limit=many", undefined, 400, "limit"],
  ["GET", "/api/chat?limit=99999999999", undefined, 400, "limit"],
  ["GET", "/api/chat?pageToken=wrong", undefined, 400, "oken"],
  ["POST", "/api/chat", "{", 400, "not valid JSON"],
  ["POST", "/api/chat", "[]", 400, "JSON object"],
  ["POST", "/api/chat", "{}", 400, "no message"],
  ["POST", "/api/chat", `"${"x".repeat(1000)}"`, 413, "1000 bytes"],
  ["POST", "/api/chat/c/title", '{"title":7}', 400, "title"],
  ["POST", "/api/chat/c/vote", '{"messageId":"a","vote":"sideways"}', 400, "vote"],
  ["POST", "/api/chat/c/vote", '{"vote":"up"}', 400, "messageId"],
  ["POST", "/api/chat/c/branch", '{"messageId":"a","index":"0"}', 400, "index"],
  ["POST", "/api/chat/c/branch", '{"messageId":"a","index":5}', 400, "index"],
])("refusal %#: %s %s", async (method, url, body, status, text) => {
  const application = new Application(ledger, { maxBodyBytes: 1000 });
  await application.chats.save("c", saved);
  const response = await application.fetch(url, { method, headers: json, ...(body && { body }) });
  expect(await outcomeOf(response)).toEqual([status, expect.stringContaining(text)]);
  expect([application.errors, application.calls]).toEqual([[], []]);
});

test.each(["text/plain", "application/x-www-form-urlencoded", "text/plain; application/json"])(
  "a change with the type %s, which another site could send, is refused",
  async (type) => {
    const application = new Application(ledger);
    const body = JSON.stringify({ id: "c", message: saved[0] });
    for (const url of ["/api/chat", "/api/chat/c/stop"])
      expect(
        (await application.fetch(url, { method: "POST", headers: { "content-type": type }, body })).status,
      ).toBe(415);
  },
);

test("an endless body is read only up to the limit", async () => {
  const application = new Application(ledger, { api: "/talk/", maxBodyBytes: 1000 });
  const body = new ReadableStream({ pull: (stream) => stream.enqueue(new Uint8Array(100)) });
  expect((await application.fetch("/talk", { method: "POST", headers: json, body })).status).toBe(413);
});

test.each([
  [
    503,
    "The chats are not available at the moment. Try again.",
    async () => ({ url: `http://127.0.0.1:${await freePort()}` }),
  ],
  [
    500,
    "The server could not handle the request.",
    async () => ({ ...ledger, token: await server.issue("read:other/*") }),
  ],
])("a failure of the ledger is %d, and only onError learns why", async (status, text, optionsOf) => {
  const application = new Application({ ...(await optionsOf()), attemptsMax: 1 });
  const responses = [
    await application.post("", { id: "c", message: saved[0] }),
    await application.fetch("/api/chat/c"),
    await application.fetch("/api/chat/c/live"),
  ];
  for (const response of responses) expect(await outcomeOf(response)).toEqual([status, text]);
  expect([application.errors.length, application.calls]).toEqual([3, []]);
});

async function openFeed(application: Application, before?: StoredState) {
  const controller = new AbortController();
  const response = await application.fetch(`/api/chat/c/live?cursor=${before?.cursor ?? ""}`);
  const events = serverEventsOf(response, controller.signal);
  const feed = {
    bytes: 0,
    state: before as StoredState,
    async readUntil(isReached: (state: StoredState) => boolean): Promise<void> {
      do {
        const data = (await events.next()).value ?? "";
        const { keep, change } = JSON.parse(data) as FeedEvent;
        const earlier = keep === undefined ? feed.state : { messages: before?.messages.slice(0, keep) ?? [] };
        feed.state = changed(earlier, change) as StoredState;
        feed.bytes += data.length;
      } while (!isReached(feed.state));
    },
    [Symbol.dispose]: () => controller.abort(),
  };
  return feed;
}

test("the feed's bytes grow with the change, also across connections", async () => {
  const application = new Application(ledger);
  const long = Array.from({ length: 40 }, (_, at) =>
    messageOf(`m${at}`, "x".repeat(5000), at % 2 ? "assistant" : "user"),
  );
  await application.chats.save("c", long);
  using feed = await openFeed(application);
  await feed.readUntil(() => true);
  const before = feed.state;
  feed.bytes = 0;
  const answered = application.post("", { id: "c", message: messageOf("q", "Go on") }).then(outcomeOf);
  const call = await application.call(0);
  for (let count = 1; count <= 20; count++) {
    call.say("y".repeat(1000));
    await feed.readUntil(({ messages }) => textsOf(messages).at(-1)?.length === count * 1000);
  }
  call.finish();
  await answered;
  await feed.readUntil(({ status }) => status === "ready");
  expect(feed.bytes).toBeLessThan(25_000);
  expect(feed.state).toMatchObject(await application.chats.state("c"));

  const edited = application.post("", { id: "c", message: messageOf("q", "Other") }).then(outcomeOf);
  (await application.call(1)).finish();
  await edited;
  for (const known of [before, feed.state]) {
    using again = await openFeed(application, known);
    await again.readUntil(() => true);
    expect(again.bytes).toBeLessThan(1000);
    expect(again.state).toMatchObject(await application.chats.state("c"));
  }
});

test.each(["cancels the response", "aborts the request"])(
  "the feed ends its watch when the server %s",
  async (way) => {
    let watches = 0;
    const client = createLedgerClient({
      ...ledger,
      interceptors: [
        (next) => (request) => {
          if (request.method.name.startsWith("Watch")) {
            watches += 1;
            request.signal.addEventListener("abort", () => (watches -= 1));
          }
          return next(request);
        },
      ],
    });
    const application = new Application({ client });
    const request = new AbortController();
    const reader = (
      await application.fetch("/api/chat/c/live", { signal: request.signal })
    ).body?.getReader();
    await reader?.read();
    await until("the watch has begun", () => watches === 1);
    if (way === "aborts the request") request.abort();
    else await reader?.cancel();
    await until("the watch has ended", () => watches === 0);
    expect(application.errors).toEqual([]);
  },
);
