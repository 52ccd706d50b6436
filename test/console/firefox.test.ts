/** The main path through each screen, in Firefox. */

import { afterAll, describe, test } from "bun:test";
import type { Page } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { lacksFirefox, until, useFirefox } from "./browser.ts";
import { choose, trustOfferedKey } from "./chat-menus.ts";
import { turnSpan } from "./long-chat.ts";
import { send } from "./recorded-traces.ts";

const downloads = temporaryDirectory();
afterAll(() => downloads[Symbol.dispose]());
const open = useFirefox(downloads.path);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const pageOf = (rest: string): string => `${server.url}/console/${rest}`;
const click = (page: Page, name: string): Promise<void> => page.getByRole("button", { name }).first().click();
const follow = (page: Page, name: string): Promise<void> => page.getByRole("link", { name }).first().click();
const shows = (page: Page, place: string, hasText: string | RegExp): Promise<void> =>
  page.locator(place, { hasText }).first().waitFor();

async function traceChat(id: string, turn: number, user: string): Promise<void> {
  const span = turnSpan(id, turn);
  const said = (role: string, content: string): string =>
    JSON.stringify([{ role, parts: [{ type: "text", content }] }]);
  const attributes = {
    ...(span["attributes"] as object),
    "user.id": user,
    "gen_ai.input.messages": said("user", `48213. The ${id} arrived broken`),
    "gen_ai.output.messages": said("assistant", "We are **sorry**."),
  };
  await send(server.url, [{ ...span, attributes }]);
}

describe.skipIf(lacksFirefox)("the console in Firefox (needs Firefox)", () => {
  test("leads from usage through the list and a search to a chat, its input, its note and its trace", async () => {
    await traceChat("lamp", 1, "C-1");
    await using tab = await open(pageOf("usage?during=all"));
    const { page } = tab;
    await shows(page, ".usage-totals", "100 tokens in, 50 out");
    await click(page, "Exact numbers");
    await shows(page, ".usage-totals", "$0.00075");
    await page.locator(".usage-totals a").first().click();
    await page.getByRole("searchbox", { name: "Search" }).fill("broken");
    await page.keyboard.press("Enter");
    await shows(page, ".outcome-match mark", "broken");
    await follow(page, "48213. The lamp");
    await shows(page, ".asks", "48213. The lamp arrived broken");
    await shows(page, ".answers strong", "sorry");

    await page.locator(".answers").getByRole("button", { name: "Note" }).click();
    await page.keyboard.type("Send another");
    await click(page, "Add the note");
    await shows(page, ".feedback", "Send another");
    await click(page, "Input");
    await shows(page, "dialog", "gpt-4o");
    await page.keyboard.press("Escape");
    await page.locator(".answers").getByRole("link", { name: "Trace" }).click();
    await shows(page, "[aria-label=Output]", "sorry");
    await page.evaluate("history.back()");
    await shows(page, ".feedback", "Send another");
  });

  test("lists traces, and erases a person", async () => {
    await traceChat("vase", 2, "C-2");
    await using tab = await open(pageOf("more"));
    const { page } = tab;
    await shows(page, "section", "shop");
    await follow(page, "Traces");
    await shows(page, ".trace-table", "The vase arrived broken");

    await page.goto(pageOf("person?user=C-2&during=all"));
    await shows(page, ".row-title", "The vase");
    await click(page, "Forget this person");
    await page.getByText("Will be erased: 1 conversation").waitFor();
    await page.getByLabel("Reason (required)").fill("request 4711");
    await page.getByLabel("to confirm").fill("C-2");
    await click(page, "Erase for ever");
    await until(
      "it is erased",
      async () => (await client.conversations({ user: "C-2" })).conversations.length === 0,
    );
  });

  test("finds entries, follows a table, shows causes, and sums a field in the reader's zone", async () => {
    const first = await client.append("orders/7", "order", { price: 0.0001 });
    await using tab = await open(pageOf("contexts"), "Asia/Kolkata");
    const { page } = tab;
    await follow(page, "orders/7");
    await shows(page, ".feed", "0.0001");
    await client.append(
      "orders/7",
      "order",
      { price: 0.00024 },
      { causes: [`orders/7@${first.entry.sequence}`] },
    );
    await shows(page, ".feed", "0.00024");
    await page.goto(pageOf("e/2/orders%2F7"));
    await follow(page, "Why");
    await shows(page, ".why-card", "0.0001");

    await page.goto(pageOf("search?context=orders/7&since=1h"));
    await page.getByLabel("Add up").selectOption("json.price");
    await page.getByText("0.00034 in total").waitFor();
    await shows(page, ".chart-caption", /Asia\/(?:Kolkata|Calcutta)/);
  });

  test("checks signatures, and verifies the evidence that it has saved", async () => {
    await client.append("signed/1", "message", { role: "user", content: "Keep this" });
    await using tab = await open(pageOf("c/signed%2F1"));
    const { page } = tab;
    await shows(page, ".asks", "Keep this");
    await trustOfferedKey(page);
    await shows(page, ".badge.proof", /^signed/);
    await choose(page, "Save as evidence", "Share");
    await page.getByText("Beyond its page").waitFor();
    await click(page, "Save the file");
    const file = `${downloads.path}/signed-1.html`;
    await until("the file is saved", () => Bun.file(file).size > 0);

    await page.goto(pageOf("verify"));
    await page.getByLabel("File of the evidence").setInputFiles(file);
    await page
      .getByLabel("Verifier key")
      .fill((await runExecutable(["key", "--url", server.url])).stdout.trim());
    await shows(page, ".record .said", "Keep this");
  });

  test("shows health, and that the server is no node of a cluster", async () => {
    await using tab = await open(pageOf("health"));
    const { page } = tab;
    await shows(page, ".figures", "Entries");
    await page.getByRole("table", { name: "Checks" }).waitFor();
    await page.goto(pageOf("cluster"));
    await page.getByText("not a node of a cluster").waitFor();
  });
});
