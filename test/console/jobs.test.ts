/** Eight everyday jobs, each from the first screen and within a number of clicks, on what frameworks have recorded. */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import type { Locator, Page } from "playwright-core";
import { counted } from "../../console/shell/format.ts";
import { entriesWith } from "../conversations/erasing.ts";
import { releaseTest, withRepeats } from "../support/release-tier.ts";
import { lacksChromium, type Tab, until, useChromium } from "./browser.ts";
import { copiedBy } from "./copied-by.ts";
import { type Hands, Keyboard, Mouse } from "./hands.ts";
import { replay } from "./replay.ts";
import { startWithTokens } from "./signed-in.ts";

const open = useChromium();
const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin, signIn } = server;

/** Stores a short chat without a price. Its id, question and failing tool have `word` in them. */
function storeOrder(tenant: string, word: string, user: string, hoursAgo: number): Promise<string> {
  const replaced = { "user-42": user, "order 7?": `my ${word}?`, refund_order: `refund_${word}` };
  const prefix = `${tenant}/${word}/`;
  return replay(admin, { scenario: "orders", name: "pydantic-ai", prefix, hoursAgo, replaced });
}

function storeUntilInterrupt(prefix: string, hoursAgo: number): Promise<string> {
  return replay(admin, { scenario: "approval", name: "one-of-two", prefix, hoursAgo, entries: 14 });
}

const refunds = { scenario: "refunds", name: "pydantic-ai" };
const dearest = await replay(admin, { ...refunds, prefix: "ours/", hoursAgo: 6 });
const kettle = await storeOrder("ours", "kettle", "user-42", 4 * 24);
await storeOrder("ours", "lamp", "user-42", 20 * 24);
const chair = await storeOrder("ours", "chair", "user-43", 3);
const foreign = await storeOrder("theirs", "secret", "user-42", 2);
const waiting = [await storeUntilInterrupt("theirs/", 4), await storeUntilInterrupt("ours/", 5)];

let page: Page;

const link = (name: string | RegExp): Locator => page.getByRole("link", { name, exact: true });
const button = (name: string): Locator => page.getByRole("button", { name, exact: true });
const rowsOf = (name: string): Locator => page.getByRole("table", { name, exact: true }).locator("tbody tr");

async function expectRows(ids: readonly string[]): Promise<void> {
  const shown = (): Promise<string[]> => page.locator(".row-id").allTextContents();
  await until(`the rows are ${ids.join(", ")}`, async () => Bun.deepEquals(await shown(), ids));
}

async function search(hands: Hands, text: string): Promise<void> {
  await hands.enter(page.getByRole("searchbox", { name: "Search" }));
  await page.keyboard.insertText(text);
  await page.keyboard.press("Enter");
}

async function openFirstScreen(...scopes: string[]): Promise<Tab> {
  const tab = await open(url);
  page = tab.page;
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await signIn(page, ...scopes);
  await rowsOf("Conversations").first().waitFor();
  return tab;
}

/** Without a reload, which would take most of the test's time. */
async function returnToFirstScreen(): Promise<void> {
  await page.evaluate(
    `history.pushState(null, "", "/console/?during=7d"); dispatchEvent(new PopStateEvent("popstate"))`,
  );
  await link("Where is my chair?").waitFor();
  await page.getByRole("link").first().focus();
}

const readers = withRepeats(
  [
    { name: "with the keyboard alone", hands: new Keyboard(), seesAll: true },
    { name: "with a token that may only read a part", hands: new Mouse(), seesAll: false },
  ],
  [{ name: "with the mouse", hands: new Mouse(), seesAll: true }],
);

describe.skipIf(lacksChromium).each(readers)("$name", ({ hands, seesAll }) => {
  let tab: Tab;
  beforeAll(async () => {
    tab = await openFirstScreen(...(seesAll ? ["read:*", "erase:*"] : ["read:ours/*"]));
  });
  afterAll(() => tab[Symbol.asyncDispose]());

  const readable = (ids: string[]): string[] => ids.filter((id) => seesAll || id.startsWith("ours/"));

  function job(name: string, clicksMax: number, work: () => Promise<void>): void {
    test(`${name}: within ${counted(clicksMax, "click")}`, async () => {
      await returnToFirstScreen();
      hands.clicks = 0;
      await work();
      expect(hands.clicks).toBeLessThanOrEqual(clicksMax);
      if (!seesAll) expect(await page.locator("body").innerHTML()).not.toMatch(/theirs|secret/);
    });
  }

  job("a customer's last week", 3, async () => {
    await search(hands, "user-42");
    await hands.press(link("Person user-42"));
    await expectRows(readable([foreign, dearest, kettle]));
    expect(await button("Forget this person").count()).toBe(seesAll ? 1 : 0);
  });

  job("what fails since yesterday", 2, async () => {
    await hands.choose(page.getByRole("combobox", { name: "Period" }), "Since yesterday");
    await hands.press(link("Usage"));
    await rowsOf("Failures").first().waitFor();
    const tools = (await rowsOf("Failures").allInnerTexts()).flatMap((row) => /^refund_\w+/.exec(row) ?? []);
    expect(tools.toSorted()).toEqual(["refund_chair", "refund_order", ...(seesAll ? ["refund_secret"] : [])]);
  });

  job("the dearest conversations", 1, async () => {
    await hands.press(link("Cost"));
    await rowsOf("Conversations")
      .first()
      .filter({ hasText: dearest })
      .getByText(/\$0\.0[78]/)
      .waitFor();
  });

  job("the slow tool", 1, async () => {
    await hands.press(link("Usage"));
    expect(await rowsOf("Tools").first().innerText()).toMatch(/^ask_expert\s.*317\sms/s);
  });

  job("what waits", 1, async () => {
    await hands.press(link(`Waiting ${readable(waiting).length}`));
    await expectRows(readable(waiting));
    expect(await page.locator(".row-outcome").first().innerText()).toMatch(/^Waits for .*refund/);
  });

  job("who said a phrase", 2, async () => {
    await search(hands, '"my money back"');
    await expectRows([dearest]);
    expect(await rowsOf("Conversations").innerText()).toContain("user-42");
    await hands.press(page.locator(".row-title a"));
    await page.locator(".message:focus", { hasText: "Can I get my money back?" }).waitFor();
  });

  job("share an open chat", 2, async () => {
    await hands.press(link("Where is my chair?"));
    await page.locator(".message").first().waitFor();
    hands.clicks = 0;
    await hands.press(button("Share"));
    await page.goto(await copiedBy(page, "link", () => hands.press(button("Copy link"))));
    await page.locator(".message", { hasText: "Where is my chair?" }).first().waitFor();
  });

  if (seesAll)
    job("forget a person", 4, async () => {
      const word = `teapot${hands.constructor.name}`;
      const user = `user-${word}`;
      await storeOrder("ours", word, user, 1);
      await page.reload();
      await hands.press(link(user));
      await hands.press(button("Forget this person"));
      await page.getByText("Will be erased: 1 conversation").waitFor();
      await hands.enter(page.getByLabel("Reason"));
      await page.keyboard.insertText("request 4711");
      await page.keyboard.press("Tab");
      await page.keyboard.insertText(user);
      await hands.press(button("Erase for ever"));
      await page.getByRole("status").getByText("Erased: 1 conversation").waitFor();
      expect(await entriesWith(admin, `my ${word}`)).toBe(0);
    });
});

