/** The site as `npm run site` builds it. Only the release tier installs its generators. */

import { afterAll, expect } from "bun:test";
import { existsSync } from "node:fs";
import { buildSite } from "../../scripts/site/build-site.ts";
import { serveSite } from "../../scripts/site/serve-site.ts";
import { documents, linksOf } from "../../scripts/steps/links.ts";
import { lacksChromium, useChromium } from "../console/browser.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { releaseTest } from "../support/release-tier.ts";

const open = useChromium();
const directory = temporaryDirectory();
afterAll(() => directory[Symbol.dispose]());

/** Below the root of its address, as on GitHub Pages. */
const folder = `${directory.path}/project`;
let building: Promise<string[]> | undefined;
const build = (): Promise<string[]> => (building ??= buildSite(folder));

releaseTest("the site has every page, the Markdown that llms.txt links to, and no dead link", async () => {
  expect(await build()).toEqual([]);
  expect([...new Bun.Glob("**/*.html").scanSync({ cwd: folder })]).toHaveLength(documents().length);
  const listed = linksOf(await Bun.file(`${folder}/llms.txt`).text());
  expect(listed.length).toBeGreaterThan(50);
  expect(listed.filter(({ path }) => !existsSync(`${folder}/${path}`))).toEqual([]);
});

releaseTest.skipIf(lacksChromium)(
  "a search leads to a page, and nothing is loaded from elsewhere (needs chromium)",
  async () => {
    await build();
    await using server = serveSite(directory.path);
    await using tab = await open("about:blank");
    const { page } = tab;
    const origins = new Set<string>();
    page.context().on("request", (request) => origins.add(new URL(request.url()).origin));
    await page.goto(`${server.url.origin}/project/docs/guide/start.html`);
    await page.getByRole("button", { name: "Search" }).click();
    await page.locator("pagefind-modal input").fill("request to be forgotten");
    await page.locator("pagefind-modal").getByRole("link", { name: "Erasure", exact: true }).click();
    await page.waitForURL(`${server.url.origin}/project/docs/guide/erasure.html`);
    expect(await page.locator("nav [aria-current]").innerText()).toBe("Erasure");
    expect([...origins]).toEqual([server.url.origin]);
  },
);
