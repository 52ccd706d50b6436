import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { earlyEnds } from "../adapters/ai-sdk/chats/further-chats.ts";
import { storedChat } from "../adapters/ai-sdk/chats/stored-chat.ts";
import { twelveChats } from "../adapters/ai-sdk/chats/twelve-chats.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { lacksChromium, useChromium } from "./browser.ts";

const open = useChromium();
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;

describe.skipIf(lacksChromium)("stopped calls of a store without traces (needs Chromium)", () => {
  beforeAll(async () => {
    await earlyEnds["only a stopped answer"]?.play(storedChat({ url, userId: "user-1" }, { id: "stopped" }));
    await twelveChats.approve.play(storedChat({ url, userId: "user-2" }, { id: "answered" }));
  });

  test("the list says which chat was stopped, and offers the store once", async () => {
    await using tab = await open(`${url}/console/`);
    const { page } = tab;
    const marksOf = (id: string): Promise<string[]> =>
      page.getByRole("row").filter({ hasText: id }).locator(".badge").allInnerTexts();
    const agents = page.getByLabel("Agent").locator("option");
    await page.getByText("2 conversations shown").waitFor();
    await agents.nth(1).waitFor({ state: "attached" });
    expect([await marksOf("user-1/stopped"), await marksOf("user-2/answered")]).toEqual([["stopped"], []]);
    expect(await agents.allTextContents()).toEqual(["All agents", "chats"]);
  });

  test("Usage calls them stopped, and misses no name or price", async () => {
    await using tab = await open(`${url}/console/usage`);
    const { page } = tab;
    expect(await page.getByRole("list", { name: "Legend" }).innerText()).toMatch(
      /\(stopped calls\)\s+stopped/,
    );
    expect(await page.getByRole("table", { name: "Models" }).innerText()).toMatch(
      /\(stopped calls\)[\s\d–]+stopped/,
    );
    expect(await page.locator("main").innerText()).not.toMatch(/no name|no price/);
  });
});
