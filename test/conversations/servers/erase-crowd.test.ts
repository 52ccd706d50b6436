/** A small server gets many deletions at once, while other people keep talking. */

import { expect, test } from "bun:test";
import type { ErasureReport } from "../../../src/client/erasure-report.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { sized, sizedLimitMs } from "../../support/sized.ts";
import { until } from "../../support/until.ts";
import { MarkedChat, markedPrefix, recordedRanges, storedWords, wordsInFiles } from "../marked-chats.ts";

const deletions = 20;
const waves = sized(1, 5);
const runningChats = sized(10, 30);
const turnsOfChat = 10;
/** Together the chats have three turns a second, as the 100 running chats of the benchmark do. */
const pauseMs = (1000 * runningChats) / 3;

test(
  "with 512 MiB, 20 deletions at once beside running chats end at their first attempt, and leave no work behind",
  async () => {
    await using server = await startServerProcess({ flags: ["--memory-mib", "512"] });
    const { url } = server;
    const retries: unknown[] = [];
    const client = createLedgerClient({ url, onRetry: (retry) => void retries.push(retry) });
    const others: MarkedChat[] = [];

    /** The chats do not fall silent before the work has ended, so it cannot wait for that. */
    async function besideChats<Result>(work: () => Promise<Result>): Promise<Result> {
      const ended = new AbortController();
      const talking = Array.from({ length: runningChats }, async (_, number) => {
        await Bun.sleep((pauseMs * number) / runningChats);
        do {
          const chat = new MarkedChat(url, `talker-${number}`);
          others.push(chat);
          for (let turn = 0; turn < turnsOfChat && !ended.signal.aborted; turn += 1) {
            await chat.talk();
            await Bun.sleep(pauseMs);
          }
        } while (!ended.signal.aborted);
      });
      const [result] = await Promise.all([work().finally(() => ended.abort()), ...talking]);
      return result;
    }

    function erase({ id, user }: MarkedChat, number: number): Promise<ErasureReport> {
      return number % 2 === 0
        ? client.eraseUser(user, { prefix: markedPrefix })
        : client.eraseConversation(id);
    }

    const erased: string[] = [];
    for (let wave = 0; wave < waves; wave += 1) {
      const chats = Array.from({ length: deletions }, (_, at) => new MarkedChat(url, `leaver-${wave}-${at}`));
      const reports = await besideChats(async () => {
        for (const chat of [...chats, ...chats]) await chat.talk();
        await until("all chats are running", () => others.length >= (wave + 1) * runningChats);
        return await Promise.all(chats.map(erase));
      });
      for (const report of reports) expect(report).toMatchObject({ complete: true, gaps: [], stays: [] });
      expect(retries).toEqual([]);
      const words = chats.flatMap((chat) => chat.words);
      expect(wordsInFiles(server.data, words)).toEqual([]);
      erased.push(...reports.flatMap((report) => report.erased.map(({ context }) => context)));
    }

    // An erasure that had begun again would have left a second record.
    for (const contextId of erased)
      expect(await recordedRanges(client, contextId), contextId).toHaveLength(1);
    const kept = others.flatMap((chat) => chat.words);
    expect([...(await storedWords(client)).keys()].toSorted()).toEqual(kept.toSorted());
    expect(wordsInFiles(server.data, kept)).not.toBeEmpty();
    expect((await fetch(`${url}/readyz`)).status).toBe(200);
    expect(server.stderr()).not.toContain('"level":"error"');
  },
  sizedLimitMs(600_000),
);
