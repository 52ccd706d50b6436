import { expect, test } from "bun:test";
import type { UIMessage } from "ai";
import type { Page } from "playwright-core";
import { createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { lacksChromium, until, useChromium } from "../../../console/browser.ts";
import { SeededRandom } from "../../../sim/harness/seeded-random.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { withoutIndex } from "../../without-index.ts";
import { bundled } from "../bundled.ts";
import { Application } from "./application.ts";
import { plainReply } from "./random-reply.ts";

const open = useChromium();

// The hook of the guide, with assistant-ui's own thread, composer and Edit button.
const source = `
import { Chat, useChat } from "@ai-sdk/react";
import { ActionBarPrimitive, AssistantRuntimeProvider, ComposerPrimitive, MessagePrimitive, ThreadPrimitive } from "@assistant-ui/react";
import { useAISDKRuntime } from "@assistant-ui/react-ai-sdk";
import { createChatClient } from "converge-ledger/ai-sdk/page";
import { createElement as h, useEffect, useMemo } from "react";
import { createRoot } from "react-dom/client";

const chats = createChatClient({ body: { provider: "anthropic" } });
const composer = (label, button) =>
  h(ComposerPrimitive.Root, null, h(ComposerPrimitive.Input, { "aria-label": label }), h(ComposerPrimitive.Send, null, button));
const message = (...actions) =>
  h(MessagePrimitive.Root, null, h("article", null, h(MessagePrimitive.Parts)), ...actions);
const components = {
  UserMessage: () => message(h(ActionBarPrimitive.Edit, null, "Edit")),
  AssistantMessage: () => message(),
  EditComposer: () => composer("New wording", "Update"),
};

function App() {
  const chat = useMemo(() => chats.open(Chat, { id: "chat" }), []);
  useEffect(() => chat.follow(), [chat]);
  const helpers = useChat({ chat });
  return h(AssistantRuntimeProvider, { runtime: useAISDKRuntime(helpers) },
    h(ThreadPrimitive.Root, null, h(ThreadPrimitive.Messages, { components }), composer("Question", "Send")),
    h("output", null, helpers.status));
}

createRoot(document.querySelector("main")).render(h(App));
`;
const html = '<!doctype html><meta charset="utf-8"><main></main><script src="/page.js"></script>';

async function shows(page: Page, ...texts: string[]): Promise<void> {
  await until(texts.join(), async () => {
    expect(await page.locator("article, output").allTextContents()).toEqual([...texts, "ready"]);
    return true;
  });
}

async function submit(page: Page, box: string, text: string, button: string): Promise<void> {
  await page.getByRole("textbox", { name: box }).fill(text);
  await page.getByRole("button", { name: button }).click();
}

test.skipIf(lacksChromium)(
  "after Edit in assistant-ui the model and the page have only the edited question (needs Chromium)",
  async () => {
    await using ledger = await startServerProcess(withoutIndex);
    const random = new SeededRandom(1);
    let answers = 0;
    await using application = new Application({ reply: () => plainReply(random, `Answer ${++answers}`) });
    const chats = createChatStore<UIMessage>({ url: ledger.url, userId: "user" });
    const script = await bundled(source);
    const site = Bun.serve({
      hostname: "127.0.0.1",
      port: 0,
      idleTimeout: 0,
      routes: {
        "/": new Response(html, { headers: { "content-type": "text/html" } }),
        "/page.js": new Response(script, { headers: { "content-type": "text/javascript" } }),
      },
      fetch: (request) => application.handle(chats, request),
    });
    await using _ = { [Symbol.asyncDispose]: () => site.stop(true) };
    await using tab = await open(site.url.href);
    const { page } = tab;

    await submit(page, "Question", "To Paris.", "Send");
    await shows(page, "To Paris.", "Answer 1");
    await submit(page, "Question", "For two.", "Send");
    await shows(page, "To Paris.", "Answer 1", "For two.", "Answer 2");

    await page.getByRole("button", { name: "Edit" }).first().click();
    await submit(page, "New wording", "To Rome.", "Update");
    await until("the model is asked a third time", () => application.calls.length === 3);
    expect(application.calls[2]?.questions).toEqual(["To Rome."]);
    await shows(page, "To Rome.", "Answer 3");

    await page.reload();
    await shows(page, "To Rome.", "Answer 3");
    await submit(page, "Question", "In May.", "Send");
    await shows(page, "To Rome.", "Answer 3", "In May.", "Answer 4");
    expect(application.calls.map(({ questions }) => questions)).toEqual([
      ["To Paris."],
      ["To Paris.", "For two."],
      ["To Rome."],
      ["To Rome.", "In May."],
    ]);
  },
);
