// The page's side with the SDK's own Chat, over a network whose faults the test chooses. test/examples/chat has a real browser.
import { afterAll, expect, test } from "bun:test";
import { Chat } from "@ai-sdk/react";
import { lastAssistantMessageIsCompleteWithToolCalls, type UIMessage } from "ai";
import { type ChatView, createChatClient } from "../../../../src/adapters/ai-sdk/page/index.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { until } from "../../../support/until.ts";
import { Application, messageOf, textsOf } from "./application.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());

/** Stands between the page and one request for an answer. */
type Fault = (send: () => Promise<Response>) => Promise<Response>;

const refused: Fault = () => Promise.reject(new TypeError("fetch failed"));
const responseLost: Fault = async (send) => {
  await (await send()).body?.cancel();
  return new Response("Bad Gateway", { status: 502 });
};
const cutAfter =
  (text: string): Fault =>
  async (send) => {
    const cut = new TransformStream<Uint8Array, Uint8Array>({
      transform(bytes, stream) {
        stream.enqueue(bytes);
        if (Buffer.from(bytes).includes(text)) stream.terminate();
      },
    });
    return new Response((await send()).body?.pipeThrough(cut));
  };

function openTab(
  application: Application,
  init: Pick<ConstructorParameters<typeof Chat<UIMessage>>[0], "onToolCall" | "sendAutomaticallyWhen"> = {},
) {
  const faults: Fault[] = [];
  const views: ChatView[] = [];
  const chats = createChatClient({
    body: () => ({ model: "fast" }),
    fetch(url, request) {
      const send = (): Promise<Response> => application.fetch(url, request);
      return (url === "/api/chat" ? faults.shift()?.(send) : undefined) ?? send();
    },
  });
  const chat = chats.open(Chat, { ...init, id: "c" });
  const unfollow = chat.follow((view) => views.push(view));
  const shows = (status: string, ...texts: string[]): Promise<unknown> =>
    until(`${status}: ${texts.join()}`, () => {
      expect([chat.status, ...textsOf(chat.messages)]).toEqual([status, ...texts]);
      return true;
    });
  return { chats, chat, faults, views, shows, unfollow, [Symbol.asyncDispose]: chat.dispose };
}

async function answer(application: Application, index: number, text: string): Promise<void> {
  const call = await application.call(index);
  call.say(text);
  call.finish();
}

const locate = { type: "tool-input-available", toolCallId: "call", toolName: "locate", input: {} } as const;

function openTabWithTool(application: Application) {
  const toolCalls: unknown[] = [];
  const tab = openTab(application, {
    sendAutomaticallyWhen: lastAssistantMessageIsCompleteWithToolCalls,
    onToolCall({ toolCall }) {
      toolCalls.push(toolCall);
      void tab.chat.addToolOutput({ tool: "locate", toolCallId: toolCall.toolCallId, output: "Oslo" });
    },
  });
  return { ...tab, toolCalls };
}

const requests = {
  "a question": [(chat: Chat<UIMessage>) => chat.sendMessage({ text: "Next" }), ["Hi", "Old", "Next", "New"]],
  "an edit": [(chat: Chat<UIMessage>) => chat.sendMessage({ text: "Ho", messageId: "q" }), ["Ho", "New"]],
  "a regeneration": [(chat: Chat<UIMessage>) => chat.regenerate(), ["Hi", "New"]],
} as const;

for (const [name, [send, texts]] of Object.entries(requests))
  test.each([
    ["did not arrive", refused],
    ["lost its response", responseLost],
  ])(`${name} that %s is answered once`, async (_, fault) => {
    const application = new Application({ url: server.url });
    await application.chats.save("c", [messageOf("q", "Hi"), messageOf("a", "Old", "assistant")]);
    await using tab = openTab(application);
    await tab.shows("ready", "Hi", "Old");
    tab.faults.push(fault);
    const sent = send(tab.chat);
    await answer(application, 0, "New");
    await sent;
    await tab.shows("ready", ...texts);
    expect(application.calls.map(({ fields }) => fields)).toEqual([{ id: "c", model: "fast" }]);
    expect(tab.views.slice(0, 3).map(({ isConnected }) => isConnected)).toEqual([true, false, true]);
  });

