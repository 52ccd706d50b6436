/** A call that three traces tell, at whole servers: its sums, and the erasure of its chat. */

import { expect, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { untilJoined } from "../../cluster/support/healed.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { isReleaseTier } from "../../support/release-tier.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { type Call, said, spanOf } from "../../usage/told-calls.ts";
import { storedSpans, traceContext } from "../written-traces.ts";

const messages = [said("user", "Hi"), said("assistant", "Hello")];
const calls: readonly Call[] = [
  { trace: 2, startMs: 20, endMs: 405 },
  { trace: 3, startMs: 30, endMs: 400, service: "gateway", messages },
  { trace: 1, session: "chat-1", user: "user-1", messages },
];

async function expectOneCall(clients: readonly LedgerClient[], id: string): Promise<void> {
  for (const client of clients) {
    const { totals, models } = await client.usage();
    expect([totals.conversations, totals.inputTokens, models.map((model) => model.calls)]).toEqual([
      1,
      500,
      [1],
    ]);
    expect((await client.conversations()).conversations).toMatchObject([{ id }]);
  }
}

/** The traces arrive at the servers in turn. */
async function eraseToldChat(...urls: readonly string[]): Promise<void> {
  const clients = urls.map((url) => createLedgerClient({ url }));
  for (const [nth, call] of calls.entries()) {
    for (const [contextId, entries] of await storedSpans([spanOf(call)]))
      for (const { key, payload } of entries)
        await clients[nth % clients.length]?.append(contextId, key, payload);
    await expectOneCall(clients, call.session === undefined ? traceContext(call.trace) : "otel/shop/chat-1");
  }
  const answer = await fetch(`${urls[0]}/v1/conversations/otel%2Fshop%2Fchat-1`, { method: "DELETE" });
  const report = await answer.text();
  expect(report).toMatch(new RegExp(`${traceContext(3)}[^}]+has a second record`));
  expect(report).not.toContain(traceContext(2));
  await expectOneCall(clients, traceContext(3));
}

test("an erasure names the second record that has text, which stays and counts from then on", async () => {
  await using server = await startServerProcess();
  await eraseToldChat(server.url);
});

test("so it is at every node of a cluster", async () => {
  const flags = ["--gossip", "127.0.0.1:0", "--replicas", "1"];
  await using first = await startServerProcess({ flags });
  const seed = /gossip.* (127\.0\.0\.1:\d+)/.exec(first.stdout())?.[1] ?? "";
  await using second = await startServerProcess({ flags: [...flags, "--join", seed] });
  await untilJoined([first.url, second.url]);
  await eraseToldChat(first.url, second.url);
});

if (isReleaseTier)
  describePostgres("on PostgreSQL", (postgres) => {
    test("so it is at each of two servers", async () => {
      using directory = temporaryDirectory();
      const flags = ["--store", await postgres().newDatabase(), "--key-file", `${directory.path}/key`];
      await using first = await startServerProcess({ flags });
      await using second = await startServerProcess({ flags });
      await eraseToldChat(first.url, second.url);
    });
  });
