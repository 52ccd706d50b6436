/**
 * A hundred chats that talk steadily, with a sidebar and a console. Each takes one turn, so a count divided by 100 is that of a turn.
 *
 * @module
 */

import { expect } from "bun:test";
import type { RunningChat } from "../../scripts/bench/rows/live/running-chat.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { type Scene, sources } from "./operations.ts";

const size = 100;
const turnEveryMs = 33_000;
const stepEveryMs = 1500;
const tickMs = 250;
const pollEveryMs = 2000;
/** A poll has all turns that ended so long before it. */
const pollAgeMsMax = 20_000;
const polled = { during: "7d", timeZone: "UTC", allowStale: true };

export async function storeCrowd({ storeChat }: Scene): Promise<RunningChat[]> {
  const chats: RunningChat[] = [];
  while (chats.length < size)
    chats.push(await storeChat(sources[chats.length % sources.length] ?? "both", 2));
  return chats;
}

/** The sidebar asks for the exact list of some chat's user each second. */
export async function talk({ server, client }: Scene, chats: readonly RunningChat[]): Promise<void> {
  const random = new SeededRandom(7, 0);
  const dueMs = new Map(chats.map((chat, index) => [chat, (index * turnEveryMs) / size]));
  const endedMs = new Map<RunningChat, number>();
  const beganMs = Date.now();
  let nowMs = 0;
  for (; dueMs.size > 0; nowMs += tickMs) {
    for (const [chat, atMs] of dueMs) {
      if (atMs > nowMs) continue;
      await chat.sendStep();
      if (chat.isInTurn) dueMs.set(chat, nowMs + stepEveryMs);
      else if (dueMs.delete(chat)) endedMs.set(chat, nowMs);
    }
    if (nowMs % 1000 === 0) {
      const { user } = random.pick(chats);
      expect((await client.conversations({ user, sort: "time", limit: 25 })).conversations).toHaveLength(1);
    }
    if (nowMs % pollEveryMs === 500) {
      await client.conversations({ ...polled, sort: "time", limit: 25 });
      await call(server.url, "CountConversations", { list: polled, quick: true });
    }
    await server.advance(tickMs);
  }
  const { conversations } = await client.conversations({ ...polled, sort: "time", limit: size });
  const fresh = new Set(
    conversations.filter(({ updated }) => Number(updated) >= beganMs).map(({ id }) => id),
  );
  const due = [...endedMs].filter(([, atMs]) => atMs <= nowMs - pollAgeMsMax).map(([chat]) => chat.contextId);
  expect(due.length).toBeGreaterThan(size / 4);
  expect(
    due.filter((id) => !fresh.has(id)),
    "the old rows of a poll",
  ).toEqual([]);
}

async function call(url: string, method: string, request: object): Promise<void> {
  const response = await fetch(`${url}/converge.ledger.v1.ConversationService/${method}`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(request),
  });
  expect(response.status, await response.text()).toBe(200);
}
