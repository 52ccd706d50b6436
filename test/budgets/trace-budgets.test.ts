/** The way in which spans are divided into traces must not decide their cost. Each test compares two ways on one server. */

import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { send } from "../console/recorded-traces.ts";
import { type BatchJob, outputTokensPerChat, spansOfJob } from "../conversations/batch-job.ts";
import { conversationIdOf, type LongChat, turnsOfChat } from "../conversations/long-chat.ts";
import { lacksPostgres } from "../support/postgres-server.ts";
import { startCountedServer } from "./counted-server.ts";

const testMsMax = 600_000;
const backgroundMs = 40_000;

test(
  "300 chats in one trace take as many messages between threads as in 300 traces, also when it has grown",
  async () => {
    await using server = await startCountedServer("file");
    const client = createLedgerClient({ url: server.url, retryMs: 0 });
    let chats = 0;
    const messagesFor = async (job: BatchJob): Promise<number> => {
      const work = await server.workDuring(async () => {
        await send(server.url, spansOfJob(job));
        await server.advance(backgroundMs);
      });
      chats += job.chats;
      const { totals } = await client.usage();
      expect([totals.conversations, totals.outputTokens]).toEqual([chats, chats * outputTokensPerChat]);
      const ofReadings = work.events("messages").filter(([label]) => label.includes("conversation-thread"));
      return ofReadings.reduce((sum, [, count]) => sum + count, 0);
    };
    const apart = await messagesFor({ name: "apart", chats: 300, isOneTrace: false });
    const job = { name: "together", chats: 300, isOneTrace: true };
    expect(await messagesFor(job)).toBeLessThanOrEqual(1.1 * apart);
    expect(await messagesFor({ ...job, from: 300, chats: 1 })).toBeLessThanOrEqual(1.1 * apart);
  },
  testMsMax,
);

test.skipIf(lacksPostgres)(
  "showing 100 traces takes few more statements than showing one (needs postgres)",
  async () => {
    await using server = await startCountedServer("postgres");
    const client = createLedgerClient({ url: server.url, retryMs: 0 });
    const statementsFor = async (chat: LongChat): Promise<number> => {
      await send(server.url, [...turnsOfChat(chat)].flat());
      // No reader and no cached entry outlasts this.
      await server.advance(10 * backgroundMs);
      const work = await server.workDuring(async () => {
        const { messages } = await client.conversation(conversationIdOf(chat));
        expect(messages.length).toBeGreaterThanOrEqual(2 * chat.turns);
      });
      return work.total("statements");
    };
    const chat = { form: "json", turns: 100, sentences: 0 } as const;
    const one = await statementsFor({ ...chat, name: "one", turns: 1 });
    const many = await statementsFor({ ...chat, name: "many" });
    expect(many - one).toBeLessThanOrEqual(16);
  },
  testMsMax,
);
