import { afterAll, expect, test } from "bun:test";
import { createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { heartbeatMsOf, pauseMsOf, silenceMsOf } from "../../../../src/adapters/ai-sdk/chats/pace.ts";
import { settingsOf } from "../../../../src/adapters/ai-sdk/chats/settings.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { createAssistant } from "./assistant.ts";
import { Hold } from "./model.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());

test.each([20, 40, 100])(
  "%d requests last for 15 minutes, and readers allow for each pause",
  (maxRequests) => {
    const settings = settingsOf({ url: server.url, userId: "u", maxRequests });
    let [requests, elapsedMs] = [5, 0];
    for (let pauseMs = pauseMsOf(settings, requests, 0); pauseMs !== Infinity && requests <= maxRequests;) {
      expect(silenceMsOf(settings, pauseMs)).toBeGreaterThanOrEqual(pauseMs + 4 * heartbeatMsOf(settings));
      [requests, elapsedMs] = [requests + 1, elapsedMs + pauseMs];
      pauseMs = pauseMsOf(settings, requests, elapsedMs);
    }
    expect(requests).toBeLessThan(maxRequests);
    expect(elapsedMs / 60_000).toBeCloseTo(15, 1);
  },
);

test("without a bound, the pauses grow from flushMs to four times as much", () => {
  const settings = settingsOf({ url: server.url, userId: "u" });
  expect([0, 2000, 4000, 8000, 3_600_000].map((ms) => pauseMsOf(settings, 9, ms))).toEqual([
    250, 250, 500, 1000, 1000,
  ]);
});

test("an answer with many events stays within maxRequests, and is stored whole", async () => {
  let requests = 0;
  const counting = (...given: Parameters<typeof fetch>): Promise<Response> => (
    (requests += 1),
    fetch(...given)
  );
  const chats = createChatStore({
    url: server.url,
    fetch: counting,
    userId: "u",
    flushMs: 1,
    maxRequests: 20,
  });
  const assistant = createAssistant();
  const holds = Array.from({ length: 40 }, () => new Hold());
  assistant.willReply(holds.flatMap((hold) => ["word ", hold]));
  const message = { id: "q", role: "user", parts: [{ type: "text", text: "Go on." }] };
  const response = await chats.respond({ id: "long", message }, assistant.answer);
  for (const hold of holds) {
    await hold.reached;
    // Without the bound, each word would be a batch of its own.
    await Bun.sleep(10);
    hold.release();
  }
  await response.text();
  expect(requests).toBeLessThanOrEqual(20);
  expect((await chats.load("long"))[1]?.parts.at(-1)).toMatchObject({
    text: "word ".repeat(40),
    state: "done",
  });
});
