/** Back and reload return to the view, and nothing that is typed is lost. */

import { afterAll, describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { createChatStore } from "../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { startServerProcess } from "../support/server-process.ts";
import { lacksChromium, until, useChromium } from "./browser.ts";
import { openFinder } from "./chat-menus.ts";
import { longRun, send } from "./recorded-traces.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const pageOf = (rest: string): string => `${server.url}/console/${rest}`;
const chatOf = (id: string): string => pageOf(`c/${encodeURIComponent(id)}`);
const said = (content: string) => ({ key: "message", payload: { role: "user", content } });
const click = (page: Page, name: string): Promise<void> => page.getByRole("button", { name }).click();
const follow = (page: Page, name: string): Promise<void> =>
  page.getByRole("link", { name, exact: true }).first().click();

describe.skipIf(lacksChromium)("the console keeps its view (needs Chromium)", () => {
  test("each step back has its own period", async () => {
    await client.appendBatch("periods/1", [said("Which period?")]);
    await using tab = await open(pageOf(""));
    const { page } = tab;
    const period = page.getByLabel("Period", { exact: true });
    await period.selectOption("30d");
    await follow(page, "Which period?");
    await follow(page, "Usage");
    await period.selectOption("1h");
    await follow(page, "More");
    await page.evaluate("history.go(-3)");
    await page.locator(".message").waitFor();
    await page.reload();
    expect(await page.getByRole("link", { name: "Usage" }).getAttribute("href")).toEndWith("during=30d");
    await page.goBack();
    expect(await period.inputValue()).toBe("30d");
    await page.goBack();
    await until("the first page has its period", async () => (await period.inputValue()) === "7d");
  });

  test("loaded conversations come back after a reload, and another filter begins anew", async () => {
    await Promise.all(
      Array.from({ length: 30 }, (_, at) => client.appendBatch(`many/${at}`, [said(`Hello ${at}`)])),
    );
    await using tab = await open(pageOf("conversations?prefix=many/"));
    const { page } = tab;
    await click(page, "Load more conversations");
    await page.getByText("30 conversations shown").waitFor();
    await page.evaluate("scrollTo(0, 500)");
    // The page's policy lets `waitForFunction` evaluate a text only once.
    await until("the place is kept", () => page.evaluate<boolean>("history.state.scrollPx === 500"));
    await page.reload();
    await page.getByText("30 conversations shown").waitFor();
    await until("it is back", () => page.evaluate<boolean>("scrollY === 500"));
    await page.getByLabel("Period").selectOption("24h");
    await page.getByText("25 conversations shown").waitFor();
    await page.goBack();
    await page.getByText("30 conversations shown").waitFor();
  });

  test("loaded traces come back, with the focus on the one that was opened, and so does a filter of spans", async () => {
    await send(server.url, Array.from({ length: 55 }, (_, at) => longRun(`${at + 10}`.repeat(16), 2)).flat());
    await using tab = await open(pageOf("traces"));
    const { page } = tab;
    const links = page.locator(".trace-table tbody th a");
    await links.nth(49).waitFor();
    await click(page, "Load 50 more");
    const opened = await links.nth(54).getAttribute("href");
    await links.nth(54).click();
    await page.getByLabel("Filter spans").fill("no such span");
    await page.waitForURL(/filter=no/);
    await page.reload();
    await page.getByText("0 of 2 spans match").waitFor();
    await page.goBack();
    expect(await page.locator(".trace-table a:focus").getAttribute("href")).toBe(opened);
    await page.reload();
    await links.nth(54).waitFor();
  });

  test("a long chat comes back at the message that was being read", async () => {
    await client.appendBatch(
      "long/1",
      Array.from({ length: 200 }, (_, at) => said(`Line ${at}.`)),
    );
    await using tab = await open(`${chatOf("long/1")}#150`);
    const { page } = tab;
    const line = page.locator(".message").getByText("Line 170.");
    const isInSight = async (): Promise<boolean> => {
      const top = (await line.boundingBox())?.y ?? -1;
      return top > 0 && top < 760;
    };
    await line.scrollIntoViewIfNeeded();
    await until("the place is kept", () => page.evaluate<boolean>("/@16\\d /.test(history.state?.row?.[0])"));
    await page.reload();
    await until("it is back after a reload", isInSight);
    await page.evaluate(`document.querySelector("nav a:last-child").click()`);
    await page.getByRole("heading", { name: "More" }).waitFor();
    await page.goBack();
    await until("it is back after Back", isInSight);
  });

  test("the link to a message opens the conversation, also if the server's first answer is late", async () => {
    await client.appendBatch(
      "late/1",
      Array.from({ length: 400 }, (_, at) => said(`Line ${at + 1}.`)),
    );
    await using tab = await open("about:blank");
    const { page } = tab;
    await page.route(/\/ReadConversation$/, () => {}, { times: 1 });
    await page.goto(`${chatOf("late/1")}#150`);
    await page.locator(".message[aria-current=true]").getByText("Line 150.").waitFor();
  });

  test("a note and a thumb stay with an answer while it streams and is saved", async () => {
    const chats = createChatStore({ url: server.url, userId: "C-1" });
    const { readable, writable } = new TransformStream<{ type: string }, { type: string }>();
    const writer = writable.getWriter();
    const write = async (
      ...chunks: readonly (Record<string, string> & { type: string })[]
    ): Promise<void> => {
      for (const chunk of chunks) await writer.write(chunk);
    };
    const message = { id: "q", role: "user", parts: [{ type: "text", text: "Where is it?" }] };
    const answered = (await chats.respond({ id: "streams", message }, () => readable)).text();
    await write({ type: "start" }, { type: "start-step" }, { type: "text-start", id: "t" });
    await using tab = await open(chatOf(await chats.contextOf("streams")));
    const { page } = tab;
    const answer = page.locator(".answers");
    const stream = async (delta: string): Promise<void> => {
      await write({ type: "text-delta", id: "t", delta: `${delta} ` });
      await answer.getByText(delta).waitFor();
    };
    await stream("First");
    await answer.getByRole("button", { name: "Thumb down" }).click();
    await answer.getByText("thumb down").waitFor();
    await answer.getByRole("button", { name: "Note" }).click();
    const hasKept = async (text: string): Promise<void> => {
      expect(await answer.getByLabel("Your note").inputValue()).toBe(text);
      expect(await answer.getByRole("button", { name: "Thumb down", pressed: true }).count()).toBe(1);
    };
    await page.keyboard.type("Wrong");
    await stream("Second");
    await page.keyboard.type(" depot");
    await hasKept("Wrong depot");
    await stream("Third");
    await write({ type: "text-end", id: "t" }, { type: "finish-step" }, { type: "finish" });
    await writer.close();
    await answered;
    await page.getByText("running").waitFor({ state: "detached" });
    await page.keyboard.type("!");
    await hasKept("Wrong depot!");

    await openFinder(page);
    await page.getByLabel("Find", { exact: true }).fill("Where");
    await page.keyboard.press("Enter");
    await answer.waitFor({ state: "detached" });
    await click(page, "Close");
    await hasKept("Wrong depot!");
    await click(page, "Add the note");
    await answer.getByRole("list", { name: "Feedback" }).getByText("Wrong depot!").waitFor();
  });

  test("a note on a table stays when the context becomes a conversation", async () => {
    await client.append("becomes/1", "note", "Started");
    await using tab = await open(chatOf("becomes/1"));
    const { page } = tab;
    await page.getByText("Append a note").click();
    // The page asks whether the grown context is a conversation before the note is typed, and hears it afterwards.
    const [asked, typed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    await page.route(/\/ReadConversation$/, async (route) => {
      asked.resolve();
      await typed.promise;
      await route.continue();
    });
    await client.append("becomes/1", "note", "Going on");
    await asked.promise;
    await page.getByLabel("Note", { exact: true }).fill("Half a thought");
    await client.appendBatch(
      "becomes/1",
      ["Hello", "Are you there?", "Anybody?"].map((text) => said(text)),
    );
    typed.resolve();
    await page.getByRole("link", { name: "Show as conversation" }).or(page.locator(".chat")).waitFor();
    expect(await page.locator(".chat").count()).toBe(0);
    expect(await page.getByLabel("Note", { exact: true }).inputValue()).toBe("Half a thought");
  });
});
