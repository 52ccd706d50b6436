/** The link of a figure opens as many conversations as the figure counts. */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { startServerProcess } from "../support/server-process.ts";
import { testSeed } from "../support/test-seed.ts";
import { expectAccessible, lacksChromium, useChromium } from "./browser.ts";
import { sendGeneratedChats } from "./generated-chats.ts";
import { sendChats } from "./labelled-chats.ts";
import { send, spanIdOf } from "./recorded-traces.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });
const zone = "Asia/Kathmandu";

interface Figure {
  readonly link: string;
  readonly count: number;
}

/** Runs in the page. A link that it cannot assign to a figure has the count NaN. */
const readFigures = String.raw`(async () => {
  const numberIn = (text, pattern = /(\d+)/) => Number(pattern.exec(text.replaceAll(",", ""))?.[1]);
  // One of "$3.00", "3,000" tokens or "no calls".
  const callsIn = (text) => (text.includes("$") ? numberIn(text) : numberIn(text) / 1000) || 0;
  const countOf = async (link) => {
    const [row, label] = [link.closest("tr"), link.ariaLabel ?? ""];
    if (link.closest(".usage-totals")) {
      if (link.search.includes("failed")) return numberIn(link.innerText, /(\d+) of \d+ failed/);
      return numberIn((link.search.includes("cost") ? link : link.closest("ul")).querySelector("strong").innerText);
    }
    if (link.closest(".stacks")) {
      if (label.includes("Failed")) return numberIn(label, /Failed (\d+)/);
      if (!label.includes("Median")) return callsIn(label.split(": ").at(-1));
      link.focus();
      await new Promise((drawn) => setTimeout(drawn));
      return numberIn(document.querySelector(".day-legend").innerText, /(\d+) turn/);
    }
    if (link.closest(".day-legend")) return callsIn(link.nextElementSibling.innerText);
    if (link.closest(".endings") || label.includes("down")) return numberIn(link.innerText);
    if (link.closest(".new-failures")) return numberIn(link.nextElementSibling.innerText.replace("once", "1"));
    if (link.closest(".joined-names")) return numberIn(link.nextElementSibling.innerText);
    if (label.includes("failed")) return numberIn(link.parentElement.title);
    return numberIn(row?.querySelector("td:not(.first-seen)").innerText ?? "");
  };
  const figures = [];
  for (const link of document.querySelectorAll("main a"))
    if (/\/(conversations|person)$/.test(link.pathname)) figures.push({ link: link.href, count: await countOf(link) });
  return figures;
})()`;

/** Opens the link without loading the console again. */
async function listedBehind(page: Page, link: string): Promise<number> {
  return await page.evaluate<number>(`(async () => {
    const show = async (link, selector) => {
      history.pushState(null, "", link);
      dispatchEvent(new PopStateEvent("popstate"));
      while (!document.querySelector(selector)) await new Promise((later) => setTimeout(later, 5));
    };
    await show("nowhere", "main:not(:has(table, .no-rows, .problem))");
    await show(${JSON.stringify(`${link}&shown=500`)}, "[aria-busy=false] :is(table, .no-rows b), .problem, .person-totals");
    return document.querySelectorAll("table[aria-label=Conversations] tbody tr").length;
  })()`);
}

async function expectExact(page: Page, figures: readonly Figure[]): Promise<void> {
  const listed = new Map<string, number>();
  for (const { link } of figures) if (!listed.has(link)) listed.set(link, await listedBehind(page, link));
  const wrong = figures.filter(({ link, count }) => listed.get(link) !== count);
  expect(wrong.map((figure) => ({ ...figure, listed: listed.get(figure.link) }))).toEqual([]);
}

async function figuresOfUsage(page: Page): Promise<Figure[]> {
  await page.getByRole("table", { name: "Models" }).waitFor();
  const folded = page.getByRole("button", { name: /^Show all|more new failure/ });
  while ((await folded.count()) > 0) await folded.first().click();
  const figures: Figure[] = [];
  for (const name of ["Cost", "Tokens", "Failures", "Time"]) {
    const tab = page.getByRole("navigation", { name: "Measure" }).getByRole("link", { name });
    await tab.click();
    await tab.and(page.locator("[aria-current=true]")).waitFor();
    while ((await folded.count()) > 0) await folded.first().click();
    figures.push(...(await page.evaluate<Figure[]>(readFigures)));
  }
  return figures;
}