test("a continuation that lost its response is answered once", async () => {
  const application = new Application({ url: server.url });
  await using tab = openTabWithTool(application);
  tab.faults.push((send) => send(), responseLost);
  void tab.chat.sendMessage({ text: "Where?" });
  (await application.call(0)).write(locate);
  await answer(application, 0, "In ");
  await answer(application, 1, "Oslo");
  await tab.shows("ready", "Where?", "In Oslo");
  expect([application.calls.length, tab.toolCalls.length]).toEqual([2, 1]);
});

test.each(["text-start", "tool-input-available"])(
  "a response that breaks after %s continues from the feed, and only its tab runs the tool, once",
  async (type) => {
    const application = new Application({ url: server.url, flushMs: 60_000 });
    await using tab = openTabWithTool(application);
    await using other = openTabWithTool(application);
    tab.faults.push(cutAfter(type));
    const shownAtCut = tab.chat.sendMessage({ text: "Where?" }).then(() => tab.chat.messages);
    (await application.call(0)).write(locate);
    const messages = await shownAtCut;
    expect(tab.chat.status).toBe("streaming");
    await until("the feed shows less than the response did", () => tab.chat.messages !== messages);
    await answer(application, 0, "In ");
    await answer(application, 1, "Oslo");
    for (const { shows } of [tab, other]) await shows("ready", "Where?", "In Oslo");
    expect([tab.toolCalls, other.toolCalls]).toEqual([[locate], []]);
  },
);

test.each<[string, Fault[]]>([
  ["its response", []],
  ["the feed", [cutAfter("text-start")]],
])("a tab that learns of another tab's stop from %s does not continue the answer", async (_, faults) => {
  const application = new Application({ url: server.url });
  await using tab = openTabWithTool(application);
  await using other = openTab(application);
  tab.faults.push(...faults);
  void tab.chat.sendMessage({ text: "Where?" });
  const call = await application.call(0);
  call.write({ type: "text-delta", id: "text", delta: "In" }, locate);
  await other.shows("streaming", "Where?", "In");
  await other.chat.stop();
  await tab.shows("ready", "Where?", "In");
  void other.chat.sendMessage({ text: "Next" });
  await answer(application, 1, "New");
  await tab.shows("ready", "Where?", "In", "Next", "New");
  expect([call.signal.aborted, application.calls.length]).toEqual([true, 2]);
});

test("stop() does not overtake its question, nor the next question the stop", async () => {
  const application = new Application({ url: server.url });
  await using tab = openTab(application);
  const [left, arrives] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  tab.faults.push((send) => (left.resolve(), arrives.promise.then(send)));
  void tab.chat.sendMessage({ text: "One" });
  await left.promise;
  void tab.chat.stop();
  await tab.shows("ready", "One");
  const sent = tab.chat.sendMessage({ text: "Two" });
  arrives.resolve();
  await answer(application, 1, "New");
  await sent;
  expect(application.calls.map(({ signal }) => signal.aborted)[0]).toBe(true);
  await tab.shows("ready", "One", "", "Two", "New");
});

test.each(["stop", "delete"])("%s withdraws a question that waits for the server", async (way) => {
  const application = new Application({ url: server.url });
  await using tab = openTab(application);
  tab.faults.push(...Array<Fault>(100).fill(refused));
  const sent = tab.chat.sendMessage({ text: "Hi" });
  await until("an attempt has failed", () => tab.views.some(({ isConnected }) => !isConnected));
  await (way === "stop" ? tab.chat.stop() : tab.chats.delete("c"));
  await sent;
  await tab.shows("ready");
});

test("dispose() leaves the model running", async () => {
  const application = new Application({ url: server.url });
  const tab = openTab(application);
  void tab.chat.sendMessage({ text: "Hi" });
  (await application.call(0)).say("Hel");
  await tab.shows("streaming", "Hi", "Hel");
  await tab.chat.dispose();
  await using reloaded = openTab(application);
  await answer(application, 0, "lo");
  await reloaded.shows("ready", "Hi", "Hello");
});

test("a refused question stays with its error, and regenerate() sends it again", async () => {
  const application = new Application({ url: server.url });
  await using tab = openTab(application);
  tab.faults.push(() => Promise.resolve(new Response("No credit.", { status: 402 })));
  await tab.chat.sendMessage({ text: "Hi" });
  await until("the feed has connected", () => tab.views.length > 0);
  await tab.shows("error", "Hi");
  expect(tab.chat.error).toMatchObject({ message: "No credit.", statusCode: 402 });
  void tab.chat.regenerate();
  await answer(application, 0, "Hello");
  await tab.shows("ready", "Hi", "Hello");
});

