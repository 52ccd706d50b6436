// What a user does and sees in the example's page.
import { expect } from "bun:test";
import type { Page } from "playwright-core";
import { until } from "../../console/browser.ts";

/** Opens the same chat in another tab of the same browser, perhaps at another server. */
export async function secondTab(first: Page, origin = new URL(first.url()).origin): Promise<Page> {
  const page = await first.context().newPage();
  await page.goto(`${origin}/${new URL(first.url()).hash}`);
  return page;
}

export async function ask(page: Page, text: string): Promise<void> {
  await page.getByLabel("Message", { exact: true }).fill(text);
  await press(page, "Send");
}

export async function press(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name, exact: true }).last().click();
}

/** Waits until each page has this status and these messages. A message is its texts, tool results and images, joined by "|". */
export async function shows(
  pages: Page | Page[],
  status: string,
  ...messages: (string | RegExp)[]
): Promise<void> {
  const wanted = messages.map((text): unknown =>
    text instanceof RegExp ? expect.stringMatching(text) : text,
  );
  for (const page of [pages].flat())
    await until(`${status}: ${messages.join(", ")}`, async () => {
      expect(await page.evaluate<unknown>(shown)).toEqual([status, ...wanted]);
      return true;
    });
}

const shown = `[
  document.querySelector("main").dataset.status,
  ...[...document.querySelectorAll("article")].map((message) =>
    [...message.querySelectorAll("p, samp, img, .tool .primary")].map((part) => part.alt ?? part.textContent).join("|")),
]`;

export async function setHidden(page: Page, isHidden: boolean): Promise<void> {
  await page.evaluate(`
    Object.defineProperty(document, "visibilityState", { value: "${isHidden ? "hidden" : "visible"}", configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));`);
}

/** Returns the bodies of the page's requests for an answer, as they are made. */
export function requestsOf(page: Page): unknown[] {
  const bodies: unknown[] = [];
  page.on("request", (request) => {
    if (request.method() === "POST" && request.url().endsWith("/api/chat"))
      bodies.push(request.postDataJSON());
  });
  return bodies;
}
