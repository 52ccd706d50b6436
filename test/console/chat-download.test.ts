import { afterAll, describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { sampleOf, storeSample } from "../recordings/samples.ts";
import { startServerProcess } from "../support/server-process.ts";
import { sized } from "../support/sized.ts";
import { lacksChromium, until, useChromium } from "./browser.ts";
import { trustOfferedKey } from "./chat-menus.ts";
import { traceIdOf, turnSpan } from "./long-chat.ts";
import { send } from "./recorded-traces.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

/** More messages than the page shows at once. Each span repeats the earlier turns, so the work grows with the square. */
const turns = sized(70, 200);

const pageOf = (id: string): string => `${server.url}/console/c/${encodeURIComponent(id)}`;

/** Counts the bytes of the page's calls by their names, after decompression, also of calls that have not ended. */
async function countDownloads(page: Page): Promise<(call?: string) => number> {
  const requests = new Map<string, { readonly url: string; bytes: number }>();
  // If the server's first answer is late, the page reads entries for the table meanwhile.
  await page.addInitScript("AbortSignal.timeout = () => new AbortController().signal");
  const session = await page.context().newCDPSession(page);
  session.on("Network.requestWillBeSent", ({ requestId, request: { url }, type }) => {
    if (type === "Fetch") requests.set(requestId, { url, bytes: 0 });
  });
  session.on("Network.dataReceived", ({ requestId, dataLength }) => {
    const request = requests.get(requestId);
    if (request) request.bytes += dataLength;
  });
  await session.send("Network.enable");
  return (call = "") =>
    requests.values().reduce((sum, { url, bytes }) => sum + (url.endsWith(call) ? bytes : 0), 0);
}

describe.skipIf(lacksChromium)("what the page of a conversation downloads (needs Chromium)", () => {
  test(`${turns} traced turns cost their transcript, one more its own size, and an erased one leaves`, async () => {
    for (let turn = 1; turn <= turns; turn += 1) await send(server.url, [turnSpan("long", turn)]);
    await using tab = await open(`${server.url}/console/more`);
    const { page } = tab;
    const bytesOf = await countDownloads(page);
    await page.goto(pageOf("otel/shop/long"));
    await page.locator(".message", { hasText: "Question 1." }).waitFor();
    await page.getByRole("button", { name: "Later messages" }).waitFor();
    const first = bytesOf();
    expect(first).toBeGreaterThan(1900 * turns);
    expect(first).toBeLessThan(3000 * turns);

    await page.getByRole("button", { name: "the end" }).press("Enter");
    await send(server.url, [turnSpan("long", turns + 1)]);
    await page.locator(".message", { hasText: `Answer ${turns + 1}.` }).waitFor();
    expect(bytesOf() - first).toBeLessThan(12_000);
    expect([bytesOf("/Get"), bytesOf("/Watch")]).toEqual([0, 0]);

    await client.erase(`otel/traces/${traceIdOf(turns + 1)}`, 1);
    await page.getByText("Erased, with the messages in them: 1 entry.").waitFor();
    expect(await page.getByText(`Answer ${turns + 1}.`).count()).toBe(0);
  });

  test("a stored and traced chat needs no entry until a key is trusted", async () => {
    const [id, sample] = sampleOf({ scenario: "twins", name: "openai-agents" });
    await storeSample(server.url, sample);
    await using tab = await open(`${server.url}/console/more`);
    const { page } = tab;
    const bytesOf = await countDownloads(page);
    await page.goto(pageOf(id));
    await page.locator(".message", { hasText: "Support knows." }).waitFor();
    // The menu looks for one pointer to a trace.
    expect(bytesOf("/Get")).toBeLessThan(1000);
    expect(bytesOf("/Watch")).toBe(0);
    await trustOfferedKey(page);
    await until("all are signed", async () => {
      const states = await page.locator(".proof").allTextContents();
      return states.length > 0 && states.every((state) => state === "signed");
    });
    expect(bytesOf("/Get")).toBeGreaterThan(1000);
  });
});
