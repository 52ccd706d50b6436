/** The panel with the input of an answer, and the way to it from a filtered list. */

import { afterAll, describe, expect, test } from "bun:test";
import type { Locator, Page } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, unfold, until, useChromium } from "./browser.ts";
import { copiedBy } from "./copied-by.ts";
import { Keyboard } from "./hands.ts";
import { sendCalls } from "./model-calls.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const pageOf = (id: string): string => `${server.url}/console/c/${encodeURIComponent(id)}`;
const panelOf = (page: Page): Locator => page.getByRole("dialog", { name: "Input" });
const section = (page: Page, name: string): Locator => panelOf(page).getByRole("region", { name });
const inputButton = (page: Page, hasText: string): Locator =>
  page.locator(".feed .message", { hasText }).getByRole("button", { name: "Input", exact: true });
const isFocused = async (element: Locator): Promise<boolean> =>
  (await element.and(element.page().locator(":focus")).count()) === 1;

const track = {
  name: "track",
  description: "Finds a parcel.",
  parameters: { type: "object", required: ["order"] },
};
const usual = {
  instructions: "You help in a shop.\nAlways ask for the order number.",
  tools: [track, { name: "refund" }],
};
const forgetful = await sendCalls(server.url, "forgetful", [
  { ...usual, question: "My order is 4711.", answer: "Thank you.", parameters: { temperature: 0.2 } },
  { ...usual, question: "Do you ship abroad?", answer: "We do.", parameters: { temperature: 0.2 } },
  {
    question: "Where is my order?",
    answer: "Which order do you mean?",
    instructions: "You help in a shop.\nNever ask for the order number.",
    keptTurns: 1,
    parameters: { temperature: 1.3, max_tokens: 80 },
    tools: [track],
    documents: [{ id: "policy-2019.pdf", score: 0.82, content: "Parcels take a week." }],
  },
]);

