import { describe, expect, test } from "bun:test";
import { plainLine } from "../../console/markdown/plain-line.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, useChromium } from "./browser.ts";

const open = useChromium();

test("the preview of an answer loses Markdown's marks, and keeps other stars and underscores", () => {
  const answerLine = (line: string): string => plainLine(line, "assistant");
  expect(answerLine("## Sum **249 EUR** for `A-1`, *see* [this](https://a.example/b)")).toBe(
    "Sum 249 EUR for A-1, see this",
  );
  expect(answerLine("| Item | Days | | --- | ---: | | Fan | 25 |")).toBe("Item · Days · Fan · 25");
  expect(answerLine("It costs **249 E…")).toBe("It costs 249 E…");
  const plain = "ls | wc, 2 ** 8, a*b*c, __init__, *.ts and *.js, order # 7";
  expect(answerLine(plain)).toBe(plain);
});

describe.skipIf(lacksChromium)("the page of contexts (needs Chromium)", () => {
  test("says what is going on, narrows to a folder, and leads to searches, contexts and entries", async () => {
    await using server = await startServerProcess();
    const client = createLedgerClient({ url: server.url });
    await client.append("billing/7", "note", "<img src=x> was \u202epaid");
    await client.append("support/41", "note", "Where is my parcel?");
    await client.append("support/42", "note", "Please refund invoice 4711.");
    await using tab = await open(`${server.url}/console/?span=day`);
    const { page } = tab;
    const newest = page.locator(".recent li:first-child");
    await page.getByText("<img src=x> was \\u202epaid").waitFor();
    await page.getByText("3 entries in the last 24 hours").waitFor();
    await page.getByText("2 contexts · 2 entries").waitFor();
    const sizes = await page.evaluate<number[]>(`performance.getEntries()
      .filter(({ name }) => name.includes("/console/")).map(({ encodedBodySize }) => encodedBodySize)`);
    expect(sizes.filter((bytes) => bytes > 0).length).toBeGreaterThan(2);
    expect(sizes.reduce((sum, bytes) => sum + bytes)).toBeLessThanOrEqual(120_000);
    await expectAccessible(page, "home");

    await client.append("support/41", "note", "My card is **5500**.");
    await newest.getByText("My card is **5500**.").waitFor();
    await client.erase("support/41", 2, { reason: "a card number" });
    await newest.getByText("Where is my parcel?").waitFor();

    await page.getByRole("link", { name: "support/", exact: true }).press("Enter");
    await page.getByText("2 entries in the last 24 hours").waitFor();
    await newest.waitFor();
    expect(await page.locator(".recent a").allTextContents()).toEqual(["support/41", "support/42"]);

    const leadsTo = async (act: () => Promise<void>): Promise<URL> => {
      const before = page.url();
      await act();
      await page.waitForURL((url) => url.href !== before);
      const url = new URL(page.url());
      await page.goBack();
      return url;
    };
    const picked = await leadsTo(() => page.getByRole("toolbar").getByRole("button").last().click());
    const { prefix, since = "", until = "" } = Object.fromEntries(picked.searchParams);
    expect([picked.pathname, prefix, Date.parse(until) - Date.parse(since)]).toEqual([
      "/console/search",
      "support/",
      3_600_000,
    ]);

    const box = page.locator(".search-box input");
    for (const [text, address] of [
      ["invoice 4711", "search?q=invoice+4711&prefix=support%2F"],
      ["billing/7", "c/billing%2F7"],
      ["billing/7@1", "e/1/billing%2F7"],
      ["billing/7@2", "search?q=billing%2F7%402&prefix=support%2F"],
    ] as const) {
      await box.fill(text);
      expect((await leadsTo(() => box.press("Enter"))).href).toBe(`${server.url}/console/${address}`);
    }
    await box.fill("42");
    await page.getByRole("link", { name: "Context support/42" }).waitFor();

    const trace = `otel/traces/${"a".repeat(32)}`;
    await client.append(trace, "span", "{}");
    await client.append("otel/shop", "trace", "{}");
    await page.goto(`${server.url}/console/contexts`);
    await newest.getByRole("link", { name: trace }).waitFor();
    await page.getByRole("link", { name: "otel/", exact: true }).click();
    await newest.getByRole("link", { name: "otel/shop" }).waitFor();
  });
});
