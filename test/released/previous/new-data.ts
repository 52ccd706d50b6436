/**
 * Each customer's data of the kinds that 0.5.0 lacks: a chat of the chat store with a title and a vote, and a traced
 * chat with own attribute names, labels, a title and loaded prices.
 *
 * @module
 */

import { expect } from "bun:test";
import { bodyOf, type Target } from "../../../scripts/record-release/calls.ts";
import { labelledChatOf, labelledTurn } from "../../../scripts/record-release/labelled-chats.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { storedChat, textsOf } from "../../adapters/ai-sdk/chats/stored-chat.ts";
import { patienceMs, until } from "../../support/until.ts";

const answerText = "In the south.";

const chatOf = ({ url }: Target, userId: string) =>
  storedChat({ url, userId, labels: { release: "2.0" } }, { id: "trip" });
const questionOf = (customer: string): string => `Where is the house of ${customer}?`;

/** Needs a server of this checkout. The traced chat gets its second turn. */
export async function addNewData(server: Target, customer: string): Promise<void> {
  const chat = chatOf(server, customer);
  const page = await chat.say(questionOf(customer), answerText);
  await chat.store.rename(chat.id, `Trip of ${customer}`);
  await chat.store.vote(chat.id, page.lastMessage?.id ?? "", "up");
  await bodyOf(server, labelledTurn(customer, 2));
  await createLedgerClient({ url: server.url }).setTitle(labelledChatOf(customer), `Tickets of ${customer}`);
}

/** Any server will do. */
export async function expectStoredChat(server: Target, customer: string): Promise<void> {
  const { store, id } = chatOf(server, customer);
  expect(textsOf(await store.load(id))).toEqual([questionOf(customer), answerText]);
}

/** Waits until a server of this checkout lists and finds the data of these customers, and of no other. */
export async function expectNewData(server: Target, customers: readonly string[]): Promise<void> {
  const client = createLedgerClient({ url: server.url });
  const listed = async (): Promise<unknown[]> => {
    const { conversations, gaps, behind } = await client.conversations({ byId: true });
    const rows = conversations.map(({ id, user, title, turns }) => ({ id, user, title, turns }));
    return [...rows, ...gaps, ...(behind?.notice ? [behind.notice] : [])];
  };
  const rows = [
    ...customers.map((user) => ({ id: `chats/${user}/trip`, user, title: `Trip of ${user}`, turns: 1 })),
    ...customers.map((user) => ({ id: labelledChatOf(user), user, title: `Tickets of ${user}`, turns: 2 })),
  ];
  // The comparison after it shows the difference.
  await until("the list is right", async () => Bun.deepEquals(await listed(), rows), 2 * patienceMs).catch(
    () => {},
  );
  expect(await listed()).toEqual(rows);
  for (const label of ["release=1.1", "release=1.2", "release=2.0"])
    expect((await client.conversations({ label: [label] })).conversations).toHaveLength(customers.length);
  for (const customer of customers) {
    const { store, id } = chatOf(server, customer);
    await expectStoredChat(server, customer);
    expect(Object.values(await store.votes(id))).toEqual(["up"]);
    expect(await client.conversation(labelledChatOf(customer))).toMatchObject({
      spend: { total: expect.closeTo(0.008, 6) },
    });
  }
  await untilFound(server, customers);
}

/** Waits until search finds the stored chats of these customers, and of no other. */
export async function untilFound(server: Target, customers: readonly string[]): Promise<void> {
  await until(`search finds ${customers.join()}`, async () => {
    const path = "/v1/search?prefix=chats/&q=house";
    const { hits } = await bodyOf<{ hits: { context: string }[] }>(server, { path });
    const found = new Set(hits.map(({ context }) => context.split("/")[1]));
    return Bun.deepEquals(found, new Set(customers));
  });
}
