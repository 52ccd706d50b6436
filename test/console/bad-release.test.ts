/** The way from Usage to the cause of the demo's bad release, by what a new user sees. */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { type DemoProcess, startDemoProcess } from "../support/demo-process.ts";
import { until } from "../support/until.ts";
import { expectAccessible, lacksChromium, useChromium } from "./browser.ts";
import { Keyboard, Mouse } from "./hands.ts";

const open = useChromium();

describe.skipIf(lacksChromium)("the demo's bad release (needs Chromium)", () => {
  let demo: DemoProcess;
  beforeAll(async () => {
    demo = await startDemoProcess();
  });
  afterAll(() => demo[Symbol.asyncDispose]());

  test.each([
    ["the mouse", new Mouse()],
    ["the keyboard alone", new Keyboard()],
  ])("leads to the cause in an input within five clicks, with %s", async (_, hands) => {
    await using tab = await open(`${demo.url}/console/`);
    const { page } = tab;
    await hands.press(page.getByRole("link", { name: "Usage", exact: true }));

    const releases = page.getByRole("table", { name: "Compare by" });
    const failed = releases.getByRole("link", { name: /% failed, release: \d/ });
    await failed.first().waitFor();
    const [newest = 0, before = 0] = (await failed.allInnerTexts()).map(Number.parseFloat);
    expect(newest).toBeGreaterThan(2 * before);
    await expectAccessible(page, "bad-release");
    await hands.press(releases.getByRole("list", { name: "New failures" }).getByRole("link").first());

    await page.getByRole("link", { name: "Remove release: 1.5" }).waitFor();
    await hands.press(page.locator(".row-title a").first());

    // The page moves to the bad answer by itself, so its button needs no scrolling.
    const input = page
      .locator(".message", { hasText: "order 12345" })
      .getByRole("button", { name: /^Input/ });
    await until("the button is on the screen", async () => {
      const top = (await input.first().boundingBox())?.y ?? -1;
      return top >= 0 && top < (page.viewportSize()?.height ?? 0);
    });
    await hands.press(input.first());

    const instructions = page.getByRole("region", { name: "Instructions" });
    expect(await instructions.locator("ins").innerText()).toContain("Never ask the customer a question.");
    expect(await instructions.locator("del").innerText()).toContain("ask for it");
    expect(await page.getByRole("region", { name: "Messages", exact: true }).last().innerText()).toMatch(
      /not sent.*\b78\d{3}\b/s,
    );
    expect(hands.clicks).toBeLessThanOrEqual(5);
  });
});
