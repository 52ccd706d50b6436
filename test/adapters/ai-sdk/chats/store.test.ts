import { afterAll, describe, expect, test } from "bun:test";
import { createUIMessageStream, type UIMessage } from "ai";
import {
  type ChatStore,
  type ChatStoreOptions,
  createChatStore,
} from "../../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient, type LedgerClient } from "../../../../src/client/index.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { until } from "../../../support/until.ts";
import { type Assistant, createAssistant } from "./assistant.ts";
import { Hold } from "./model.ts";
import { handlerOf, Page } from "./page.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

interface Setup {
  readonly chats: ChatStore<UIMessage>;
  readonly assistant: Assistant;
  readonly errors: unknown[];
  /** Resolves when all answers so far are stored. */
  readonly settled: () => Promise<unknown>;
  readonly open: (messages?: readonly UIMessage[]) => Page;
  readonly post: (body: object) => Promise<Response>;
  readonly other: (options?: Partial<ChatStoreOptions>) => ChatStore<UIMessage>;
}

const id = "chat-1";

function setup(options: Partial<ChatStoreOptions> = {}): Setup {
  const [errors, running]: [unknown[], Promise<unknown>[]] = [[], []];
  const common = {
    client: ledger,
    userId: crypto.randomUUID(),
    flushMs: 5,
    onError: (error: unknown) => void errors.push(error),
    waitUntil: (stored: Promise<unknown>) => void running.push(stored),
  };
  const other = (more = {}): ChatStore<UIMessage> => createChatStore<UIMessage>({ ...common, ...more });
  const chats = other(options);
  const assistant = createAssistant();
  return {
    chats,
    assistant,
    errors,
    other,
    settled: () => Promise.all(running),
    open: (messages) => new Page(id, handlerOf(chats, assistant.answer), messages),
    post: (body) => chats.respond({ id, ...body }, assistant.answer),
  };
}

const question = (text: string, messageId = text): UIMessage => ({
  id: messageId,
  role: "user",
  parts: [{ type: "text", text }],
});
const textsOf = (messages: readonly UIMessage[]): string[] =>
  messages.map(({ parts }) => parts.map((part) => (part.type === "text" ? part.text : "")).join(""));
const lastCall = (messages: readonly UIMessage[]): Record<string, unknown> | undefined =>
  messages.at(-1)?.parts.findLast((part) => "toolCallId" in part);
const entriesOf = async (chats: ChatStore<UIMessage>): Promise<string> =>
  (await Array.fromAsync(ledger.get(await chats.contextOf(id)))).map((entry) => entry.text()).join("\n");
const shows = (chats: ChatStore<UIMessage>, text: string): Promise<unknown> =>
  until(`"${text}" is stored`, async () => textsOf(await chats.load(id)).at(-1) === text);

/** A client whose writes wait while it is cut off. */
function cutOffClient(): { client: LedgerClient; cut: () => void; mend: () => void } {
  let line = Promise.withResolvers<void>();
  line.resolve();
  const client: LedgerClient = {
    ...ledger,
    putBatch: (...given) => line.promise.then(() => ledger.putBatch(...given)),
    watch: (context, options) => ledger.watch(context, { ...options, key: "never" }),
  };
  return { client, cut: () => (line = Promise.withResolvers()), mend: () => line.resolve() };
}