describe.skipIf(lacksChromium)("on recorded data", () => {
  test("a row's id can be copied, and a failure in Usage leads to its conversations", async () => {
    await using _ = await openFirstScreen("read:*");
    expect(await copiedBy(page, "id", () => button(`Copy the id ${chair}`).click())).toBe(chair);

    await link("Usage").click();
    await link(/^refund_kettle \S/).click();
    await expectRows([kettle]);
  });

  releaseTest("Claude Code's edit is a diff, and Codex's command has its output", async () => {
    const ferry = { scenario: "ferry", prefix: "coding/", hoursAgo: 1 };
    const claude = await replay(admin, { ...ferry, name: "claude" });
    const codex = await replay(admin, { ...ferry, name: "codex" });
    await using _ = await openFirstScreen("read:coding/*");
    const unfold = async (id: string, line: string): Promise<Locator> => {
      await page.goto(`${url}/console/c/${id}`);
      const call = page.locator(".tool-line > details", { hasText: line }).first();
      if ((await call.getAttribute("open")) === null) await call.locator("summary").first().click();
      return call;
    };
    const edit = await unfold(claude, "Write(fares.txt)");
    expect(await edit.locator(".diff ins").innerText()).toBe("Free");
    const command = await unfold(codex, "exec_command(cat missing.txt)");
    expect(await command.locator(".tool-output").innerText()).toMatch(/^cat: missing.txt: .*exit code 1$/s);
  });

  test("a coding agent's project stands in place of a user", async () => {
    await replay(admin, { scenario: "ferry", name: "claude", prefix: "mixed/coding/", hoursAgo: 1 });
    await storeOrder("mixed", "vase", "user-44", 2);
    await using _ = await openFirstScreen("read:mixed/*");
    const column = (): Promise<string[]> => page.locator(".row-user").allInnerTexts();
    expect(await column()).toEqual(["User / project", "shop", "user-44"]);
    await page.goto(`${url}/console/conversations?prefix=mixed/coding/`);
    await rowsOf("Conversations").first().waitFor();
    expect(await column()).toEqual(["Project", "shop"]);
  });

  test("markup and control characters stay text on every screen", async () => {
    const marked = (text: string): string => `<img src=x>${text}\u202e`;
    const texts = ["user-42", "orders 7 and 8", "refund_order", "ask_expert", "claude-sonnet-4-6", "Shall I"];
    const replaced = Object.fromEntries(texts.map((text) => [text, marked(text)]));
    await replay(admin, { ...refunds, prefix: "marked/", hoursAgo: 1, replaced });
    await using _ = await openFirstScreen("read:marked/*", "erase:marked/*");
    const expectText = async (place: Locator): Promise<void> => {
      await place.getByText("<img src=x>").first().waitFor();
      expect(await page.locator("img").count()).toBe(0);
      const html = (await page.title()) + (await page.locator("body").innerHTML());
      const shown = html.replaceAll(/<option value="[^"]*"/g, "");
      expect(shown.match(/.{0,80}\u202e/g)).toBeNull();
    };
    await expectText(rowsOf("Conversations"));
    await link("Usage").click();
    await expectText(rowsOf("Models"));
    await rowsOf("Tools").getByRole("link").first().click();
    await expectText(rowsOf("Conversations"));
    await search(new Mouse(), "Shall");
    await expectText(page.locator(".outcome-match"));
    await page.locator(".row-title a").click();
    await expectText(page.locator(".tool-line"));
    await page.locator(".chat-facts a").click();
    await expectText(rowsOf("Conversations"));
    await button("Forget this person").click();
    await expectText(page.locator(".confirmation"));
  });
});
