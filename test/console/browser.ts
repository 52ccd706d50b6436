import { afterAll, expect, setDefaultTimeout } from "bun:test";
import { type Browser, type BrowserType, chromium, type Locator, type Page } from "playwright-core";
import { firefoxPeer } from "../../scripts/steps/firefox-peer.ts";
import { isReleaseTier } from "../support/release-tier.ts";
import { patienceMs, until as untilWithin } from "../support/until.ts";
import { chromiumPath } from "../support/chromium.ts";

export const lacksChromium = chromiumPath === undefined;

export const lacksFirefox = firefoxPeer() === undefined;

/** A page with cookies and storage of its own. Disposing of it fails if a script has thrown or the page broke its policy. */
export interface Tab extends AsyncDisposable {
  readonly page: Page;
}

const axeScript = Bun.file(Bun.resolveSync("axe-core/axe.min.js", import.meta.dir));

const desktop = { width: 1200, height: 760 };
const phone = { width: 375, height: 740 };

/** How long one step may take: a browser is the first to suffer on a busy machine. */
const stepMs = 4 * patienceMs;

export const until: typeof untilWithin = (what, ask) => untilWithin(what, ask, stepMs);

type Open = (url: string, timezoneId?: string) => Promise<Tab>;

/** Call once in a test file. Returns how to open an address in the file's Chromium. */
export function useChromium(): Open {
  return useBrowser(() => chromium.launch({ executablePath: chromiumPath ?? "", args: ["--disable-gpu"] }));
}

/** Like `useChromium`. This channel drives an ordinary Firefox, through WebDriver BiDi, which does not report the page's downloads. */
export function useFirefox(downloadsPath: string): Open {
  return useBrowser(async () => {
    const { browser = "", driver = "" } = firefoxPeer() ?? {};
    const { firefox } = (await import(driver)) as { firefox: BrowserType };
    return await firefox.launch({ channel: "moz-firefox", executablePath: browser, downloadsPath });
  });
}

function useBrowser(launch: () => Promise<Browser>): Open {
  let browser: Promise<Browser> | undefined;
  setDefaultTimeout(20 * patienceMs);
  afterAll(async () => await (await browser)?.close(), 2 * patienceMs);
  return async (url, timezoneId = "UTC") => {
    browser ??= launch();
    const context = await (await browser).newContext({ viewport: desktop, timezoneId });
    context.setDefaultTimeout(stepMs);
    const page = await context.newPage();
    const faults: string[] = [];
    page.on("pageerror", ({ message }) => faults.push(message));
    page.on(
      "console",
      (line) => /Content.Security.Policy|Trusted/.test(line.text()) && faults.push(line.text()),
    );
    await page.goto(url);
    return {
      page,
      async [Symbol.asyncDispose]() {
        await context.close();
        expect(faults).toEqual([]);
      },
    };
  };
}

/** Clicks the summary of a fold, and waits for its contents: they are drawn only after the browser's `toggle` event. */
export async function unfold(summary: Locator): Promise<void> {
  const fold = await summary.locator("..").elementHandle();
  await summary.click();
  await fold?.waitForSelector(":scope > .inside", { state: "attached" });
}

/**
 * Checks that a page fits a phone and a desktop, and passes axe. The release tier repeats axe on the phone and in the dark colour
 * scheme. CONVERGE_LEDGER_TEST_SCREENSHOTS names a folder for pictures.
 */
export async function expectAccessible(page: Page, name: string): Promise<void> {
  const folder = process.env["CONVERGE_LEDGER_TEST_SCREENSHOTS"];
  if (await page.evaluate<boolean>(`typeof axe === "undefined"`)) await page.evaluate(await axeScript.text());
  const hasDark = isReleaseTier || folder !== undefined;
  for (const look of hasDark ? ["phone", "dark", "light"] : ["phone", "light"]) {
    await page.emulateMedia({ colorScheme: look === "dark" ? "dark" : "light" });
    await page.setViewportSize(look === "phone" ? phone : desktop);
    if (folder !== undefined)
      await page.screenshot({ path: `${folder}/${name}-${look}.png`, caret: "initial" });
    const violations = look === "light" || isReleaseTier ? await violationsOf(page, look === "dark") : [];
    const tooWide = await page.evaluate(`[document.documentElement, ...document.querySelectorAll(".flush")]
      .filter((box) => box.scrollWidth > box.clientWidth).length`);
    expect({ look, violations, tooWide }).toEqual({ look, violations: [], tooWide: 0 });
  }
}

async function violationsOf(page: Page, isContrastOnly: boolean): Promise<string[]> {
  const only = isContrastOnly ? `runOnly: ["color-contrast"]` : "";
  return await page.evaluate(`axe.run({ resultTypes: ["violations"], ${only} })
    .then(({ violations }) => violations.map(({ id, nodes }) => id + ": " + nodes[0].html))`);
}
