/** Counts of steps equal the model's log: with tokens, on PostgreSQL and in a cluster. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { clientOf, startGuarded } from "../../access/guarded-server.ts";
import { expectFiltered, expectLatest } from "../../latest/across-servers.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { lacksPostgres, startPostgres } from "../../support/postgres-server.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { patienceMs, until } from "../../support/until.ts";
import { chatNames, readChat, type RecordedChat } from "../recorded-chats.ts";

setDefaultTimeout(4 * patienceMs);

const chats = chatNames.map(readChat);

async function storeChats(client: LedgerClient): Promise<void> {
  for (const { contexts } of chats)
    for (const [contextId, entries] of contexts)
      await client.appendBatch(
        contextId,
        entries.map(({ key, payload, metadata }) => ({ key, payload, metadata })),
      );
}

async function expectLogs(client: LedgerClient, readable: readonly RecordedChat[]): Promise<void> {
  const calls = readable.flatMap(({ log }) => log.flatMap((answer) => answer.calls));
  const failed = { where: { "step.kind": "tool", "step.status": "error" } };
  const failures = calls.filter(({ fails }) => fails).length;
  expect((await client.count({ where: { "step.kind": "tool" } })).count).toBe(calls.length);
  expect((await Array.fromAsync(client.scan(failed))).length).toBe(failures);
  expect((await client.search({ ...failed, limit: 100 })).hits.length).toBe(failures);
  const fine = { where: { "step.kind": "tool", "step.status": { "!=": "error" } }, since: "2020-01-01" };
  expect((await client.count(fine)).count).toBe(calls.length - failures);
  const { groups } = await client.count({
    where: { "step.kind": "model" },
    groupBy: ["step.conversation"],
    sum: ["step.total_tokens"],
  });
  // Sessions of the OpenAI Agents SDK store no usage.
  const tokensOf = ({ name, log }: RecordedChat): number =>
    name.startsWith("openai") ? 0 : log.reduce((sum, { input, output }) => sum + input + output, 0);
  expect(
    Object.fromEntries(
      groups.map(({ group, count, sums }) => [
        group["step.conversation"],
        [count, sums["step.total_tokens"]],
      ]),
    ),
  ).toEqual(Object.fromEntries(readable.map((chat) => [chat.context, [chat.log.length, tokensOf(chat)]])));
}

test("a caller counts the steps of its own contexts alone", async () => {
  await using server = await startGuarded();
  await storeChats(server.admin);
  await expectLogs(server.admin, chats);
  const own = chats.filter(({ name }) => name.startsWith("langgraph"));
  await expectLogs(clientOf(server, await server.issue("read:langgraph*")), own);
});

test.skipIf(lacksPostgres)("on PostgreSQL (needs postgres)", async () => {
  await using postgres = await startPostgres();
  using folder = temporaryDirectory();
  const settings = { data: folder.path, flags: ["--store", await postgres.newDatabase()] };
  await using server = await startServerProcess(settings);
  const client = createLedgerClient({ url: server.url });
  await storeChats(client);
  await expectLogs(client, chats);
  await using other = await startServerProcess(settings);
  await expectLatest(createLedgerClient({ url: other.url }), client);
  await expectFiltered(createLedgerClient({ url: other.url }), client);
});

test("at another node of a cluster", async () => {
  using folder = temporaryDirectory();
  const start = (name: string, ...more: string[]): ReturnType<typeof startServerProcess> =>
    startServerProcess({
      data: join(folder.path, name),
      flags: ["--node-name", name, "--gossip", "127.0.0.1:0", "--gossip-timing", "local", ...more],
    });
  await using first = await start("a");
  await using second = await start("b", "--join", /gossip +(\S+) /.exec(first.stdout())?.[1] ?? "");
  const [writer, reader] = [createLedgerClient({ url: first.url }), createLedgerClient({ url: second.url })];
  for (const client of [writer, reader])
    await until("both have it", () => client.append("ready", "k", "v", { minCopies: 2 }));
  await storeChats(writer);
  await expectLogs(reader, chats);
  await expectLatest(writer, reader);
  await expectFiltered(writer, reader);
});
