/** Counts the requests that a worker really makes for one answer. */

import { describe, expect, test } from "bun:test";
import { createChatStore } from "../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { within } from "../support/until.ts";
import { startCountingProxy } from "./counting-proxy.ts";
import { openEvents } from "./event-stream.ts";
import { installed, startWorkerd } from "./hosts.ts";
import { newId, questionOf, textsOf } from "./scenarios.ts";
import { startWorld } from "./world.ts";

const maxRequests = 20;
/** The manual's figure. Cloudflare allows six. */
const connectionsMax = 3;

/** The worker's clock runs a thousand times as fast, so that an answer of two seconds lasts half an hour. */
const workerFor = (url: string): string => `import { createChatStore } from "converge-ledger/ai-sdk";
import { answer } from "./application.mjs";
performance.now = () => 1000 * Date.now();
export default {
  async fetch(request, env, context) {
    const waitUntil = (stored) => context.waitUntil(stored);
    const chats = createChatStore({ url: "${url}", userId: "user", waitUntil, maxRequests: ${maxRequests}, silenceMs: 100 });
    return await chats.respond(await request.json(), answer);
  },
};`;

async function startAnswer() {
  await using stack = new AsyncDisposableStack();
  const world = stack.use(await startWorld());
  const proxy = stack.use(startCountingProxy(world.ledgerUrl));
  const source = workerFor(proxy.url);
  const host = stack.use(await startWorkerd(world, { source, compatibilityDate: "2026-12-01" }));
  const id = newId();
  const page = openEvents(host.url, questionOf(id));
  const call = await world.model.asked(id);
  const ledger = createLedgerClient({ url: world.ledgerUrl });
  // After two seconds a stop stores the answer itself, without the words that only the worker has.
  const putBatch: LedgerClient["putBatch"] = async (contextId, values) => {
    if ([...values].some(({ key }) => key === "message")) await page.whole();
    return await ledger.putBatch(contextId, values);
  };
  const chats = createChatStore({ client: { ...ledger, putBatch }, userId: "user" });
  let said = "";
  const owned = stack.move();
  return {
    call,
    page,
    stop: () => chats.stop(id),
    async speak(words: number): Promise<void> {
      for (let count = 0; count < words; count += 1) {
        call.say(`${count} `);
        said += `${count} `;
        await page.until(said);
        await Bun.sleep(20);
      }
    },
    async expectWholeWithinBounds(): Promise<void> {
      expect(await page.whole()).toBe(said);
      expect(textsOf(await chats.load(id))).toEqual([id, said]);
      expect(proxy.calls.length).toBeLessThanOrEqual(maxRequests);
      expect(proxy.mostOpen()).toBeLessThanOrEqual(connectionsMax);
      expect(host.complaints).toEqual([]);
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

describe.skipIf(installed.workerd === null)("maxRequests bounds the subrequests of (needs workerd)", () => {
  test.each([
    ["a short answer", 1],
    ["a long answer", 100],
  ])("%s", async (_name, words) => {
    await using answer = await startAnswer();
    await answer.speak(words);
    answer.call.end();
    await answer.expectWholeWithinBounds();
  });

  test("a long answer that is stopped", async () => {
    await using answer = await startAnswer();
    await answer.speak(100);
    expect(await answer.stop()).toBe(true);
    await within("the model is cancelled", answer.call.cancelled);
    await answer.expectWholeWithinBounds();
  });
});