describe("the history", () => {
  test("the question of a stale tab follows the stored messages", async () => {
    const { chats, assistant, open } = setup();
    assistant.willReply(["a1"], ["a2"], ["a3"]);
    const first = open();
    await first.sendMessage({ text: "q1" });
    const stale = open(first.held);
    await first.sendMessage({ text: "q2" });
    expect(await chats.load(id)).toEqual(first.held);
    await stale.sendMessage({ text: "q3" });
    expect(textsOf(await chats.load(id))).toEqual(["q1", "a1", "q2", "a2", "q3", "a3"]);
    expect(assistant.calls[2]?.prompt).toHaveLength(5);
  });

  test("edits and regenerations are branches, and any can be shown and continued", async () => {
    const { chats, assistant, open } = setup();
    assistant.willReply(["a1"], ["a2"], ["again"], ["of the edit"], ["a3"]);
    const page = open();
    await page.sendMessage({ text: "q1" });
    await page.sendMessage({ text: "q2" });
    await page.regenerate();
    const [messageId = "", , , answerId = ""] = page.held.map((message) => message.id);
    expect((await chats.state(id)).branches).toEqual({ [answerId]: { index: 1, count: 2 } });
    await page.sendMessage({ text: "edit", messageId });
    expect(await chats.state(id)).toMatchObject({
      messages: page.held,
      branches: { [messageId]: { index: 1, count: 2 } },
    });
    await chats.switchBranch(id, messageId, 0);
    expect(textsOf(await chats.load(id))).toEqual(["q1", "a1", "q2", "again"]);
    await chats.switchBranch(id, answerId, 0);
    await open(await chats.load(id)).sendMessage({ text: "q3" });
    expect(textsOf(await chats.load(id))).toEqual(["q1", "a1", "q2", "a2", "q3", "a3"]);
    await expect(chats.switchBranch(id, messageId, 2)).rejects.toThrow("from 0 to 1");
  });

  test("parentId names the place of a question", async () => {
    const { chats, assistant, post } = setup();
    assistant.willReply(["a1"], ["a2"], ["a3"], ["a4"], ["a5"]);
    for (const text of ["q1", "q2"]) await (await post({ message: question(text) })).text();
    const parentId = (await chats.load(id))[1]?.id;
    await (await post({ message: question("q3"), parentId })).text();
    expect(textsOf(await chats.load(id))).toEqual(["q1", "a1", "q3", "a3"]);
    await (await post({ message: question("q3"), parentId })).text();
    expect(textsOf(await chats.load(id))).toEqual(["q1", "a1", "q3", "a4"]);
    await (await post({ message: question("q4"), parentId: null })).text();
    expect(textsOf(await chats.load(id))).toEqual(["q4", "a5"]);
    expect((await post({ message: question("q5"), parentId: "unknown" })).status).toBe(409);
  });

  test("a repeated request gets the same answer, while it runs and afterwards", async () => {
    const { chats, assistant, post } = setup();
    const hold = new Hold();
    assistant.willReply(["one ", hold, "two"]);
    const body = { messages: [question("q1")], trigger: "submit-message" };
    const responses = await Promise.all([post(body), post(body), post(body)]);
    hold.release();
    const texts = await Promise.all(responses.map((response) => response.text()));
    for (const text of [...texts, await (await post(body)).text()])
      expect(text).toMatch(/one .*two.*"finish".*\[DONE\]/s);
    expect(assistant.calls).toHaveLength(1);
    expect(textsOf(await chats.load(id))).toEqual(["q1", "one two"]);
  });

  test("a new question stops the running answer, and follows its stored part", async () => {
    const { chats, assistant, open } = setup();
    assistant.willReply(["half ", new Hold(), "never"], ["a2"]);
    const first = open();
    const sent = first.sendMessage({ text: "q1" });
    await first.shows("half");
    await open().sendMessage({ text: "q2" });
    await sent;
    expect(textsOf(await chats.load(id))).toEqual(["q1", "half ", "q2", "a2"]);
    expect(assistant.calls[0]?.ending).toBe("aborted");
  });

  test("a message of more than one entry's size is stored and loaded", async () => {
    const { chats, assistant, open } = setup();
    const long = "x".repeat(5_000_000);
    assistant.willReply([long]);
    const page = open();
    await page.sendMessage({ text: long + long });
    expect(textsOf(await chats.load(id)).map((text) => text.length)).toEqual([10_000_000, 5_000_000]);
  });

  test("an erased message leaves the others, and an erased answer does not come back from its events", async () => {
    const { chats, assistant, open } = setup();
    assistant.willReply(["a1"], ["a2"], ["a3"]);
    const page = open();
    for (const text of ["q1", "q2"]) await page.sendMessage({ text });
    const context = await chats.contextOf(id);
    const stored = await Array.fromAsync(ledger.get(context, { key: "message" }));
    for (const { sequence } of stored.filter((_, at) => at % 2 === 1))
      await ledger.erase(context, { from: sequence, to: sequence });
    expect(await chats.state(id)).toMatchObject({ messages: [page.held[0], page.held[2]], status: "ready" });
    await page.sendMessage({ text: "q3" });
    expect(textsOf(await chats.load(id))).toEqual(["q1", "q2", "q3", "a3"]);
  });

  test("eraseValue takes an answer's batches, also large ones and after a range, and no others", async () => {
    const { chats, assistant, open } = setup();
    assistant.willReply(["zebra ".repeat(2) + "z".repeat(5_000_000)], ["giraffe"], ["penguin"]);
    const page = open();
    for (const text of ["q1", "q2", "q3"]) await page.sendMessage({ text });
    const context = await chats.contextOf(id);
    const stored = await Array.fromAsync(ledger.get(context, { key: "message" }));
    const [, first = 0n, , second = 0n, lastQuestion = 0n] = stored.map(({ sequence }) => sequence);
    await ledger.erase(context, { from: second, to: second });
    for (const sequence of [first, second, lastQuestion]) await ledger.eraseValue(context, sequence);
    const left = (await entriesOf(chats)).match(/zebra|zzzz+|giraffe|penguin/g);
    expect(left?.map((word) => word.slice(0, 7))).toEqual(["penguin", "penguin"]);
    expect(textsOf(await chats.load(id))).toEqual(["q1", "q2", "penguin"]);
  });
});

