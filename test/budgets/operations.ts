/**
 * The operations that have a budget. Lists and deletions check their answers, because finding nothing is cheap.
 *
 * @module
 */

import { expect } from "bun:test";
import { type LiveSource, RunningChat } from "../../scripts/bench/rows/live/running-chat.ts";
import type { Delivery } from "../../scripts/bench/rows/live/target.ts";
import { protobufRequestOf } from "../../scripts/bench/rows/span-costs/protobuf.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import type { CountedServer } from "./counted-server.ts";

export interface Scene {
  readonly server: CountedServer;
  readonly client: LedgerClient;
  readonly liveChat: RunningChat;
  readonly crowd: readonly RunningChat[];
  readonly chatToDelete: RunningChat;
  readonly storeChat: (source: LiveSource, turns: number) => Promise<RunningChat>;
}

const otherChats = 60;
const crowdSize = 10;
const pageSize = 25;
export const sources: readonly LiveSource[] = ["both", "thread", "traced"];
const leaver = { user: "visitor-leaving", chats: 3 };

export const reads = {
  async "a list"({ client }: Scene): Promise<void> {
    const { conversations } = await client.conversations({ sort: "time", limit: pageSize });
    expect(conversations).toHaveLength(pageSize);
  },

  async "a user's list"({ client }: Scene): Promise<void> {
    await listLeaver(client);
  },
};

/** They run in this order, on one ledger. */
export const writes = {
  async "an append"({ client }: Scene): Promise<void> {
    await client.append("notes", { key: "note", payload: "The parcel has arrived." });
  },

  async "a live turn"({ server, liveChat }: Scene): Promise<void> {
    await takeTurns(server, [liveChat]);
    expect(liveChat.sentSteps.slice(-4).map(({ kind }) => kind)).toEqual(["user", "model", "tool", "model"]);
  },

  async "ten turns, with a sidebar"({ server, client, crowd }: Scene): Promise<void> {
    await takeTurns(server, crowd, () => listLeaver(client));
  },

  async "deleting a chat"({ client, chatToDelete }: Scene): Promise<void> {
    const { erased } = await client.eraseConversation(chatToDelete.contextId);
    expect(erased.map(({ context }) => context)).toContainValues([
      chatToDelete.contextId,
      `otel/desk/${chatToDelete.name}`,
    ]);
  },

  async "deleting a user"({ client }: Scene): Promise<void> {
    const { conversations } = await client.eraseUser(leaver.user, { allApplications: true });
    // The stored and the traced half of each.
    expect(conversations).toHaveLength(2 * leaver.chats);
  },
};

/** Stores the chats. Then it makes each kind of call once, because the first loads code, starts Workers and wipes the whole file. */
export async function prepareScene(server: CountedServer): Promise<Scene> {
  const client = createLedgerClient({ url: server.url, retryMs: 0 });
  const deliver = async ({ chatName, appends, spans }: Delivery): Promise<void> => {
    for (const entries of appends) await client.appendBatch(`langgraph/${chatName}`, entries);
    if (spans.length === 0) return;
    const headers = { "content-type": "application/x-protobuf" };
    const response = await fetch(`${server.url}/v1/traces`, {
      method: "POST",
      headers,
      body: protobufRequestOf(spans),
    });
    expect([response.status, await response.text()]).toEqual([200, ""]);
  };
  let number = 0;
  const storeChat = async (source: LiveSource, turns: number, user?: string): Promise<RunningChat> => {
    const chat = new RunningChat({ deliver }, number++, source, user);
    await chat.sendHistory(turns);
    return chat;
  };

  const liveChat = await storeChat("both", 6);
  const chatToDelete = await storeChat("both", 2);
  const warmUpChat = await storeChat("both", 1);
  const crowd: RunningChat[] = [];
  for (let index = 0; index < crowdSize; index += 1) crowd.push(await storeChat("both", 1));
  for (let index = 0; index < leaver.chats; index += 1) await storeChat("both", 2, leaver.user);
  for (let index = 0; index < otherChats; index += sources.length)
    for (const source of sources) await storeChat(source, 1);
  await client.append("notes", { key: "note", payload: "The parcel is on its way." });

  await server.advance(10_000);
  await listLeaver(client);
  await client.eraseUser(warmUpChat.user, { allApplications: true });
  await takeTurns(server, [liveChat]);
  return { server, client, liveChat, crowd, chatToDelete, storeChat };
}

async function listLeaver(client: LedgerClient): Promise<void> {
  const { conversations } = await client.conversations({ user: leaver.user, sort: "time", limit: pageSize });
  expect(conversations).toHaveLength(leaver.chats);
}

/** Each chat takes one turn, with the pauses of its model and tools. Three begin in a second, as among 100 running chats. */
async function takeTurns(
  server: CountedServer,
  chats: readonly RunningChat[],
  eachSecond?: () => Promise<void>,
): Promise<void> {
  const tickMs = 250;
  const dueMs = new Map(chats.map((chat, index) => [chat, (1000 * index) / 3]));
  for (let nowMs = 0; dueMs.size > 0; nowMs += tickMs) {
    for (const [chat, atMs] of dueMs) {
      if (atMs > nowMs) continue;
      await chat.sendStep();
      if (chat.isInTurn) dueMs.set(chat, nowMs + chat.drawPauseMs());
      else dueMs.delete(chat);
    }
    if (nowMs % 1000 === 0) await eachSecond?.();
    await server.advance(tickMs);
  }
}
