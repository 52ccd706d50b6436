/** The console shows texts, numbers and names as they are stored. */

import { afterAll, describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { fileName } from "../../console/proof/file-name.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { anyCodePoint } from "../support/any-code-point.ts";
import { startServerProcess } from "../support/server-process.ts";
import { testSeed } from "../support/test-seed.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";
import { choose } from "./chat-menus.ts";
import { copiedBy } from "./copied-by.ts";
import { turnSpan } from "./long-chat.ts";
import { send } from "./recorded-traces.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const pageOf = (rest: string): string => `${server.url}/console/${rest}`;
const chatOf = (id: string): string => pageOf(`c/${encodeURIComponent(id)}`);

async function say(id: string, role: string, ...texts: readonly string[]): Promise<void> {
  await client.appendBatch(
    id,
    texts.map((content) => ({ key: "message", payload: { role, content } })),
  );
}

const marks = [
  "*",
  "**",
  "_",
  "__",
  "~~",
  "`",
  "```",
  "# ",
  "> ",
  "- ",
  "+ ",
  "48213. ",
  "7) ",
  "---",
  "===",
  "|",
  "\\",
  "[a](https://a.example)",
  "![",
  "]",
  "<b>",
  "&amp;",
  "&#42;",
  "\n",
  "\n\n",
  "  \n",
  "    ",
  " ",
  "40",
  "19.90",
  "größe",
  "注文",
  "🙂",
];
const typed = fc
  .array(fc.constantFrom(...marks), { minLength: 1, maxLength: 9, size: "max" })
  .map((pieces) => pieces.join(""))
  .filter((text) => text.trim() !== "");

test("a file's name keeps every script, and fits every system", async () => {
  const ids = ["support/注文", "support/заказ-7", "support/€+1", "support/???", "../-a b"];
  expect(ids.map((id) => fileName(`${id}.html`))).toEqual([
    "support-注文.html",
    "support-заказ-7.html",
    "support-€+1.html",
    "support-_3F_3F_3F.html",
    "a-b.html",
  ]);
  const anyId = fc.string({
    unit: fc.oneof(anyCodePoint, fc.string({ maxLength: 1 })),
    maxLength: 300,
    size: "max",
  });
  await fc.assert(
    fc.property(anyId, (id) => {
      const name = fileName(`${id}a.html`);
      expect(name).toMatch(/^(?![.-])[^\s/\\:*?"<>|\p{C}]*a\.html$/u);
      expect(Buffer.byteLength(name)).toBeLessThanOrEqual(200);
    }),
  );
});

describe.skipIf(lacksChromium)("the console shows the data as it is (needs Chromium)", () => {
  test("each generated message of a user is read back from the screen", async () => {
    const examples = ["48213. It arrived broken", "40*60*80", "> 100 EUR"];
    const texts = [
      ...new Set([...examples, ...(await fc.sample(typed, { numRuns: 170, seed: testSeed(1) }))]),
    ];
    await using tab = await open("about:blank");
    const { page } = tab;
    // A page begins with 60 messages.
    for (let from = 0; from < texts.length; from += 60) {
      const sent = texts.slice(from, from + 60);
      await say(`typed/${from}`, "user", ...sent);
      // An answer with Markdown makes the page load its parser.
      await say(`typed/${from}`, "assistant", "**Noted**");
      await page.goto(chatOf(`typed/${from}`));
      await page.locator(".asks").first().waitFor();
      expect(await page.locator(".asks .message-parts").allInnerTexts()).toEqual(sent);
    }
  });

  test("only a model's text is Markdown: in a chat, a span, a match and a preview", async () => {
    const text = "1. pay *40* for `zebra`";
    for (const role of ["system", "user", "tool", "assistant"]) await say("roles/1", role, text);
    await say("roles/1", "assistant", "48213. It is on its way");
    await using tab = await open(chatOf("roles/1"));
    const { page } = tab;
    await page.locator(".aside summary").click();
    await page.locator(".aside .message").waitFor();
    expect(await page.locator(".message:has(.markdown) .message-head > b").allTextContents()).toEqual([
      "assistant",
      "assistant",
    ]);
    expect(await page.getByRole("button", { name: "Source" }).count()).toBe(2);
    // A number outside the list's box would be cut off.
    expect(
      await page.evaluate<string>(
        `getComputedStyle(document.querySelector("ol[start='48213']")).listStylePosition`,
      ),
    ).toBe("inside");

    const span = turnSpan("marks", 1);
    const input = JSON.stringify([{ role: "user", parts: [{ type: "text", content: "2. a *giraffe* b" }] }]);
    await send(server.url, [
      { ...span, attributes: { ...(span["attributes"] as object), "gen_ai.input.messages": input } },
    ]);
    await page.goto(chatOf(`otel/traces/${span["traceId"] as string}`));
    expect(await page.locator(".asks .message-parts").innerText()).toBe("2. a *giraffe* b");

    await say("roles/2", "user", "I paid *40* for `okapi`");
    await page.goto(pageOf("conversations?text=okapi"));
    expect(await page.locator(".outcome-match").innerText()).toBe("User: I paid *40* for `okapi`");
    await page.goto(pageOf("contexts?prefix=roles/"));
    await page.getByText("I paid *40* for `okapi`").waitFor();
  });

  test("a sum has every digit: in the total, the bars and the groups", async () => {
    const amounts = [
      ["a", "0.0001"],
      ["a", "0.00024"],
      ["b", "9007199254740993"],
      ["b", "0.1"],
      ["b", "0.2"],
    ];
    for (const [key = "", amount = ""] of amounts) await client.append("sums", key, `{"amount":${amount}}`);
    await using tab = await open(pageOf("search?context=sums&key=a&sum=json.amount"));
    const { page } = tab;
    await page.getByText("0.00034 in total").waitFor();
    await page.getByRole("button", { name: /: 0\.000(?:34|24)$/ }).waitFor();
    await page.goto(pageOf("search?context=sums&sum=json.amount&group_by=key"));
    await page.getByText("9,007,199,254,740,993.30034 in total").waitFor();
    expect(await page.locator(".totals-share").allTextContents()).toEqual([
      "9,007,199,254,740,993.3",
      "0.00034",
    ]);
  });

  test("a key or a tap turns off rounding, on every page and after a reload", async () => {
    const span = turnSpan("exact", 2);
    const startNs = BigInt(Date.parse("2026-03-14T12:00:00.250Z")) * 1_000_000n;
    const attributes = {
      ...(span["attributes"] as object),
      "gen_ai.usage.input_tokens": 1_234_567,
      "gen_ai.usage.output_tokens": 7,
      "gen_ai.usage.cost": 3.0864875,
    };
    const times = { startTimeUnixNano: `${startNs}`, endTimeUnixNano: `${startNs + 12_345_000_000n}` };
    await send(server.url, [{ ...span, ...times, attributes }], "exact/otel/");
    await using tab = await open(pageOf("usage?prefix=exact/&during=all"));
    const { page } = tab;
    const reads = (place: string, text: RegExp): Promise<void> =>
      page.locator(place, { hasText: text }).first().waitFor();
    await reads(".usage-totals", /1,234,567 tokens in.*\$3\.09.*12 s/);
    const toggle = page.getByRole("button", { name: "Exact numbers" });
    await toggle.press("Enter");
    await reads(".usage-totals", /0\/1.*\$3\.0864875.*12,345 ms/);
    await expectAccessible(page, "exact-usage");
    await page.getByRole("link", { name: "Conversations", exact: true }).first().click();
    await page.reload();
    await reads("tbody tr", /2026-03-14 12:00:12\.59512,345 ms.*\$3\.0864875/);
    await expectAccessible(page, "exact-list");
    const cutCells = `[...document.querySelectorAll("td")].filter((cell) => cell.scrollWidth > cell.clientWidth).length`;
    expect(await page.evaluate<number>(cutCells)).toBe(0);
    await page.goto(pageOf("traces?prefix=exact/otel/"));
    await reads(".trace-table", /12,345 ms/);
    await expectAccessible(page, "exact-traces");
    await toggle.click();
    await reads(".trace-table", /12\.3 s/);
  });

  test("a model's input is copied as it was sent, with its digits", async () => {
    const span = turnSpan("copied", 3);
    const parts = ["Is 19.90 right?", "Größe 42"].map((content) => ({ type: "text", content }));
    const schema = `{"type":"object","properties":{"id":{"const":9007199254740993},"price":{"maximum":19.90}}}`;
    const attributes = {
      ...(span["attributes"] as object),
      "gen_ai.input.messages": JSON.stringify([{ role: "user", parts }]),
      "gen_ai.tool.definitions": `[{"type":"function","function":{"name":"refund","strict":true,"parameters":${schema}}}]`,
    };
    await send(server.url, [{ ...span, attributes }]);
    await using tab = await open(chatOf("otel/shop/copied"));
    const { page } = tab;
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await page.getByRole("button", { name: "Input", exact: true }).click();
    const copied = await copiedBy(page, "input", () =>
      page.getByRole("button", { name: "Copy as JSON" }).click(),
    );
    expect(copied.replaceAll(/\s/g, "")).toContain(schema);
    expect(JSON.parse(copied)).toMatchObject({
      messages: [{ role: "user", content: parts.map(({ content }) => ({ type: "text", text: content })) }],
      tools: [{ function: { name: "refund", strict: true } }],
    });
  });

  test("evidence is saved under the chat's id, in its script", async () => {
    await say("support/注文-٤٢", "user", "Hello");
    await using tab = await open(chatOf("support/注文-٤٢"));
    const { page } = tab;
    await choose(page, "Save as evidence", "Share");
    await page.getByText("Beyond its page").waitFor();
    const [file] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("button", { name: "Save the file" }).click(),
    ]);
    expect(file.suggestedFilename()).toBe("support-注文-٤٢.html");
  });

  test("the ledger's own contexts are listed only in their folder", async () => {
    await client.prices.set("own-model", { input: 1, output: 2 });
    await say("common/1", "user", "Hello");
    await using tab = await open("about:blank");
    const { page } = tab;
    for (const query of ["order=recent", "order=id", "order=recent&filter=co"]) {
      await page.goto(pageOf(`contexts?${query}`));
      await page.getByRole("link", { name: "common/1" }).waitFor();
      await page.locator(".folders").getByText("common/").waitFor();
      await page.getByLabel("Find in contexts").fill("co");
      await page.getByRole("link", { name: "Context common/1" }).waitFor();
      expect(await page.locator("main").innerText()).not.toContain("converge-ledger/");
    }
    await page.goto(pageOf("contexts?prefix=converge-ledger/"));
    await until("it is listed", async () =>
      (await page.locator(".recent a").allInnerTexts()).includes("converge-ledger/prices"),
    );
  });
});