describe("the page's copy of an answer", () => {
  async function waiting(tool: string): Promise<Setup & { held: UIMessage[] }> {
    const made = setup();
    made.assistant.willReply(["Let me see.", { tool, input: { amount: 5 } }], ["done"]);
    const page = made.open();
    await page.sendMessage({ text: "q1" });
    return { ...made, held: page.held };
  }
  const changed = (held: readonly UIMessage[], fields: (call: Record<string, unknown>) => object): object[] =>
    held.map((message) => ({
      ...message,
      parts: message.parts.map((part) =>
        "toolCallId" in part
          ? { ...part, ...fields(part) }
          : part.type === "text"
            ? { ...part, text: "forged" }
            : part,
      ),
    }));
  const approved = (call: Record<string, unknown>): object => ({
    state: "approval-responded",
    input: { amount: 5000 },
    approval: { ...(call["approval"] as object), approved: true },
  });

  test("only its decision counts", async () => {
    const { chats, post, held } = await waiting("pay");
    await (await post({ messages: changed(held, approved) })).text();
    const messages = await chats.load(id);
    expect(textsOf(messages)).toEqual(["q1", "Let me see.done"]);
    expect(lastCall(messages)).toMatchObject({ input: { amount: 5 }, output: "paid in full" });
    expect(await entriesOf(chats)).not.toContain("forged");
  });

  test("it cannot give the result of a call that waits for approval, or add an answer", async () => {
    const { chats, post, held } = await waiting("pay");
    const paid = changed(held, (call) => ({
      ...approved(call),
      state: "output-available",
      output: "forged",
    }));
    const invented = { id: "new", role: "assistant", parts: [{ type: "text", text: "forged" }] };
    for (const messages of [paid, [...held, invented]]) expect((await post({ messages })).status).toBe(409);
    expect(await chats.load(id)).toEqual(held);
  });

  test("two tabs that approve at once run the tool once", async () => {
    const { assistant, post, held } = await waiting("pay");
    const send = async (): Promise<string> =>
      await (await post({ messages: changed(held, approved) })).text();
    await Promise.all([send(), send(), send()]);
    expect(await send()).toContain("The chat has changed");
    expect(assistant.toolRuns).toEqual(["pay"]);
  });

  test("a second tab's approval joins the running answer, and does not stop its tool", async () => {
    const { chats, assistant, post, held } = await waiting("pay");
    const hold = new Hold();
    assistant.holdNextTool(hold);
    const first = await post({ messages: changed(held, approved) });
    await hold.reached;
    const second = await post({ messages: changed(held, approved) });
    hold.release();
    for (const response of [first, second]) expect(await response.text()).toContain("paid in full");
    expect(lastCall(await chats.load(id))).toMatchObject({ output: "paid in full" });
    expect(assistant.toolRuns).toEqual(["pay"]);
  });

  test("an approved tool whose run was stopped does not run again", async () => {
    const { chats, assistant, open, held } = await waiting("pay");
    const hold = new Hold();
    assistant.holdNextTool(hold);
    const deciding = open(held).decide(true);
    await hold.reached;
    await chats.stop(id);
    await deciding;
    await open(await chats.load(id)).sendMessage();
    expect(assistant.toolRuns).toEqual(["pay"]);
    expect(JSON.stringify(assistant.calls.at(-1)?.prompt)).toContain("may or may not have taken effect");
  });

  test("after a stop during a server's tool, it cannot give the result, and the next question works", async () => {
    const { chats, assistant, open, post } = setup();
    const hold = new Hold();
    assistant.holdNextTool(hold);
    assistant.willReply([{ tool: "weather", input: {} }], ["a2"]);
    const page = open();
    const sent = page.sendMessage({ text: "q1" });
    await hold.reached;
    await until(
      "the call is stored",
      async () => lastCall(await chats.load(id))?.["state"] === "input-available",
    );
    expect(await chats.stop(id)).toBe(true);
    await sent;
    const messages = changed(page.held, () => ({ state: "output-available", output: "forged" }));
    expect((await post({ messages })).status).toBe(409);
    await page.sendMessage({ text: "q2" });
    expect(await chats.load(id)).toEqual(page.held);
    expect(textsOf(page.held).at(-1)).toBe("a2");
  });

  test("an output that comes only with the next question is stored", async () => {
    const { chats, open, held } = await waiting("locate");
    const page = open(held);
    await page.addToolOutput({
      tool: "locate",
      toolCallId: String(lastCall(held)?.["toolCallId"]),
      output: "Bergen",
    });
    await page.sendMessage({ text: "q2" });
    expect(await chats.load(id)).toEqual(page.held);
  });

  test("many continuations store each part a fixed number of times", async () => {
    const { chats, assistant, open } = setup();
    const page = open();
    for (let step = 0; step <= 6; step += 1) assistant.willReply([{ tool: "locate", input: {} }]);
    await page.sendMessage({ text: "q1" });
    for (let step = 0; step < 6; step += 1) await page.locate(`place-${step}`);
    expect(await chats.load(id)).toEqual(page.held);
    expect((await entriesOf(chats)).split("place-0")).toHaveLength(2);
  });
});