test("a decision that is not sent yet outlasts the feed's changes", async () => {
  const application = new Application({ url: server.url });
  await using tab = openTab(application);
  await using other = openTab(application);
  void tab.chat.sendMessage({ text: "Pay" });
  const call = await application.call(0);
  call.write(locate, { type: "tool-approval-request", toolCallId: "call", approvalId: "approval" });
  const stateOf = (): unknown =>
    (other.chat.lastMessage?.parts.at(-1) as { state?: string } | undefined)?.state;
  await until("the request for approval", () => stateOf() === "approval-requested");
  await other.chat.addToolApprovalResponse({ id: "approval", approved: true });
  await answer(application, 0, "Sure?");
  await other.shows("ready", "Pay", "Sure?");
  expect(stateOf()).toBe("approval-responded");
});

test("a question is sent without the stored answer before it, which may be larger than a request may be", async () => {
  const application = new Application({ url: server.url });
  await application.chats.save("c", [messageOf("q", "Hi"), messageOf("a", "Old", "assistant")]);
  const bodies: unknown[] = [];
  const chats = createChatClient({
    fetch: (url, request) => (bodies.push(request.body), application.fetch(url, request)),
  });
  const chat = chats.open(Chat, { id: "c" });
  await using _ = { [Symbol.asyncDispose]: chat.dispose };
  chat.follow();
  await until("the chat is loaded", () => chat.messages.length === 2);
  const sent = chat.sendMessage({ text: "Next" });
  await answer(application, 0, "New");
  await sent;
  expect(JSON.stringify(bodies).match(/Old|Next/g)).toEqual(["Next"]);
});

test("a tool's output that is not sent yet goes with the next question", async () => {
  const application = new Application({ url: server.url });
  const call = { type: "tool-locate", toolCallId: "call", state: "input-available", input: {} } as const;
  await application.chats.save("c", [messageOf("q", "Hi"), { id: "a", role: "assistant", parts: [call] }]);
  await using tab = openTab(application);
  await until("the chat is loaded", () => tab.chat.messages.length === 2);
  await tab.chat.addToolOutput({ tool: "locate", toolCallId: "call", output: "Oslo" });
  const sent = tab.chat.sendMessage({ text: "Next" });
  await answer(application, 0, "New");
  await sent;
  expect((await application.chats.load("c"))[1]).toMatchObject({ parts: [{ output: "Oslo" }] });
});

test("a feed that is refused shows the error", async () => {
  const fetch = (): Promise<Response> => Promise.resolve(new Response("Sign in.", { status: 401 }));
  const chat = createChatClient({ fetch }).open(Chat, { id: "c" });
  chat.follow();
  await until("the error", () => chat.error?.message === "Sign in.");
});

test("the page's side bundles small, without the ledger's client", async () => {
  const entry = `${import.meta.dir}/../../../../src/adapters/ai-sdk/page/index.ts`;
  const script = await Bun.$`${process.execPath} build --minify ${entry}`.text();
  expect(script.length).toBeLessThan(19_000);
});

test("the sidebar's calls return what the store returns", async () => {
  const application = new Application({ url: server.url });
  const chats = createChatClient({ api: "/api/chat/", fetch: application.fetch });
  const messages = [messageOf("q", "Salt & pepper"), messageOf("a", "Yes", "assistant")];
  for (const id of ["a/b?", "other"]) await application.chats.save(id, messages);
  await chats.rename("a/b?", "Spices");
  await chats.vote("a/b?", "a", "up");
  const { nextPageToken: pageToken } = await chats.list({ text: "salt & pepper", limit: 1 });
  const rest = { text: "salt & pepper", pageToken };
  expect(await chats.list(rest)).toEqual(await application.chats.list(rest));
  expect([await chats.load("a/b?"), await chats.votes("a/b?")]).toEqual([messages, { a: "up" }]);
  await expect(chats.rename("missing", "Title")).rejects.toMatchObject({ statusCode: 404 });
  await expect(chats.delete("..")).rejects.toThrow("give the chat's id");
});

test("every tab is emptied when one deletes the chat in the middle of an answer", async () => {
  const application = new Application({ url: server.url });
  await using tab = openTab(application);
  await using other = openTab(application);
  void tab.chat.sendMessage({ text: "Hi" });
  (await application.call(0)).say("Hel");
  await other.shows("streaming", "Hi", "Hel");
  await other.chats.delete("c");
  for (const { shows } of [tab, other]) await shows("ready");
});
