/** The catalog of executables that are killed at random: lists and sums equal a reading of the entries. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import type { JsonObject } from "../../../src/core/json-values.ts";
import { send } from "../../console/recorded-traces.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { damageMiddleLeaf } from "../../store/damaged-leaf.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { filesWith } from "../../support/file-contents.ts";
import { type ServerProcess, startServerProcess } from "../../support/server-process.ts";
import { sized } from "../../support/sized.ts";
import { testSeed } from "../../support/test-seed.ts";
import { patienceMs } from "../../support/until.ts";
import { cli, turnOf } from "../erasing.ts";
import { contextsOfChat, conversationIdOf, type LongChat, turnsOfChat } from "../long-chat.ts";

setDefaultTimeout(4 * patienceMs);

const rounds = sized(8, 12);

/** `show` reads the entries, whatever the catalog has. */
async function expectFresh(url: string): Promise<void> {
  const client = createLedgerClient({ url });
  const { conversations, gaps } = await client.conversations({ limit: Infinity });
  const shown = new Map<string, Awaited<ReturnType<typeof client.conversation>>>();
  for await (const { contextId } of client.list({ prefix: "otel/traces/" })) {
    const conversation = await client.conversation(contextId);
    shown.set(conversation.id, conversation);
  }
  expect(gaps).toEqual([]);
  for (const summary of conversations) expect(shown.get(summary.id)).toMatchObject(summary);
  for (const { id, turns } of shown.values())
    if (turns > 0) expect(conversations.map((summary) => summary.id)).toContain(id);
  const { out } = await cli(url, ["count", "--sum", "step.input_tokens", "--json"]);
  const tokens = shown.values().reduce((sum, { inputTokens }) => sum + inputTokens, 0);
  expect(JSON.parse(out)).toMatchObject({ sums: { "step.input_tokens": tokens } });
}

/** A user's list comes first, so that no other question has brought its rows up to date. */
async function expectFreshFor(url: string, user: string): Promise<void> {
  const client = createLedgerClient({ url });
  await client.conversations({ user: "stranger" });
  const own = await client.conversations({ user });
  await expectFresh(url);
  expect(own).toEqual(await client.conversations({ user, allowStale: true }));
}

async function play(
  starts: readonly (() => Promise<ServerProcess>)[],
  onErased: (word: string) => void = () => {},
): Promise<void> {
  const random = new SeededRandom(testSeed(1));
  await using held = new AsyncDisposableStack();
  const servers: { running: ServerProcess; readonly start: () => Promise<ServerProcess> }[] = [];
  for (const start of starts) servers.push({ running: held.use(await start()), start });
  const anyUrl = (): string => random.pick(servers).running.url;
  const users = ["first-customer", "second-customer", "third-customer"];
  let late: JsonObject[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    const user = random.pick(users);
    const records = turnOf({
      trace: `${round}`,
      conversation: `chat-${users.indexOf(user)}`,
      word: user,
      user,
    });
    const erases = round % 4 === 0;
    await send(anyUrl(), [
      ...late,
      ...records.splice(0, erases ? Infinity : 1 + random.below(records.length)),
    ]);
    late = records;
    if (round % 3 === 0) {
      const server = random.pick(servers);
      const asked = fetch(`${server.running.url}/v1/conversations`).catch(() => {});
      await Bun.sleep(random.below(30));
      await Promise.all([server.running.kill(), asked]);
      server.running = held.use(await server.start());
    }
    await expectFreshFor(anyUrl(), user);
    await Promise.all(servers.map(({ running }) => expectFresh(running.url)));
    if (!erases) continue;
    expect(await cli(anyUrl(), ["erase", "--user", user])).toMatchObject({ code: 0 });
    onErased(user);
    await expectFresh(anyUrl());
  }
}

test("in a file, which has no byte of an erased user", async () => {
  using folder = temporaryDirectory();
  const data = `${folder.path}/data`;
  await play([() => startServerProcess({ data })], (word) => expect(filesWith(data, word)).toEqual([]));
});

test("a damaged page of it fails no question, and is told to the operator", async () => {
  using folder = temporaryDirectory();
  const data = `${folder.path}/data`;
  {
    await using server = await startServerProcess({ data });
    await send(server.url, turnOf({ trace: "1", conversation: "chat", word: "parcel", user: "customer" }));
    await expectFresh(server.url);
    await server.kill();
  }
  damageMiddleLeaf(data, "catalog_row");
  await using server = await startServerProcess({ data });
  await expectFresh(server.url);
  expect((await cli(server.url, ["status"])).out).toContain("[!]catalog-damage");
  expect((await cli(server.url, ["erase", "--user", "customer"])).code).not.toBe(0);
});

describePostgres("the catalog", (database) => {
  test("shows nothing from its kept readers that another server has erased", async () => {
    using folder = temporaryDirectory();
    const flags = ["--store", await database().newDatabase(), "--key-file", `${folder.path}/key`];
    await using showing = await startServerProcess({ flags });
    await using erasing = await startServerProcess({ flags });
    const chat: LongChat = { name: "long", form: "json", turns: 12, sentences: 30 };
    const show = async (): Promise<string> => (await cli(showing.url, ["show", conversationIdOf(chat)])).out;
    for (const records of turnsOfChat(chat)) await send(erasing.url, records);
    expect(await show()).toContain("Bed 11:");
    const traceId = [...contextsOfChat(chat).keys()].findLast((id) => id.includes("/traces/")) ?? "";
    await createLedgerClient({ url: erasing.url }).erase(traceId, "all");
    expect(await show()).toContain("Bed 10:");
    expect(await show()).not.toContain("Bed 11:");
  });

  test("is shared by two servers", async () => {
    using folder = temporaryDirectory();
    const flags = ["--store", await database().newDatabase(), "--key-file", `${folder.path}/key`];
    await play([() => startServerProcess({ flags }), () => startServerProcess({ flags })]);
  });
});
