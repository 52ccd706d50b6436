import { afterAll, expect, test } from "bun:test";
import type { UIMessage } from "ai";
import { type ChatStore, createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { isReleaseTier } from "../../../support/release-tier.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { sized, sizedLimitMs } from "../../../support/sized.ts";
import { testSeed } from "../../../support/test-seed.ts";
import { until } from "../../../support/until.ts";
import { withoutIndex } from "../../without-index.ts";
import { RandomSession } from "./random/random-session.ts";

const server = await startServerProcess(withoutIndex);
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });
const firstSeed = testSeed(1);
const seeds = Array.from({ length: sized(isReleaseTier ? 30 : 5, 300) }, (_, at) => firstSeed + at);
const operations = 20;

test.each(seeds)(
  "after random operations the store has what the SDK's chat holds, seed %d",
  async (seed) => {
    const newStore = (): ChatStore<UIMessage> =>
      createChatStore({ client, userId: "user", flushMs: 10, onError: () => {} });
    const session = new RandomSession(seed, newStore);
    const following = new AbortController();
    let followed: unknown;
    const follower = (async (): Promise<void> => {
      for await (const messages of newStore().follow(session.id, { signal: following.signal }))
        followed = messages;
    })();
    try {
      for (let count = 0; count < operations; count++) await session.step();
      await until("a follower has the current branch", () => Bun.deepEquals(followed, session.expected));
      await expectTrueRecord(session, await newStore().contextOf(session.id));
    } catch (error) {
      console.error(`The operations of seed ${seed}: ${session.log.join(" ")}`);
      throw error;
    } finally {
      following.abort();
      await follower;
    }
  },
  sizedLimitMs(120_000),
);

async function expectTrueRecord(session: RandomSession, contextId: string): Promise<void> {
  const { toolRuns, calls, reportedCalls } = session.assistant;
  expect(toolRuns).toEqual([...new Set(toolRuns)]);
  const payments = calls.flatMap(({ toolCalls }) => toolCalls).filter(({ tool }) => tool === "pay");
  expect(payments.filter(({ id }) => toolRuns.includes(id) && !session.approved.has(id))).toEqual([]);

  const { conversations } = await client.conversations({ prefix: contextId });
  const row = conversations.find(({ id }) => id === contextId);
  const sum = (kind: "input" | "output"): number =>
    reportedCalls.reduce((all, { tokens }) => all + (tokens?.[kind] ?? 0), 0);
  expect([row?.inputTokens, row?.outputTokens]).toEqual([sum("input"), sum("output")]);
}
