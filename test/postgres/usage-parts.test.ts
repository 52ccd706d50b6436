import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { dayMs } from "../../src/core/time-text.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startServerProcess } from "../support/server-process.ts";
import { describePostgres } from "./with-postgres.ts";

describePostgres("usage on one database", (database) => {
  test("a repeated report has the calls and erasures of another server", async () => {
    using folder = temporaryDirectory();
    const flags = ["--store", await database().newDatabase(), "--key-file", `${folder.path}/key`];
    await using one = await startServerProcess({ flags });
    await using two = await startServerProcess({ flags });
    const [asker, writer] = [createLedgerClient({ url: one.url }), createLedgerClient({ url: two.url })];
    const answer = async (chat: number, daysAgo: number, tokens: number): Promise<void> => {
      const metadata = { time: new Date(Date.now() - daysAgo * dayMs).toISOString() };
      const usage = { prompt_tokens: tokens, completion_tokens: 1 };
      const record = { role: "assistant", content: "Done.", model: "gpt-4o", usage, user_id: `user-${chat}` };
      await writer.appendBatch(`chats/${chat}`, [
        { key: "message", payload: JSON.stringify(record), metadata },
      ]);
    };
    const tokensAndUsers = async (): Promise<unknown[]> => {
      const { totals, users } = await asker.usage({ during: "30d" });
      return [Number(totals.inputTokens), users.length];
    };
    for (let chat = 1; chat <= 8; chat += 1) await answer(chat, 2 * chat, 100);
    expect([await tokensAndUsers(), await tokensAndUsers()]).toEqual([
      [800, 8],
      [800, 8],
    ]);

    // One is late and leaves its chat in the same day, and the other moves its chat.
    await answer(3, 7, 20);
    await answer(5, 1, 3);
    expect(await tokensAndUsers()).toEqual([823, 8]);
    await writer.erase("chats/7", "all");
    expect(await tokensAndUsers()).toEqual([723, 7]);
  });
});
