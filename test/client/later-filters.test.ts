/** A filter that is added to the table after 0.5.0 is not lost on a server of that release. */

import { expect, test } from "bun:test";
import { createClient, createRouterTransport } from "@connectrpc/connect";
import { type ConversationCalls, conversationCalls } from "../../src/client/conversations.ts";
import { countFilters, listFilters } from "../../src/core/filters/tables.ts";
import { ConversationService } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";

function withLaterFilter(): Disposable {
  const tables = [listFilters, countFilters];
  for (const table of tables) Reflect.set(table, "isLong", { kind: "flag", help: "", ignoredUpTo: "0.5.0" });
  return { [Symbol.dispose]: () => tables.forEach((table) => Reflect.deleteProperty(table, "isLong")) };
}

function serverOf(revision: number): { calls: ConversationCalls; asked: string[] } {
  const asked: string[] = [];
  const transport = createRouterTransport(({ service }) =>
    service(ConversationService, {
      listConversations() {
        asked.push("list");
        return { revision };
      },
      countConversations() {
        asked.push("count");
        return {};
      },
    }),
  );
  return {
    calls: conversationCalls(createClient(ConversationService, transport), (_, send) => send({})),
    asked,
  };
}

const later: object = { isLong: true };

test.each(["conversations", "countConversations"] as const)("%s refuses it on 0.5.0 only", async (name) => {
  using _ = withLaterFilter();
  await expect(serverOf(1).calls[name](later)).rejects.toThrow('"isLong" needs a server newer than 0.5.0');
  await expect(serverOf(2).calls[name](later)).resolves.toBeDefined();
});

test("a count without it takes one call", async () => {
  using _ = withLaterFilter();
  const { calls, asked } = serverOf(1);
  await calls.countConversations({ user: "u", tool: "search" });
  expect(asked).toEqual(["count"]);
});