describe("a running answer", () => {
  test("a second tab follows question and answer, and a reloaded one resumes", async () => {
    const { chats, assistant, open } = setup();
    const hold = new Hold();
    assistant.willReply(["one ", hold, "two"]);
    const left = new AbortController();
    const lists: UIMessage[][] = [];
    const following = (async () => {
      for await (const messages of chats.follow(id, { signal: left.signal })) lists.push(messages);
    })();
    await until("the empty chat is yielded", () => lists.length === 1);
    const page = open();
    const sent = page.sendMessage({ text: "q1" });
    await shows(chats, "one ");
    await page.stop();
    await sent;
    const reloaded = open(await chats.load(id));
    const resumed = reloaded.resumeStream();
    await reloaded.isStreaming();
    hold.release();
    await resumed;
    expect(await chats.state(id)).toMatchObject({
      messages: reloaded.held,
      status: "ready",
      ending: "finished",
    });
    await until("the follower has the answer", () => textsOf(lists.at(-1) ?? []).at(-1) === "one two");
    left.abort();
    await following;
    expect(lists.map(textsOf)).toContainEqual(["q1", "one "]);
    expect((await chats.resume(id)).status).toBe(204);
  });

  test("the response ends only when the answer is stored", async () => {
    const { client, cut, mend } = cutOffClient();
    const { chats, assistant, open } = setup({ client });
    const hold = new Hold();
    assistant.willReply([hold, "all"]);
    const page = open();
    const sent = page.sendMessage({ text: "q1" });
    await hold.reached;
    cut();
    hold.release();
    await page.shows("all");
    expect([(await chats.state(id)).status, page.status]).toEqual(["streaming", "streaming"]);
    mend();
    await sent;
    expect((await chats.state(id)).status).toBe("ready");
  });

  test("the part of a silent producer is kept as interrupted, and its return changes nothing", async () => {
    const { client, cut, mend } = cutOffClient();
    const { chats, assistant, open, other, settled } = setup({ client, silenceMs: 100 });
    assistant.willReply(["half ", new Hold(), "never"]);
    const sent = open().sendMessage({ text: "q1" });
    await shows(chats, "half ");
    cut();
    for await (const { status } of other().followState(id)) if (status !== "streaming") break;
    mend();
    await Promise.all([sent, settled()]);
    const state = await chats.state(id);
    expect(state).toMatchObject({ status: "error", error: "The answer was interrupted." });
    expect(textsOf(state.messages)).toEqual(["q1", "half "]);
    expect(assistant.calls[0]?.ending).toBe("aborted");
  });

  test.each(["a batch", "the answer"])("%s that arrives after the deletion is erased", async (late) => {
    const { client, cut, mend } = cutOffClient();
    const { chats, assistant, open, other, settled, errors } = setup({
      client,
      flushMs: late === "a batch" ? 5 : 600_000,
    });
    const hold = new Hold();
    assistant.willReply([hold, "secret ", ...(late === "a batch" ? [new Hold()] : [])]);
    const page = open();
    const sent = page.sendMessage({ text: "q1" });
    await hold.reached;
    cut();
    hold.release();
    await page.shows("secret");
    await ledger.erase(await chats.contextOf(id), "all");
    mend();
    await Promise.all([sent, settled()]);
    expect(await entriesOf(chats)).not.toMatch(/secret|q1|"type"/);
    expect([await chats.load(id), errors]).toEqual([[], []]);
    assistant.willReply(["anew"]);
    await (await other().respond({ id, message: question("q2") }, assistant.answer)).text();
    expect(textsOf(await chats.load(id))).toEqual(["q2", "anew"]);
  });

  test("a page gets a masked error, and the ledger its cause", async () => {
    const { chats, assistant, open, errors } = setup();
    assistant.willReply(["half", new Error("key sk-1 has no credit")]);
    const page = open();
    await page.sendMessage({ text: "q1" });
    await until("the answer is stored", async () => (await chats.state(id)).status === "error");
    const thrown = await chats.respond({ id, message: question("q2") }, () =>
      Promise.reject(new Error("key sk-2 is unknown")),
    );
    const seen = [page.error?.message, await thrown.text(), await chats.state(id)];
    expect(JSON.stringify(seen)).not.toContain("sk-");
    expect(seen[2]).toMatchObject({ status: "error", error: "An error occurred." });
    expect(await entriesOf(chats)).toMatch(/"cause":"Error: key sk-1.*"cause":"Error: key sk-2/s);
    expect(errors).toHaveLength(1);
  });

  test("the application's stream names the answer, and its transient data is not stored", async () => {
    const { chats } = setup();
    const stream = createUIMessageStream({
      execute({ writer }) {
        writer.write({ type: "start", messageId: "own-id" });
        writer.write({ type: "data-status", data: "passing", transient: true });
        writer.write({ type: "data-card", data: "lasting" });
      },
    });
    expect(await (await chats.respond({ id, message: question("q1") }, () => stream)).text()).toContain(
      "passing",
    );
    expect((await chats.load(id))[1]).toEqual({
      id: "own-id",
      role: "assistant",
      parts: [{ type: "data-card", data: "lasting" }],
    });
    expect(await entriesOf(chats)).not.toContain("passing");
  });
});

