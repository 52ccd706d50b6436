import { afterAll, describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { LedgerSaver } from "../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { countingGraph, onThread } from "../adapters/langgraph/graphs.ts";
import { supportGraph } from "../adapters/langgraph/support-graph.ts";
import { sampleOf, storeSample } from "../recordings/samples.ts";
import { isReleaseTier, releaseTest } from "../support/release-tier.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";
import { choose, openFinder, trustOfferedKey } from "./chat-menus.ts";
import { recordings, send } from "./recorded-traces.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });
const saver = new LedgerSaver({ client });

const contextPage = (id: string): string => `${server.url}/console/c/${encodeURIComponent(id)}`;
const shows = (page: Page, text: string): Promise<void> => page.getByText(text).first().waitFor();
const press = (page: Page, name: string): Promise<void> =>
  page.getByText(name, { exact: true }).press("Enter");
const speakers = async (page: Page): Promise<string> =>
  (await page.locator(".message > .message-head > b").allTextContents()).join(" ");
const said = (content: string) => ({ key: "messages", payload: { role: "user", content } });

async function enter(page: Page, label: string, text: string): Promise<void> {
  await page.getByLabel(label, { exact: true }).fill(text);
  await page.keyboard.press("Enter");
}

describe.skipIf(lacksChromium)("conversations in the console (needs Chromium)", () => {
  test("a chat whose only value is split is shown as one", async () => {
    const messages = [{ role: "user", content: "What is this rash?" }];
    await client.put("chats/photo", "messages", { messages, photo: "A".repeat(4_300_000) });
    await using tab = await open(contextPage("chats/photo"));
    await tab.page.locator(".message", { hasText: "What is this rash?" }).waitFor();
  });

  test("a chat that is stored and traced has one page by either id", async () => {
    const [id, sample] = sampleOf({ scenario: "twins", name: "openai-agents" });
    await storeSample(server.url, sample);
    const { messages, twins, inputTokens, outputTokens } = await client.conversation(id);
    const totals = (inputTokens + outputTokens).toLocaleString("en");
    const answer = messages.find(({ parts }) => parts[0]?.text.startsWith("Order 7 was lost"));
    await using tab = await open(`${contextPage(id)}#${answer?.sequence}`);
    const { page } = tab;
    await shows(page, totals);
    await page.locator(".message:focus", { hasText: "Order 7 was lost" }).waitFor();
    await page.goto(contextPage(twins[0] ?? ""));
    await shows(page, totals);
    await page.getByRole("link", { name: "user-42" }).waitFor();
    await choose(page, "Show entry numbers");
    const last = page.locator(".message", { hasText: "Support knows." });
    expect(await last.locator(".sequence").getAttribute("href")).toContain(encodeURIComponent(id));
  });

  test("a thread of LangGraph shows each message once, live, with tools, tokens and its subgraph", async () => {
    const [id, graph] = ["langgraph/t%2F1", supportGraph(saver)];
    const say = (content: string) => graph.invoke({ messages: [{ role: "user", content }] }, onThread("t/1"));
    await say("Where is order 7731?");
    await client.append("otel/shop/t%2F1", "trace", { traceId: "ab", context: "otel/traces/ab" });
    await using tab = await open(contextPage(id));
    const { page } = tab;
    await shows(page, "1,275");
    await page.locator(".tool-line summary").first().press("Enter");
    await shows(page, "state:");
    expect(await speakers(page)).toBe("user assistant assistant assistant");
    expect(await page.locator(".tool-line .tool-sides").allTextContents()).toEqual([
      expect.stringMatching(/order: 7731.*Result.*state: "damaged"/),
      expect.stringMatching(/depot: "Hamburg".*The carrier is unavailable/),
    ]);
    expect(await page.locator(".has-failed b").allTextContents()).toEqual(["call_carrier"]);
    expect(await page.locator(".of-agent").textContent()).toMatch(
      /^Within billing.*small-1.*invoice is paid/,
    );
    expect(await page.locator(".markdown :is(strong, td)").allTextContents()).toEqual([
      "damaged",
      "lamp",
      "49.00",
    ]);
    expect(await page.getByText("Show traces").getAttribute("href")).toBe(
      "/console/traces?service=shop&conversation=t%2F1",
    );
    await press(page, "Source");
    await shows(page, "was **damaged** in");
    await press(page, "Source");
    await page.locator(":focus").blur();

    await say("A replacement, please.");
    await shows(page, "It is on its way.");
    await trustOfferedKey(page);
    await until("all are signed", async () => (await page.locator(".proof.good").count()) === 8);
    await page.locator(":focus").blur();
    await expectAccessible(page, "thread");

    await openFinder(page);
    await enter(page, "Find", "INVOICE");
    await until("one message is left", async () => (await speakers(page)) === "assistant");
    await page.reload();
    await shows(page, "The invoice is paid.");
    await choose(page, "Show entry numbers");
    const entry = await page.locator(".sequence").textContent();
    await page.goto(`${contextPage(id)}#${entry}`);
    await page.locator(".message:focus", { hasText: "The invoice is paid." }).waitFor();
    await page.getByRole("link", { name: "1 failed" }).press("Enter");
    await page.locator(".message:focus .has-failed").waitFor();
    const entries = await Array.fromAsync(client.get(id));
    const copy = entries.findLast(({ payload }) =>
      /invoice is paid.*damaged/.test(new TextDecoder().decode(payload)),
    );
    await page.goto(`${contextPage(id)}?words=invoice#${copy?.sequence}`);
    await page.locator(".message:focus", { hasText: "The invoice is paid." }).waitFor();
    await until("the word is painted", () =>
      page.evaluate<boolean>(`CSS.highlights.get("found")?.size === 1`),
    );
    await openFinder(page);
    await enter(page, "Jump to (UTC)", `${entries.findLast(({ key }) => key.startsWith("id:"))?.sequence}`);
    await shows(page, "holds no message");
    await press(page, "Show the entry in the table");
    await page.locator("tr[aria-current=true]").waitFor();

    await countingGraph(saver).invoke({ said: 1 }, onThread("silent"));
    await page.goto(contextPage("langgraph/silent"));
    await page.getByRole("table", { name: "Entries" }).waitFor();
  });

  test("a traced conversation is live, leads to its spans and back, and loses an erased trace", async () => {
    const spans = recordings["ai 7.1.5, OpenTelemetry"] ?? [];
    const secondTrace = `otel/traces/${spans.at(-1)?.["traceId"] as string}`;
    await send(server.url, spans.slice(0, 6));
    await using tab = await open(contextPage("otel/ai7/chat-7"));
    const { page } = tab;
    await page.locator(".tool-line").waitFor();
    await send(server.url, spans.slice(6, 9));
    await shows(page, "Then send a reminder to Zoë");
    // These spans add no pointer to the conversation's context.
    await send(server.url, spans.slice(9));
    await shows(page, "The mailbox refused the reminder.");
    expect(await page.locator(".asks").count()).toBe(2);
    if (isReleaseTier) await expectAccessible(page, "traced");

    await page.getByRole("link", { name: "1 failed" }).press("Enter");
    await page.locator(".message:focus .has-failed").getByRole("link", { name: "Trace" }).press("Enter");
    await page.locator(".span-failure", { hasText: "mailbox full" }).waitFor();
    await press(page, "In the conversation");
    await page.locator(".message:focus .has-failed").waitFor();
    await page.goBack();
    await press(page, "Read the conversation");
    await page.locator(".message:focus", { hasText: "Then send a reminder" }).waitFor();

    await client.erase(secondTrace, { from: 1, to: 6 }, { reason: "on request" });
    await shows(page, "Erased, with the messages in them: 6 entries.");
    expect(await page.locator("main").textContent()).not.toContain("reminder");
    await page.goto(`${contextPage("otel/ai7/chat-7")}#1`);
    await page.locator("tr[aria-current=true]").waitFor();
  });

  releaseTest("2,000 messages are shown in a window, and an erasure reaches it", async () => {
    for (const first of [1, 1001])
      await client.appendBatch(
        "long",
        Array.from({ length: 1000 }, (_, index) => said(`line ${first + index}.`)),
      );
    await using tab = await open(`${contextPage("long")}#700`);
    const { page } = tab;
    await page.locator(".message:focus", { hasText: "line 700." }).waitFor();
    await choose(page, "Show entry numbers");
    for (const [down, wanted] of [
      [4000, 860],
      [-4000, 700],
    ] as const)
      await until(`${wanted} is reached`, async () => {
        await page.mouse.wheel(0, down);
        const shown = (await page.locator(".sequence").allTextContents()).map(Number);
        if (shown.length > 120 || shown.some((sequence, at) => sequence !== (shown[0] ?? 0) + at))
          throw new Error(`The window is ${shown.join()}`);
        return shown.includes(wanted);
      });
    await openFinder(page);
    await enter(page, "Jump to (UTC)", "700");
    await page.locator(".message:focus", { hasText: "line 700." }).waitFor();
    await client.erase("long", 701, { reason: "on request" });
    await page.locator(".no-message", { hasText: /Entry 701 was erased.*on request/ }).waitFor();
    expect(await page.getByText("line 701.").count()).toBe(0);
    await page.getByRole("button", { name: "the end" }).press("Enter");
    await client.append("long", said("the last word"));
    await until(
      "the newest is on the screen",
      async () => ((await page.getByText("the last word").boundingBox())?.y ?? 760) < 760,
    );
  });

  test("Markdown makes no HTML and no request, and a link shows its target", async () => {
    const png =
      "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";
    const planted = `${server.url}/planted`;
    await client.append("marked", "messages", {
      role: "assistant",
      content: [
        { type: "thinking", thinking: "first *think*" },
        {
          type: "text",
          text: `<img src=${planted}> &#x202e; ![logo](${planted}) [bank](https://other.example)`,
        },
        { type: "image_url", image_url: { url: planted } },
        { type: "image_url", image_url: { url: `data:image/png;base64,${png}` } },
        { type: "text", text: `${">".repeat(500)} deep` },
        { type: "text", text: "*a* ".repeat(100_000) },
      ],
    });
    await using tab = await open(server.url);
    const { page } = tab;
    const requests: string[] = [];
    page.on("request", (request) => requests.push(request.url()));
    await page.goto(contextPage("marked"));
    await shows(page, "1 × 1 pixels");
    expect(await page.locator(".markdown").textContent()).toBe(
      `<img src=${planted}> \\u202e Image, not loaded: logo (${planted}) bank (https://other.example/)`,
    );
    expect(await page.locator(".markdown a").last().getAttribute("rel")).toContain("noreferrer");
    expect(await page.locator("main img").count()).toBe(1);
    expect(await page.getByText("Shown as it is written").count()).toBe(2);
    expect(requests).not.toContain(planted);
  });
});