describe.skipIf(lacksChromium)("the input of an answer (needs Chromium)", () => {
  test("shows its changes and the unsent messages at once, and the rest on a click", async () => {
    await using tab = await open(pageOf(forgetful));
    const { page } = tab;
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await inputButton(page, "Which order").click();
    const panel = panelOf(page);
    await panel.getByText("gpt-4.1 · temperature 1.3 · at most 80 tokens · ended normally").waitFor();
    expect({
      changes: await panel.locator(".input-changes li").allTextContents(),
      words: (await panel.locator("mark").allTextContents()).map((word) => word.trim()),
      unsent: await panel.locator(".unsent li").allTextContents(),
      inChat: await page.locator(".is-unsent .prose").allTextContents(),
      cost: await section(page, "Cost").textContent(),
    }).toEqual({
      changes: expect.arrayContaining(["temperature 0.2 → 1.3", "tool refund removed"]),
      words: ["Always", "Never"],
      unsent: ["not sent user My order is 4711.", "not sent assistant Thank you."],
      inChat: ["My order is 4711.", "Thank you."],
      cost: "Cost 837 in × $2 + 80 out × $8 a million, standard tier",
    });
    await panel.getByText("3 of 5; the first 2 were not sent").waitFor();
    await expectAccessible(page, "input");

    for (const line of [
      "Sent: 3 messages",
      "policy-2019.pdf 0.82",
      "Parcels take",
      "Tools",
      "Finds a parcel.",
    ])
      await panel.locator("summary", { hasText: line }).last().click();
    await section(page, "Messages").getByText("Do you ship abroad?").waitFor();
    await section(page, "Tools").getByText('"required"').waitFor();
    const copied = await copiedBy(page, "input", () =>
      panel.getByRole("button", { name: "Copy as JSON" }).click(),
    );
    expect(JSON.parse(copied)).toMatchObject({
      messages: [
        { role: "system" },
        { content: "Do you ship abroad?" },
        { content: "We do." },
        { content: "Where is my order?" },
      ],
      tools: [{ function: track }],
      parameters: { temperature: 1.3 },
    });
    await expectAccessible(page, "input-unfolded");
    await panel.getByRole("link", { name: "Trace" }).click();
    await page.getByRole("region", { name: "Output" }).getByText("Which order do you mean?").waitFor();
  });

  test("has an address, and works with the keyboard, also on a phone", async () => {
    await using tab = await open(pageOf(forgetful));
    const { page } = tab;
    const [panel, button] = [panelOf(page), inputButton(page, "Which order")];
    await new Keyboard().press(inputButton(page, "We do."));
    await panel.getByText("temperature 0.2 · ended normally").waitFor();
    expect([await isFocused(panel), await page.locator(".is-unsent").count()]).toEqual([true, 0]);
    await button.click();
    await panel.getByText("were not sent").waitFor();
    await page.reload();
    await panel.getByText("were not sent").waitFor();
    expect([await isFocused(panel), await button.getAttribute("aria-expanded")]).toEqual([true, "true"]);
    await page.keyboard.press("Escape");
    await panel.waitFor({ state: "detached" });
    expect([await isFocused(button), await page.locator(".is-unsent").count(), page.url()]).toEqual([
      true,
      0,
      pageOf(forgetful),
    ]);

    await page.setViewportSize({ width: 375, height: 740 });
    for (const close of [() => page.keyboard.press("Escape"), () => page.goBack()]) {
      await page.keyboard.press("Enter");
      await page.locator("dialog:modal").getByText("were not sent").waitFor();
      await close();
      await panel.waitFor({ state: "detached" });
      expect(await isFocused(button)).toBe(true);
    }
    await page.goto(`${pageOf(forgetful)}?input=nonsense`);
    await panel.getByText("give input as CONTEXT@SEQUENCE").waitFor();
  });

  test("says that a request was never stored, and how to get it", async () => {
    await client.append("stored", "messages", { role: "user", content: "Hello" });
    await client.append("stored", "messages", { role: "assistant", content: "Good day." });
    await using tab = await open(pageOf("stored"));
    const { page } = tab;
    await inputButton(page, "Good day.").click();
    const panel = panelOf(page);
    await panel.getByText("The request cannot be shown").waitFor();
    await panel.getByText("Set up tracing").click();
    await panel.getByText(`OTEL_EXPORTER_OTLP_ENDPOINT=${server.url}`).waitFor();
    expect([await section(page, "Messages").count(), await panel.getByText("Copy as JSON").count()]).toEqual([
      0, 0,
    ]);
    await expectAccessible(page, "input-missing");
  });

  test("is text whatever is stored, and goes with an erasure", async () => {
    const markup = "<img src=/planted onerror=alert(1)><script>alert(1)</script>\u202e";
    const hostile = {
      question: `${markup} Why not?`,
      instructions: `${markup}${"x".repeat(5000)}`,
      parameters: { stop: markup },
      tools: [{ name: markup, description: markup, parameters: { [markup]: markup } }],
      documents: [{ id: markup, score: 1, content: markup }],
      release: "<b>1</b>",
    };
    const id = await sendCalls(server.url, "hostile", [
      { question: `Is this safe? ${markup}`, answer: "First.", instructions: "Be kind.", tools: [track] },
      { ...hostile, answer: "Second.", keptTurns: 0 },
    ]);
    await using tab = await open(pageOf(id));
    const { page } = tab;
    await inputButton(page, "Second.").click();
    const panel = panelOf(page);
    await panel.locator("ins").waitFor();
    const folded = panel.locator("details:not([open]) > summary");
    while ((await folded.count()) > 0) await unfold(folded.first());
    for (const name of ["Instructions", "Messages", "Documents", "Tools", "Parameters"])
      expect(await section(page, name).textContent()).toContain(markup.replace("\u202e", "\\u202e"));
    expect(await page.locator("main :is(img, script)").count()).toBe(0);
    expect(
      await page.evaluate(
        `{ const panel = document.querySelector(".side-panel"); panel.scrollWidth - panel.clientWidth }`,
      ),
    ).toBe(0);
    await expectAccessible(page, "input-hostile");

    const { record } = await client.input(id);
    await client.erase(record?.context ?? "", { from: 1, to: 2 });
    await panel.getByRole("alert").waitFor();
    expect(await panel.textContent()).not.toContain("planted");
  });

  test("is one click from the row of a filtered list, which opens at the bad answer", async () => {
    const good = (release: string) => Array.from({ length: 20 }, () => ({ answer: "Gladly.", release }));
    const id = await sendCalls(server.url, "long", [
      ...good("1.4"),
      { answer: "An old cut", finish: "length", release: "1.4" },
      ...good("1.5"),
      { answer: "A new cut", finish: "length", release: "1.5" },
      { answer: "Disliked.", release: "1.5" },
    ]);
    await client.addFeedback(id, { thumb: "down" });
    await using tab = await open(`${server.url}/console/`);
    const { page } = tab;
    for (const [query, answer] of [
      ["finish=length", "An old cut"],
      ["finish=length&label=release%3D1.5", "A new cut"],
      ["label=release%3D1.5", "A new cut"],
      ["feedback=down", "Disliked."],
    ] as const) {
      await page.goto(`${server.url}/console/conversations?${query}`);
      await page.getByRole("link", { name: "Question 1 of long" }).click();
      await page.locator(".message:focus", { hasText: answer }).waitFor();
      await until("the button is in view", async () => {
        const top = (await inputButton(page, answer).boundingBox())?.y ?? 0;
        return top > 50 && top < 730;
      });
    }
    const topOf = async (): Promise<number> => (await inputButton(page, "Disliked.").boundingBox())?.y ?? NaN;
    const before = await topOf();
    await inputButton(page, "Disliked.").click();
    await panelOf(page).getByText("ended normally").waitFor();
    expect(await topOf()).toBeCloseTo(before, -1);
  });
});
