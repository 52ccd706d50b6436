/** The tests that application.mjs passes in every runtime. */

import { expect, test } from "bun:test";
import type { ChatMessage, ChatState } from "../../src/adapters/ai-sdk/index.ts";
import { until, within } from "../support/until.ts";
import vectors from "../vectors/evidence.json" with { type: "json" };
import { jsonPost, openChanges, openEvents } from "./event-stream.ts";
import type { StandInModel } from "./stand-in-model.ts";

export interface Application {
  /** The address that its routes are below. */
  readonly api: string;
  readonly ledgerUrl: string;
  readonly model: StandInModel;
}

export function testApplication(application: () => Application): void {
  testProofs(application);
  testStreams(application);
  testChats(application);
}

function testProofs(application: () => Application): void {
  test("gives the verdicts of the evidence vectors", async () => {
    expect(await json(`${application().api}/verify`, vectors.cases)).toEqual(
      vectors.cases.map(({ proven, refused }) => proven?.leaf_hash ?? refused),
    );
  });

  test("proves an entry, and refuses a forged proof and another payload", async () => {
    const { api } = application();
    const { sequences, evidence, keys } = await json<{
      sequences: number[];
      evidence: string;
      keys: string[];
    }>(`${api}/prove/${newId()}`, {});
    const payload = btoa("large ".repeat(50_000));
    const forged = evidence.replace(/(?<=^index 1\n)./m, (first) => (first === "A" ? "B" : "A"));
    const verdicts = await json(`${api}/verify`, [
      { evidence, keys, payload },
      { evidence: forged, keys, payload },
      { evidence, keys, payload: btoa("LARGE ".repeat(50_000)) },
    ]);
    expect([sequences, verdicts]).toEqual([
      [1, 2],
      [expect.stringMatching(/^[\da-f]{64}$/), "EVIDENCE_MISMATCH path", "EVIDENCE_MISMATCH payload"],
    ]);
  });
}

function testStreams(application: () => Application): void {
  test("a recorded stream outlasts its page, and a second request resumes it", async () => {
    const [{ api, model }, id] = [application(), newId()];
    const page = openEvents(`${api}/record/${id}`, questionOf(id));
    const call = await model.asked(id);
    call.say("one ");
    await page.until("one ");
    page.disconnect();
    const reloaded = openEvents(`${api}/replay/${id}`);
    call.say("two ");
    await reloaded.until("two ");
    call.say("three");
    call.end();
    expect(await reloaded.whole()).toBe("one two three");
  });

  test("another request stops a recorded stream and its model", async () => {
    const [{ api, model }, id] = [application(), newId()];
    const page = openEvents(`${api}/record/${id}`, questionOf(id));
    const call = await model.asked(id);
    call.say("one ");
    await page.until("one ");
    expect(await json<boolean>(`${api}/end/${id}`, {})).toBe(true);
    call.say("two ");
    await within("the model is cancelled", call.cancelled);
    expect(await page.whole()).toStartWith("one ");
  });
}

function testChats(application: () => Application): void {
  const stored = async (id: string): Promise<string[]> =>
    textsOf((await json<ChatState<ChatMessage>>(`${application().api}/chat/${id}`)).messages);
  /** Asks a question, and reads the first word of its answer. */
  const begin = async (id = newId()) => {
    const { api, model } = application();
    const page = openEvents(`${api}/chat`, questionOf(id));
    const call = await model.asked(id);
    call.say("one ");
    await page.until("one ");
    return { id, chat: `${api}/chat/${id}`, page, call };
  };

  test("a chat's answer is stored when its response ends, and the chat is listed", async () => {
    const { id, chat, page, call } = await begin();
    call.say("two");
    call.end();
    expect([await page.whole(), await stored(id)]).toEqual(["one two", [id, "one two"]]);
    expect((await fetch(`${chat}/stream`)).status).toBe(204);
    expect(await json(`${application().api}/chat`)).toHaveProperty("chats.0.id", id);
  });

  test("a chat's answer outlasts its page, and a second request resumes it", async () => {
    const { id, chat, page, call } = await begin();
    page.disconnect();
    const reloaded = openEvents(`${chat}/stream`);
    for (const word of ["two ", "three "]) {
      call.say(word);
      await reloaded.until(word);
    }
    reloaded.disconnect();
    call.say("four");
    call.end();
    await until("the answer has ended", async () => (await fetch(`${chat}/stream`)).status === 204);
    expect(await stored(id)).toEqual([id, "one two three four"]);
  });

  test("a second tab follows question and answer, and its watch ends when it leaves", async () => {
    const [{ api, ledgerUrl }, id] = [application(), newId()];
    const tab = openChanges(`${api}/chat/${id}/live`);
    await tab.until("ready");
    const { page, call } = await begin(id);
    await tab.until(id);
    call.say("two");
    await tab.until("two");
    call.end();
    await page.whole();
    expect(await watchers(ledgerUrl)).toBeGreaterThan(0);
    tab.disconnect();
    await until("no watch is left", async () => (await watchers(ledgerUrl)) === 0);
  });

  test("another request stops a chat's answer and its model", async () => {
    const { id, chat, page, call } = await begin();
    expect((await fetch(`${chat}/stop`, jsonPost({}))).ok).toBe(true);
    await within("the model is cancelled", call.cancelled);
    expect([await page.whole(), await stored(id)]).toEqual(["one ", [id, "one "]]);
  });

  test("deleting a chat in the middle of an answer stops the model", async () => {
    const { id, chat, page, call } = await begin();
    expect((await fetch(chat, { method: "DELETE" })).ok).toBe(true);
    await within("the model is cancelled", call.cancelled);
    await page.whole();
    expect(await stored(id)).toEqual([]);
    expect(JSON.stringify(await json(`${application().api}/chat`))).not.toContain(id);
  });
}

/** Asks one question at `/api/chat`. */
export async function expectAnswer({ url, model }: { url: string; model: StandInModel }): Promise<void> {
  const id = newId();
  const page = openEvents(`${url}/api/chat`, questionOf(id));
  const call = await model.asked(id);
  call.say("Hello");
  call.end();
  expect(await page.whole()).toBe("Hello");
  const { messages } = await json<ChatState<ChatMessage>>(`${url}/api/chat/${id}`);
  expect(textsOf(messages)).toEqual([id, "Hello"]);
}

async function watchers(ledgerUrl: string): Promise<number> {
  const metrics = await (await fetch(`${ledgerUrl}/metrics`)).text();
  const counts = metrics.matchAll(/^converge_ledger_watchers\b.* (\d+)$/gm);
  return counts.reduce((sum, [, count]) => sum + Number(count), 0);
}

export function textsOf(messages: readonly ChatMessage[]): string[] {
  return messages.map(({ parts }) => parts.map(({ text = "" }: { text?: string }) => text).join(""));
}

export function newId(): string {
  return crypto.randomUUID();
}

/** The body that the SDK sends. The question's text is the chat's id. */
export function questionOf(id: string): object {
  const messages = [{ id: "question", role: "user", parts: [{ type: "text", text: id }] }];
  return { id, messages, trigger: "submit-message" };
}

/** Sends a GET, or with a body a POST. */
export async function json<T = unknown>(url: string, body?: object): Promise<T> {
  const response = await fetch(url, body && jsonPost(body));
  if (!response.ok) throw new Error(`${url} answers ${response.status}: ${await response.text()}`);
  return (await response.json()) as T;
}
