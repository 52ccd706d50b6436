/** A server is killed between the first record of a user's erasure and its outcome. */

import { expect, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { erasureKey } from "../../../src/core/erasure.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { freePort } from "../../support/free-port.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { sized, sizedLimitMs } from "../../support/sized.ts";
import { testSeed } from "../../support/test-seed.ts";
import { patienceMs, until } from "../../support/until.ts";
import {
  MarkedChat,
  markedPrefix,
  type Place,
  recordedRanges,
  storedWords,
  wordsInFiles,
} from "../marked-chats.ts";

const interruptions = sized(2, 12);
const chatsOfUser = 4;
const turnsOfChat = 2;
const limitMs = sizedLimitMs(480_000);
const title = "what was recorded goes without a repetition, and a repetition erases the rest";

/** Returns the words that only occur in entries that an erasure record covers. */
async function recordedWords(
  client: LedgerClient,
  words: ReadonlyMap<string, readonly Place[]>,
): Promise<string[]> {
  const contextIds = new Set([...words.values()].flat().map(({ contextId }) => contextId));
  const ranges = new Map(
    await Array.fromAsync(contextIds, async (id) => [id, await recordedRanges(client, id)] as const),
  );
  const isRecorded = ({ contextId, sequence }: Place): boolean =>
    ranges.get(contextId)?.some(({ from, to }) => from <= sequence && sequence <= to) === true;
  return [...words].filter(([, places]) => places.every(isRecorded)).map(([word]) => word);
}

async function killErasures(seed: number, store?: string): Promise<void> {
  using folder = temporaryDirectory();
  const flags = store === undefined ? [] : ["--store", store, "--key-file", `${folder.path}/key`];
  const options = { data: `${folder.path}/data`, httpPort: await freePort(), flags };
  await using servers = new AsyncDisposableStack();
  let server = servers.use(await startServerProcess(options));
  const client = createLedgerClient({ url: server.url, onRetry() {} });
  const random = new SeededRandom(seed);

  /** PostgreSQL's files keep erased bytes until they are compacted. */
  async function left(words: readonly string[]): Promise<string[]> {
    const stored = await storedWords(client);
    const inFiles = store === undefined ? wordsInFiles(server.data, words) : [];
    return words.filter((word) => stored.has(word) || inFiles.includes(word));
  }

  /** Tells whether the kill came before the outcome. The call is not repeated, because its first event has arrived. */
  async function killAfterRecords(user: string, count: number): Promise<boolean> {
    const watching = Promise.withResolvers<void>();
    const onProgress = (): void => watching.resolve();
    const records = client.watchAll({ prefix: markedPrefix, key: erasureKey, after: "now", onProgress });
    const recorded = (async () => {
      for await (const _ of records) if ((count -= 1) === 0) break;
    })();
    await watching.promise;
    const events = client.erasureEvents({ user, prefix: markedPrefix });
    await events.next();
    const isInterrupted = Array.fromAsync(events).then(
      () => false,
      () => true,
    );
    await recorded;
    await server.kill();
    return await isInterrupted;
  }

  const neighbour = new MarkedChat(server.url, "neighbour");
  await neighbour.talk();
  for (let round = 0, interrupted = 0; interrupted < interruptions; round += 1) {
    const user = `owner-${round}`;
    const chats = Array.from({ length: chatsOfUser }, () => new MarkedChat(server.url, user));
    for (const chat of chats) for (let turn = 0; turn < turnsOfChat; turn += 1) await chat.talk();
    const words = chats.flatMap((chat) => chat.words);
    const stored = await storedWords(client);
    expect(await left(words)).toEqual(words);
    if (store === undefined) expect(wordsInFiles(server.data, words)).not.toBeEmpty();

    const isInterrupted = await killAfterRecords(user, 1 + random.below(chatsOfUser * turnsOfChat));
    server = servers.use(await startServerProcess(options));
    const recorded = await recordedWords(client, stored);
    if (isInterrupted && recorded.length > 0) interrupted += 1;
    await until(
      `what was recorded is gone (seed ${seed}, round ${round})`,
      async () => (await left(recorded)).length === 0,
      2 * patienceMs,
    );

    expect(await client.eraseUser(user, { prefix: markedPrefix })).toMatchObject({ complete: true });
    expect(await left(words), `seed ${seed}, round ${round}`).toEqual([]);
  }
  expect([...(await storedWords(client)).keys()].toSorted()).toEqual(neighbour.words.toSorted());
}

test(`on the file, ${title}`, () => killErasures(testSeed(1)), limitMs);

describePostgres("on PostgreSQL", (database) => {
  test(title, async () => killErasures(testSeed(2), await database().newDatabase()), limitMs);
});
