/** What the page of a conversation says beside its messages. */

import { afterAll, describe, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { sampleOf, storeSample } from "../recordings/samples.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";
import { choose } from "./chat-menus.ts";
import { sendCalls } from "./model-calls.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const pageOf = (id: string): string => `${server.url}/console/c/${encodeURIComponent(id)}`;

describe.skipIf(lacksChromium)("the page of a conversation (needs Chromium)", () => {
  test("shows a phone's photo on a click, and no image bomb", async () => {
    const gifOf = (width: number, height: number) => {
      const bytes = Uint8Array.fromHex(
        "47494638396100000000800000000000ffffff2c00000000010001000002024401003b",
      );
      bytes.set(new Uint8Array(Uint16Array.of(width, height).buffer), 6);
      return { type: "image_url", image_url: { url: `data:image/gif;base64,${bytes.toBase64()}` } };
    };
    await client.append("photo", "messages", {
      role: "user",
      content: [gifOf(4032, 3024), gifOf(10_000, 10_000)],
    });
    await using tab = await open(pageOf("photo"));
    const { page } = tab;
    await page.getByText("10,000 × 10,000 pixels: too large").waitFor();
    await page.getByText("4,032 × 3,024 pixels").waitFor();
    expect(await page.locator("img:visible").count()).toBe(0);
    await page.getByRole("button", { name: "Show the image" }).click();
    await page.getByRole("button", { name: "Hide the image" }).waitFor();
    expect(await page.locator("img:visible").count()).toBe(1);
  });

  test("says that a tool is running, until its chat has been silent for long", async () => {
    await client.append("build", "messages", { role: "user", content: "Build it." });
    await client.append("build", "messages", {
      role: "assistant",
      content: [{ type: "tool_use", id: "1", name: "make", input: {} }],
    });
    await using tab = await open(pageOf("build"));
    const { page } = tab;
    await page.locator(".tool-line").getByText("running").waitFor();
    await page.clock.setSystemTime(Date.now() + 3_600_000);
    await page.reload();
    await page.locator(".tool-line").getByText("no result here").waitFor();
    expect(await page.getByText("running").count()).toBe(0);
  });

  test("links each answer of a chat that is stored and traced to its span", async () => {
    const [, sample] = sampleOf({ scenario: "twins", name: "openai-agents" });
    await storeSample(server.url, sample);
    const joined = async () =>
      (await client.conversations({})).conversations.find(({ twins }) => twins.length > 0);
    await until("the halves are joined", async () => (await joined()) !== undefined);
    await using tab = await open(pageOf((await joined())?.id ?? ""));
    const { page } = tab;
    const answers = page.locator(".message.answers");
    await answers.first().waitFor();
    const links = answers.getByRole("link", { name: "Trace" });
    expect(await links.count()).toBe(await answers.count());
    const text = await answers.last().locator(".prose").innerText();
    await links.last().click();
    await page.getByRole("region", { name: "Output" }).getByText(text).waitFor();
  });

  test("marks the answers that have ended badly, also in their spans and in evidence", async () => {
    const id = await sendCalls(server.url, "endings", [
      { answer: "Whole." },
      { answer: "The first ha", finish: "length" },
      { answer: "", finish: "content_filter" },
      { answer: "I cannot help with that.", finish: "refusal" },
      { answer: "" },
    ]);
    await using tab = await open(pageOf(id));
    const { page } = tab;
    const marks = page.locator(".message-head > .badge.warn");
    await marks.first().waitFor();
    expect(await marks.allTextContents()).toEqual(["cut at the token limit", "filtered", "refused", "empty"]);
    await expectAccessible(page, "endings");
    await choose(page, "Save as evidence", "Share");
    await page.getByText("Beyond its page").waitFor();
    const [evidence] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("button", { name: "Save the file" }).click(),
    ]);
    await page.keyboard.press("Escape");

    await page.locator(".message", { hasText: "The first ha" }).getByRole("link", { name: "Trace" }).click();
    await page.getByText("In the conversation").waitFor();
    await page.getByText("cut at the token limit", { exact: true }).waitFor();

    await page.goto(`${server.url}/console/verify`);
    await page.getByLabel("File of the evidence").setInputFiles(await evidence.path());
    await page
      .getByLabel("Verifier key")
      .fill((await runExecutable(["key", "--url", server.url])).stdout.trim());
    await page
      .locator(".record .said", { hasText: "The first ha" })
      .getByText("cut at the token limit")
      .waitFor();
    await page.locator(".record .said").last().scrollIntoViewIfNeeded();
    await expectAccessible(page, "endings-verified");
  });

  test("has few labels in its head, as text, shows a change above its turn, and filters the list", async () => {
    const markup = "<img src=x onerror=alert(1)>";
    const metadata = (at: number) => ({
      request: `r${at}`,
      plan: markup,
      note: "long ".repeat(12).trim(),
      a: "x",
      b: "y",
      c: "z",
    });
    const releases = ["1.4", "1.4", "1.5", "1.5"];
    const id = await sendCalls(
      server.url,
      "labelled",
      releases.map((release, at) => ({ answer: "Yes.", release, metadata: metadata(at) })),
    );
    await sendCalls(server.url, "old", [{ answer: "No.", release: "1.4" }]);
    await using tab = await open(pageOf(id));
    const { page } = tab;
    const head = page.getByRole("group", { name: "Labels" });
    await head.waitFor();
    expect(await page.locator(".label-changes").allTextContents()).toEqual([
      "release changed from 1.4 to 1.5",
    ]);
    const folded = await head.getByRole("link").allTextContents();
    expect([folded.length, ...folded.slice(0, 2)]).toEqual([8, "release 1.4", "release 1.5"]);
    await head.getByRole("button", { name: /^\d+ more$/ }).click();
    await head.getByRole("link", { name: `plan ${markup}` }).waitFor();
    expect(await page.locator("main img").count()).toBe(0);
    await expectAccessible(page, "labels");
    await head.getByRole("link", { name: "release 1.5" }).click();
    const rows = page.locator(".row-title a");
    await until(
      "the list is filtered",
      async () => (await rows.allTextContents()).join() === "Question 1 of labelled",
    );
  });
});
