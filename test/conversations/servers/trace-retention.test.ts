/** `--retain-traces`, and the warning of a rule that reaches stored chats, in executables. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { untilJoined } from "../../cluster/support/healed.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { filesWith } from "../../support/file-contents.ts";
import { lacksPostgres, startPostgres } from "../../support/postgres-server.ts";
import { releaseTest } from "../../support/release-tier.ts";
import { type ServerProcess, startServerProcess } from "../../support/server-process.ts";
import { patienceMs, until } from "../../support/until.ts";
import { cli, traceContext } from "../erasing.ts";
import { contextsWith, sendLog, sendSpan, storeTurn } from "../expiring-traces.ts";

setDefaultTimeout(6 * patienceMs);
const rule = ["--retain-traces", "otel/shop/*=2s"];
const clientOf = ({ url }: ServerProcess): LedgerClient => createLedgerClient({ url, onRetry() {} });
const idsAt = (client: LedgerClient, prefix: string): Promise<string[]> =>
  Array.fromAsync(client.list({ prefix }), ({ contextId }) => contextId);

async function fill(server: ServerProcess, chats: number): Promise<void> {
  for (let chat = 0; chat < chats; chat += 1) {
    await storeTurn(clientOf(server), `chats/c${chat}`, `ferret${chat}`);
    await sendSpan(server.url, { trace: `t${chat}`, chat: `c${chat}`, word: `ferret${chat}` });
    await sendSpan(server.url, { trace: `health${chat}` });
  }
  await sendLog(server.url, "quokkaword");
  // The other service's span comes first, or the trace could expire whole before it.
  await sendSpan(server.url, { trace: "mixed", id: 2, parent: 1, service: "billing", word: "wombatword" });
  await sendSpan(server.url, { trace: "mixed", chat: "mixed", user: "user-1", word: "quokkaword" });
}

async function expectExpiry(server: ServerProcess, chats: number): Promise<void> {
  const client = clientOf(server);
  const left = ["otel/billing", "otel/shop/mixed", traceContext("mixed")].join();
  await until(
    "only the other service is left",
    async () => (await idsAt(client, "otel/")).join() === left,
    4 * patienceMs,
  );
  await until("the texts are gone", async () => (await contextsWith(client, "quokkaword")).length === 0);
  expect(await idsAt(client, "chats/")).toHaveLength(chats);
  expect((await client.conversation("chats/c0")).messages).toHaveLength(2);
  expect(await contextsWith(client, "wombatword")).toEqual([traceContext("mixed")]);
  expect(await client.eraseUser("user-1", { prefix: "otel/shop/" })).toMatchObject({ complete: true });
  expect(await contextsWith(client, "wombatword")).toEqual([]);
}

test("a server that is killed during its rounds erases the rest, also from its files", async () => {
  using folder = temporaryDirectory();
  const data = `${folder.path}/data`;
  {
    await using server = await startServerProcess({ data });
    await fill(server, 30);
  }
  {
    await using server = await startServerProcess({ data, flags: rule });
    expect(server.stdout()).toMatch(/retain-traces +otel\/shop\/\*=2s/);
    const client = clientOf(server);
    await until("a trace is erased", async () => (await idsAt(client, "otel/traces/")).length <= 60);
  }
  await using server = await startServerProcess({ data, flags: rule });
  await expectExpiry(server, 30);
  expect(filesWith(data, "quokkaword")).toEqual([]);
  expect((await cli(server.url, ["status"])).out).not.toContain("retention");
});

releaseTest.skipIf(lacksPostgres)("two servers on one database apply the rule (needs postgres)", async () => {
  using folder = temporaryDirectory();
  await using postgres = await startPostgres();
  const flags = ["--store", await postgres.newDatabase(), "--key-file", `${folder.path}/key`, ...rule];
  await using one = await startServerProcess({ flags });
  await using two = await startServerProcess({ flags });
  await fill(two, 5);
  await expectExpiry(one, 5);
});

test("the nodes of a cluster apply the rule to contexts that only some of them have", async () => {
  await using held = new AsyncDisposableStack();
  const start = async (name: string, ...more: string[]): Promise<ServerProcess> => {
    const gossip = ["--gossip", "127.0.0.1:0", "--gossip-timing", "local", "--replicas", "2"];
    return held.use(await startServerProcess({ flags: ["--node-name", name, ...gossip, ...rule, ...more] }));
  };
  const first = await start("a");
  const join = ["--join", /gossip +(\S+) /.exec(first.stdout())?.[1] ?? ""];
  const nodes = [first, await start("b", ...join), await start("c", ...join)] as const;
  await untilJoined(nodes.map(({ url }) => url));
  await fill(nodes[1], 3);
  await expectExpiry(nodes[2], 3);
});