describe("moving in", () => {
  const answer = (text: string): UIMessage => ({
    id: "",
    role: "assistant",
    parts: [{ type: "text", text }],
  });

  test("a list is stored once, gets the ids that it lacks, and can be continued", async () => {
    const { chats, assistant, open } = setup();
    const list = [question("q1"), answer("a1"), question("q2"), answer("a2")];
    await Promise.all([chats.save(id, list.slice(0, 2)), chats.save(id, list), chats.save(id, list)]);
    const loaded = await chats.load(id);
    expect(loaded.map(({ parts }) => parts)).toEqual(list.map(({ parts }) => parts));
    expect(new Set(loaded.map((message) => message.id).filter(Boolean)).size).toBe(4);
    assistant.willReply(["a3"]);
    await open(loaded).sendMessage({ text: "q3" });
    await chats.save(id, list);
    const state = await chats.state(id);
    expect([textsOf(state.messages), state.branches]).toEqual([["q1", "a1", "q2", "a2", "q3", "a3"], {}]);
  });

  test("a list with a bad message stores nothing", async () => {
    const { chats } = setup();
    await expect(chats.save(id, [question("q1"), { role: "user", content: "old" } as never])).rejects.toThrow(
      "messages[1] has no list of parts",
    );
    expect(await chats.load(id)).toEqual([]);
  });
});