function callOf(service: string, number: number, attributes: JsonObject): JsonObject {
  const said = JSON.stringify([{ role: "user", parts: [{ type: "text", content: `Question ${number}` }] }]);
  return {
    traceId: spanIdOf(9000 + number).repeat(2),
    spanId: spanIdOf(number + service.length * 1000),
    name: "call",
    startTimeUnixNano: `${Date.parse("2026-03-03T09:00Z") + 60_000 * number}000000`,
    endTimeUnixNano: `${Date.parse("2026-03-03T09:00Z") + 60_000 * number + 100}000000`,
    resource: { attributes: { "service.name": service } },
    attributes: { "gen_ai.operation.name": "chat", "gen_ai.input.messages": said, ...attributes },
  };
}

describe.skipIf(lacksChromium)("the links of figures (needs Chromium)", () => {
  beforeAll(async () => {
    const chats = await sendGeneratedChats(server.url, testSeed(125), 110);
    for (const { service, name } of chats.filter(({ failing }) => failing === "nothing").slice(0, 12))
      await client.addFeedback(`otel/${service}/${name}`, { thumb: "down" });
  });

  test.each([
    "during=2026-03-01T17:20..2026-03-05T09:40",
    "during=2026-03-02T11:00..2026-03-06&agent=shop&label=environment%3Dproduction&compare_by=release",
    "during=2026-03-03T06:30..2026-03-03T20:10&user=C-2&prefix=otel/shop/&compare_by=environment",
    "during=2025-12-10..2026-03-04T12:00&agent=desk",
  ])("every link of usage?%s is exact", async (query) => {
    await using tab = await open(`${server.url}/console/usage?${query}`, zone);
    const figures = await figuresOfUsage(tab.page);
    expect(new Set(figures.map(({ link }) => link)).size).toBeGreaterThan(30);
    await expectExact(tab.page, figures);
  });

  test("further new failures unfold, each with its link", async () => {
    const errors = ["a", "b", "c", "d", "e", "f", "g"];
    await sendChats(server.url, [
      { name: "before", time: "2025-06-01T09:00", release: "1", error: "known" },
      ...[...errors, "known"].map((error) => ({
        name: error,
        time: "2025-06-02T09:00",
        release: "2",
        error,
      })),
    ]);
    await using tab = await open(`${server.url}/console/usage?during=2025-06`);
    await tab.page.getByRole("button", { name: "2 more new failures" }).click();
    await tab.page.reload();
    const links = tab.page.getByRole("list", { name: "New failures" }).getByRole("link");
    await links.first().waitFor();
    expect(await links.allInnerTexts()).toEqual(errors.map((error) => `get_order ${error}`));
    await expectAccessible(tab.page, "new-failures");
  });

  test("a user's row counts the calls without a chat that its list has", async () => {
    await using own = await startServerProcess();
    const used = { "user.id": "C-1", "gen_ai.request.model": "gpt-4o", "gen_ai.usage.input_tokens": 10 };
    const embedding = {
      ...callOf("shop", 2, {}),
      attributes: { ...used, "gen_ai.operation.name": "embeddings" },
    };
    await send(own.url, [callOf("shop", 1, used), embedding]);
    await using tab = await open(`${own.url}/console/usage?during=all`);
    await tab.page.getByRole("table", { name: "Most expensive users" }).waitFor();
    const figures = await tab.page.evaluate<Figure[]>(readFigures);
    const ofUser = figures.filter(({ link }) => link.includes("user="));
    expect(ofUser).toHaveLength(1);
    await expectExact(tab.page, ofUser);
  });

  test("every sender's row is exact", async () => {
    await using own = await startServerProcess();
    const ledger = createLedgerClient({ url: own.url });
    for (const id of ["loose", "help/1", "help/2", "help/trial/1", "help-desk/1"])
      await ledger.append(id, "messages", JSON.stringify({ role: "user", content: `Hello from ${id}` }));
    const inChat = { "gen_ai.conversation.id": "shared" };
    await send(own.url, [
      callOf("shop", 1, {}),
      callOf("shop", 2, { "gen_ai.agent.name": "billing" }),
      callOf("shop", 3, inChat),
    ]);
    await send(own.url, [callOf("billing", 4, {}), callOf("billing", 3, inChat)]);
    await using tab = await open(`${own.url}/console/more`);
    const rows = tab.page.locator(".senders li > .heading");
    await rows.nth(5).waitFor();
    const figures: Figure[] = [];
    for (const row of await rows.all()) {
      const [count] = /\d+(?= conversation)/.exec(await row.innerText()) ?? [];
      figures.push({ link: (await row.getByRole("link").getAttribute("href")) ?? "", count: Number(count) });
    }
    await expectExact(tab.page, figures);
  });

  test("a tab that counts nothing opens nothing, although other times have some", async () => {
    await sendChats(server.url, [{ name: "calm", time: "2025-01-02T09:00" }]);
    await using tab = await open(`${server.url}/console/conversations?during=2025-01`);
    await tab.page.getByRole("link", { name: "Failed 0" }).click();
    await tab.page.getByText("No conversation matches.").waitFor();
  });
});
