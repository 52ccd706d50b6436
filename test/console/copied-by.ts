import type { Page } from "playwright-core";
import { until } from "./browser.ts";

/** Returns what `copy` puts on the clipboard. The page says so for a moment only, so the page itself looks out for that. */
export async function copiedBy(page: Page, name: string, copy: () => Promise<void>): Promise<string> {
  await page.evaluate(`{
    window.hasCopied = false;
    new MutationObserver((_, observer) => {
      window.hasCopied = document.body.textContent.includes(${JSON.stringify(`Copied the ${name}.`)});
      if (window.hasCopied) observer.disconnect();
    }).observe(document.body, { subtree: true, childList: true, characterData: true });
  }`);
  await copy();
  await until(`the page has copied the ${name}`, () => page.evaluate<boolean>("window.hasCopied"));
  return await page.evaluate<string>("navigator.clipboard.readText()");
}
