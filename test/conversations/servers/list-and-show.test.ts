/** Listing and reading conversations with tokens, in a cluster and on PostgreSQL. */

import { expect, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { outcome } from "../../access/guarded-server.ts";
import { untilJoined } from "../../cluster/support/healed.ts";
import { expectProjectsApart } from "../../otel/project-turns.ts";
import { lacksPostgres, startPostgres } from "../../support/postgres-server.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { expectRowsAddUp } from "../../usage/adding-up.ts";
import { expectConversations, expectFilters, expectSenders, fillLedger } from "../listed-ledger.ts";

test("every node of a cluster has all conversations, within the rights of a token", async () => {
  const flags = ["--gossip", "127.0.0.1:0", "--replicas", "1"];
  await using first = await startServerProcess({ flags });
  const seed = /gossip.* (127\.0\.0\.1:\d+)/.exec(first.stdout())?.[1] ?? "";
  await using second = await startServerProcess({ flags: [...flags, "--join", seed] });
  const [one, other] = [createLedgerClient({ url: first.url }), createLedgerClient({ url: second.url })];
  await untilJoined([first.url, second.url]);
  await fillLedger(one, first.url);
  for (const client of [one, other]) await expectConversations(client);

  const { token } = await one.access.issue("reader", ["read:threads/*", "read:otel/books/*"]);
  const reader = createLedgerClient({ url: first.url, token });
  expect((await reader.conversations()).conversations).toMatchObject([
    { id: "otel/books/chat", firstQuestion: "", user: "", problem: "you may not read 2 of its contexts" },
    { id: "threads/garden", problem: "" },
  ]);
  expect(await reader.conversations({ user: "user-7" })).toMatchObject({
    conversations: [],
    gaps: [expect.stringContaining("otel/books/chat")],
  });
  const { messages } = await reader.conversation("otel/books/chat");
  expect(messages.flatMap(({ parts }) => parts.map(({ kind }) => kind))).toEqual(["gap", "gap"]);
  expect(await outcome(reader.conversation("sessions/garden"))).toBe("SCOPE_MISSING");
  expect((await reader.senders()).senders).toMatchObject([
    { service: "books", instrumentations: [], lacks: [{ kind: "access" }] },
    { prefix: "threads/" },
  ]);
  expect(await reader.countConversations()).toMatchObject({ all: { count: 2 }, agents: ["threads"] });
  await expectFilters(other);
  await expectSenders(other);
  await expectRowsAddUp(other);
  await expectProjectsApart(one, [first.url, second.url]);
});

test.skipIf(lacksPostgres)("a server on PostgreSQL has all conversations (needs postgres)", async () => {
  await using postgres = await startPostgres();
  await using server = await startServerProcess({ flags: ["--store", await postgres.newDatabase()] });
  const client = createLedgerClient({ url: server.url });
  await fillLedger(client, server.url);
  await expectConversations(client);
  await expectFilters(client);
  await expectSenders(client);
  await expectRowsAddUp(client);
  await expectProjectsApart(client, [server.url, server.url]);
});
