import type { Page } from "playwright-core";

/** Chooses an item of a conversation's menu, by keyboard. */
export async function choose(page: Page, item: string, menu = "More actions"): Promise<void> {
  await page.getByRole("button", { name: menu, exact: true }).press("Enter");
  await page.locator(".menu-items").getByText(item, { exact: true }).press("Enter");
}

/** The bar takes the focus a frame after it appears, also from a field that is being filled in. */
export async function openFinder(page: Page): Promise<void> {
  await choose(page, "Find or jump");
  await page.locator(".chat-bar [name=search]:focus").waitFor();
}

export async function trustOfferedKey(page: Page): Promise<void> {
  await choose(page, "Check signatures");
  await page.getByRole("button", { name: "Accept this key" }).press("Enter");
  await page.locator(".trust summary:focus").press("Escape");
}
