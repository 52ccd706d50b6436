// The life of a chat whose requests reach different servers of one ledger.
import { expect } from "bun:test";
import { generateId } from "ai";
import { until } from "../../../support/until.ts";
import { type StoredChat, storedChat, textsOf } from "./stored-chat.ts";

/** The producer uses the first address. A second tab uses the second, and a third one stops and deletes. */
export async function expectChatAcross(urls: readonly [string, string, string]): Promise<void> {
  const [id, userId] = [generateId(), generateId()];
  const chatAt = (url: string): StoredChat => storedChat({ url, userId }, { id });
  const [producer, second, third] = [chatAt(urls[0]), chatAt(urls[1]), chatAt(urls[2])];
  const loadedBy = async ({ store }: StoredChat): Promise<string[]> => textsOf(await store.load(id));
  const said = ["Where is Faro?", "In the south."];
  const running = await producer.begin("Where is Faro?", "In the", " south.");
  await until("the second tab has the beginning", async () => (await loadedBy(second)).at(-1) === "In the");
  const tab = await second.open();
  const resumed = tab.resumeStream();
  await tab.isStreaming();
  running.hold.release();
  await Promise.all([running.ended, resumed]);
  expect([tab.held, await loadedBy(third)]).toEqual([running.page.held, said]);

  const stopped = await producer.begin("And Braga?", "In the far", " north.");
  expect(await third.store.stop(id)).toBe(true);
  await stopped.ended;
  expect(await loadedBy(second)).toEqual([...said, "And Braga?", "In the far"]);

  await Promise.all([second.say("And Evora?", "Inland."), third.say("And Sines?", "At the sea.")]);
  const both = await loadedBy(producer);
  expect(both.filter((text) => text.endsWith("?")).toSorted()).toEqual([
    "And Braga?",
    "And Evora?",
    "And Sines?",
    said[0] ?? "",
  ]);
  expect([await loadedBy(second), await loadedBy(third)]).toEqual([both, both]);

  const deleted = await producer.begin("And Beja?", "Near", " Evora.");
  await third.store.delete(id);
  await deleted.ended;
  expect(producer.assistant.calls.map(({ ending }) => ending)).toEqual(["finished", "aborted", "aborted"]);
  for (const chat of [producer, second, third])
    expect([await loadedBy(chat), (await chat.store.list()).chats, chat.errors]).toEqual([[], [], []]);
  await second.say("Again?", "Yes.");
  expect(await loadedBy(third)).toEqual(["Again?", "Yes."]);
}
