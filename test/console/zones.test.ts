/** Times are typed, shown and charted in the reader's zone. */

import { afterAll, describe, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { startServerProcess } from "../support/server-process.ts";
import { lacksChromium, until, useChromium } from "./browser.ts";
import { longRun, send } from "./recorded-traces.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const pageOf = (rest: string): string => `${server.url}/console/${rest}`;
const zone = "Australia/Adelaide";

describe.skipIf(lacksChromium)("the reader's zone (needs Chromium)", () => {
  test("a search reads typed times in it, and counts its days, also one of 25 hours", async () => {
    // The clocks went from +10:30 to +09:30 on 5 April, at 03:00.
    for (const time of ["2026-04-04T13:29Z", "2026-04-04T13:30Z", "2026-04-05T14:29Z", "2026-04-05T14:30Z"])
      await client.append("orders", "order", "{}", { metadata: { time } });
    await using tab = await open(pageOf("search?context=orders&time=meta.time"), zone);
    const { page } = tab;
    const [from, to] = [page.getByLabel(`From (${zone})`), page.getByLabel(`Until (${zone})`)];
    for (const name of ["2026-04-04: 1", "2026-04-06: 1"]) await page.getByRole("button", { name }).waitFor();
    await page.getByRole("button", { name: "2026-04-05: 2" }).click();
    await page.getByText("2 in total").waitFor();
    await page.getByRole("button", { name: "2026-04-05 23:00: 1" }).waitFor();
    expect([await from.inputValue(), await to.inputValue()]).toEqual(["2026-04-05", "2026-04-06"]);

    await from.fill("2026-04-04 23:59");
    await from.press("Enter");
    await page.getByText("3 in total").waitFor();
    await using elsewhere = await open(page.url(), "America/New_York");
    await elsewhere.page.getByText("3 in total").waitFor();
    expect(await elsewhere.page.getByLabel("From (America/New_York)").inputValue()).toBe("2026-04-04 09:29");
  });

  test("the time that a page shows for an entry or a trace finds it", async () => {
    await client.append("steps", "step", "First");
    await Bun.sleep(1100);
    for (const text of ["Second", "Third"]) await client.append("steps", "step", text);
    const now = `${Date.now()}000000`;
    const [root] = longRun("ab".repeat(16), 1);
    await send(server.url, [{ ...root, startTimeUnixNano: now, endTimeUnixNano: now }]);
    await using tab = await open(pageOf("c/steps#2"), zone);
    const { page } = tab;
    const shown = await page.locator(".unfolded time").innerText();
    await page.goto(pageOf("c/steps"));
    await page.getByLabel(`Jump to (${zone})`).fill(shown);
    await page.keyboard.press("Enter");
    await page.waitForURL(/#2$/);

    await page.goto(pageOf("traces"));
    await page.getByLabel(`Since (${zone})`).fill(shown);
    await page.keyboard.press("Enter");
    await page.getByText("1 trace of this filter").waitFor();
    await page.getByLabel(`Since (${zone})`).fill("");
    await page.getByLabel(`Until (${zone})`).fill(shown);
    await page.keyboard.press("Enter");
    await page.getByText("No trace matches").waitFor();

    await page.goto(pageOf(""));
    await page.getByLabel("Period").selectOption("other days");
    await page.getByLabel(`First day (${zone})`).waitFor();
  });

  test("the chart of contexts has its weeks, through both changes of the clocks", async () => {
    await client.append("weeks/1", "note", "Hello");
    await using tab = await open(pageOf("contexts?prefix=weeks/&span=year"), zone);
    const { page } = tab;
    const bars = page.getByRole("toolbar").getByRole("button");
    await page.getByText("1 entry in the last 52 weeks").waitFor();
    await page.locator(".chart-caption").getByText(zone).waitFor();
    const names = await page.evaluate<string[]>(
      `[...document.querySelectorAll(".chart-bars button")].map((bar) => bar.ariaLabel)`,
    );
    const weekdays = names.map((name) =>
      name.match(/\d{4}-\d\d-\d\d/g)?.map((day) => new Date(day).getUTCDay()),
    );
    expect(weekdays).toEqual(Array.from({ length: 52 }, () => [1, 0]));
    await bars.first().click();
    await until(
      "it begins at midnight",
      async () => (await page.getByLabel(`From (${zone})`).inputValue()) === names[0]?.slice(0, 10),
    );
  });
});
