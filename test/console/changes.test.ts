import { afterAll, describe, expect, test } from "bun:test";
import type { Page, Route } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { firstToken } from "../access/guarded-server.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { golden } from "../support/golden-evidence.ts";
import { startServerProcess } from "../support/server-process.ts";
import { lacksChromium, useChromium } from "./browser.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const says = (page: Page, hasText: RegExp): Promise<void> =>
  page.getByRole("status").filter({ hasText }).waitFor();

async function acceptKey(page: Page): Promise<void> {
  await page.locator(".trust summary").press("Enter");
  await page.getByRole("button", { name: "Accept this key" }).press("Enter");
}

describe.skipIf(lacksChromium)("a page of the console that stays open (needs Chromium)", () => {
  test("has an entry with odd names as signed until it is erased", async () => {
    const id = "\ufeff../a//%2e?#+@2 \\(é)\u{10ffff}/console/";
    const names = ["__proto__", "10", "9", "\ufeff", "\u{1f511}", "\uffff"];
    const metadata = Object.fromEntries(names.map((name) => [name, name]));
    await client.append(id, "\ufeffkey", "a secret", { metadata });
    await using tab = await open(`${server.url}/console/e/1/${encodeURIComponent(id)}`);
    const { page } = tab;
    await acceptKey(page);
    await says(page, /^signed /);
    await page.getByText("__proto__: __proto__").waitFor();
    await client.erase(id, 1);
    await says(page, /^erased The contents are gone/);
    expect(await page.getByText("a secret").count()).toBe(0);
  });

  test("verifies a file again that was changed and chosen again", async () => {
    using folder = temporaryDirectory();
    const file = `${folder.path}/entry.tlog-proof`;
    await using tab = await open(`${server.url}/console/verify`);
    const { page } = tab;
    const choose = async (text: string): Promise<void> => {
      await Bun.write(file, text);
      await page.getByLabel("File of the evidence").setInputFiles(file);
    };
    await page.getByLabel("Verifier key").fill(golden.key);
    await choose(golden.evidence);
    await says(page, /^signed /);
    await choose(golden.evidence.replace("\nindex ", "\nindex 1"));
    await says(page, /^does not match /);
  });

  test("ends the call for evidence when the entry is left", async () => {
    await client.append("left", "facts", "hello");
    await using tab = await open(`${server.url}/console/e/1/left`);
    const { page } = tab;
    const held = Promise.withResolvers<Route>();
    await page.route("**/ProveInclusion", held.resolve);
    await page.getByRole("button", { name: "Evidence", exact: true }).press("Enter");
    const request = (await held.promise).request();
    await Promise.all([
      page.waitForEvent("requestfailed", (failed) => failed === request),
      page.getByRole("link", { name: "More" }).press("Enter"),
    ]);
  });

  test("stays signed in if a call from before the sign-in is refused late", async () => {
    await using guarded = await startServerProcess({ flags: ["--auth", "always"] });
    await using tab = await open(guarded.url);
    const { page } = tab;
    // Chromium lets held requests continue when the last route is gone.
    await page.route("**/WhoAmI", (route) => route.continue());
    const holdPoll = async (): Promise<Route> => {
      const held = Promise.withResolvers<Route>();
      await page.route("**/WhoAmI", held.resolve, { times: 1 });
      return await held.promise;
    };
    await page.getByLabel("Token").fill(await firstToken(guarded));
    const early = await holdPoll();
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Sign out" }).waitFor();
    await Promise.all([holdPoll(), early.fulfill({ status: 401, json: { code: "unauthenticated" } })]);
    expect(await page.getByRole("button", { name: "Sign out" }).count()).toBe(1);
  });

  test("works below any path, and names a proxy that decodes paths", async () => {
    const base = "/console/ledger";
    let decodes = true;
    using proxy = Bun.serve({
      ...{ hostname: "127.0.0.1", port: 0, idleTimeout: 0 },
      async fetch(request) {
        const { pathname } = new URL(request.url);
        if (!pathname.startsWith(`${base}/`)) return new Response(null, { status: 404 });
        const path = (decodes ? decodeURIComponent(pathname) : pathname).slice(base.length);
        const { method, headers } = request;
        const body = method === "GET" ? null : await request.bytes();
        return await fetch(server.url + path, {
          method,
          headers,
          body,
          redirect: "manual",
          decompress: false,
        });
      },
    });
    await client.append("below/path", "facts", "hello");
    await using tab = await open(`${proxy.url.origin}${base}/`);
    const { page } = tab;
    for (const name of ["More", "Contexts"])
      await page.getByRole("link", { name, exact: true }).press("Enter");
    await page.getByRole("link", { name: "below/path" }).waitFor();
    await page.goto(`${proxy.url.origin}${base}/console/e/1/below/path`);
    await acceptKey(page);
    await says(page, /^signature not checked .*proxy must pass/);
    decodes = false;
    await says(page, /^signed /);
  });
});