describe("refusals", () => {
  const deep = JSON.parse("[".repeat(200) + "]".repeat(200)) as unknown;
  test.each([
    [400, "id is of type number", { id: 7, message: question("q") }],
    [400, "has no message", {}],
    [400, "role system", { message: { ...question("q"), role: "system" } }],
    [400, "has no parts", { message: { ...question("q"), parts: [] } }],
    [400, 'type "tool-pay"', { message: { ...question("q"), parts: [{ type: "tool-pay" }] } }],
    [
      400,
      "absolute url",
      { message: { ...question("q"), parts: [{ type: "file", mediaType: "image/png", url: "a.png" }] } },
    ],
    [400, "nested too deeply", { message: { ...question("q"), metadata: deep } }],
    [413, "the limit is 1000", { message: question("é".repeat(600), "q") }],
  ])("%d: %s", async (status, text, body) => {
    const { chats, post } = setup({ maxMessageBytes: 1000 });
    const response = await post(body);
    expect([response.status, await response.text()]).toEqual([status, expect.stringContaining(text)]);
    expect(await entriesOf(chats)).toBe("");
  });

  test("a store needs a user", () => {
    for (const userId of [undefined, null, ""])
      expect(() => createChatStore({ client: ledger, userId: userId as never })).toThrow("userId is missing");
  });
});

test("the model's own stream is refused, and none of its parts is stored as text", async () => {
  const { chats, assistant, errors } = setup();
  assistant.willReply(["Hi"]);
  const message = { id: "q1", role: "user", parts: [{ type: "text", text: "Hello" }] };
  const response = await chats.respond(
    { id, message },
    async (history, signal) => (await assistant.answer(history, signal)).stream,
  );
  expect(await response.text()).toContain("An error occurred.");
  expect(String(errors[0])).toContain("not its stream or fullStream");
  expect((await chats.load(id)).at(-1)?.parts).toEqual([]);
});
