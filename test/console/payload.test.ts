import { afterAll, describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import type { Payload } from "../../src/client/entry.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { startServerProcess } from "../support/server-process.ts";
import { sized } from "../support/sized.ts";
import { conversation, span, trace } from "./agent-run.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";
import { trustOfferedKey } from "./chat-menus.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const contextPage = (id: string): string => `${server.url}/console/c/${encodeURIComponent(id)}`;
const entryPage = (id: string, at: number): string =>
  `${server.url}/console/e/${at}/${encodeURIComponent(id)}`;
const press = (page: Page, name: string): Promise<void> =>
  page.getByRole("button", { name, exact: true }).press("Enter");
const unfold = (page: Page, hasText: string): Promise<void> =>
  page.locator(".payload summary", { hasText }).last().press("Enter");
const shows = (page: Page, text: string): Promise<void> => page.getByText(text).first().waitFor();

async function store(id: string, payloads: readonly Payload[], key = "facts"): Promise<void> {
  for (const payload of payloads) await client.append(id, key, payload);
}

async function unfoldEverything(page: Page): Promise<void> {
  await page.locator(".payload").first().waitFor();
  await until("every fold is open", () =>
    page.evaluate(`[...document.querySelectorAll(".payload details:not(:has(> .inside))")]
      .map((fold) => (fold.open = true)).length === 0`),
  );
}

describe.skipIf(lacksChromium)("payloads in the console (needs Chromium)", () => {
  test("a conversation reads from top to bottom, and a trace is a tree on a time axis", async () => {
    for (const each of conversation)
      await client.append("support/7731", "role" in each ? "messages" : "decisions", each);
    await store("support/7731/traces", trace, "spans");
    await using tab = await open(contextPage("support/7731"));
    const { page } = tab;
    await page.locator("summary", { hasText: "track_parcel(" }).press("Enter");
    const speakers = await page.locator(".message > .message-head > b, .no-message b").allTextContents();
    expect(speakers.join(" ")).toBe("user assistant decisions assistant user assistant");
    // The result has no id, and stands beside its call by the tool's name.
    await page.locator(".tool-line", { hasText: /track_parcel.*Hamburg/ }).waitFor();
    await trustOfferedKey(page);
    await page.locator(".proof.good").first().waitFor();
    await page.locator(":focus").blur();
    await expectAccessible(page, "conversation");

    await page.goto(contextPage("support/7731/traces"));
    await press(page, "1 failed span");
    await shows(page, "http.response.status_code: 503");
    const rows = await page.getByRole("treeitem").all();
    expect((await Promise.all(rows.map((row) => row.getAttribute("aria-level")))).join("")).toBe("1222332");
    expect(await page.locator(".failed span").getAttribute("style")).toMatch(/left: 30%; width: 17\.8/);
    await page.locator(":focus").blur();
    await expectAccessible(page, "trace");
  });

  test("large values are shown in parts, also 200 at once", async () => {
    const half = sized(256, 2048) * 1024;
    await store("large", [
      '{"id":12345678901234567890123,"pay":1,"pay":1000,"plants":["rose","fern"]}',
      `[${"0,".repeat(half - 9)}"last"]`,
      "[".repeat(half) + "]".repeat(half),
      "the end".padStart(2 * half, "words "),
      new Uint8Array(2 * half).fill(0xfe),
    ]);
    await using tab = await open(entryPage("large", 1));
    const { page } = tab;
    await unfold(page, "plants");
    for (const text of ["id: 12345678901234567890123", "repeated name", '1: "fern"']) await shows(page, text);
    await expectAccessible(page, "json");
    await press(page, "Text");
    await shows(page, '"pay":1,"pay":1000');
    await page.goto(entryPage("large", 3));
    await unfold(page, "[[[");
    await page.locator(".inside summary").waitFor();
    for (const [at, end] of [
      [2, '"last"'],
      [4, "the end"],
      [5, `${(2 * half - 16).toString(16)} fefe`],
    ] as const) {
      await page.goto(entryPage("large", at));
      await press(page, "Next part");
      expect(await page.locator(":focus").textContent()).toBe("Next part");
      await page.getByRole("spinbutton").fill("999999");
      await shows(page, end);
      expect((await page.locator(".payload").innerHTML()).length).toBeLessThan(10_000);
    }
    await expectAccessible(page, "hex");
    const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Download payload")]);
    expect([download.suggestedFilename(), Bun.file(await download.path()).size]).toEqual([
      "entry-5.bin",
      2 * half,
    ]);

    await client.appendBatch("many", new Array(200).fill({ key: "facts", payload: new Array(5000).fill(1) }));
    await page.goto(contextPage("many"));
    await until("all are on the page", async () => {
      if ((await page.locator(".gist").count()) === 200) return true;
      await page.keyboard.press("End");
      return false;
    });
    await press(page, "Unfold all");
    await page.locator(".payload").first().waitFor();
    expect(await page.locator(".branch").count()).toBe(200 * 12);
  });

  test("images are shown unless they are huge or broken, and are released; an erased entry says why", async () => {
    await using tab = await open(contextPage("images"));
    const { page } = tab;
    const drawn = await page.evaluate<string[]>(`["png", "jpeg", "webp"]
      .map((format) => document.createElement("canvas").toDataURL("image/" + format).split(",")[1])`);
    const gif = (side: string): Uint8Array =>
      Uint8Array.fromHex(`474946383961${side}${side}800000000000ffffff2c00000000010001000002024401003b`);
    await store("images", [
      ...drawn.map((text) => Uint8Array.fromBase64(text)),
      gif("0100"),
      gif("1027"),
      "GIF89a<svg>",
      "private",
      "",
    ]);
    await client.erase("images", 7, { reason: "<i>on request</i>" });
    await page.reload();
    await page.locator(".gist").first().waitFor();
    await page.evaluate(`{
      const revoke = URL.revokeObjectURL;
      window.revoked = new Set();
      URL.revokeObjectURL = (url) => { revoked.add(url); revoke(url); };
    } 0`);
    await press(page, "Unfold all");
    for (const text of [
      "10,000 × 10,000 pixels: too large",
      "cannot be read",
      "Reason: <i>on request</i>",
      "payload is empty",
    ])
      await shows(page, text);
    await until("four images are shown", async () => (await page.locator("img:visible").count()) === 4);
    await expectAccessible(page, "images");
    await press(page, "Fold all");
    await until("all are released", () => page.evaluate("revoked.size === 6"));
  });

  test("whatever is stored is text: it makes no element, link or request", async () => {
    const markup = `"><img src=/planted onerror=alert(1)><script>alert(1)</script><a href=javascript:planted>x</a> [x](data:,planted) ${server.url}/planted`;
    const name = `${markup}\u202e\u2066\u200b`;
    const nameShown = `${markup}\\u202e\\u2066\\u200b`;
    const text = `${name}\u001b\u0007\u0085`;
    const shown = `${nameShown}\\u001b\\u0007\\u0085`;
    const image = { type: "image_url", image_url: { url: `${server.url}/planted` } };
    const stored: [type: string, payload: Payload][] = [
      ["text/html", `<!doctype html><style>@import "/planted"</style><iframe src=/planted></iframe>${text}`],
      [
        "image/svg+xml",
        `<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"><image href="/planted"/>${text}</svg>`,
      ],
      ["application/json", { [text]: [text], type: "img", props: { src: "/planted" } }],
      [
        "application/json",
        { role: text, content: [text, image, { type: text }, { type: "tool_use", name: text, input: text }] },
      ],
      [
        "application/json",
        {
          ...span(1, 0, text, 0, 1),
          traceId: text,
          status: { message: text },
          attributes: [{ key: text, value: { stringValue: text } }],
        },
      ],
    ];
    for (const [type, payload] of stored)
      await client.append(name, name, payload, {
        metadata: { "content-type": type, [`name ${name}`]: `value ${text}` },
      });

    await using tab = await open(server.url);
    const { page } = tab;
    const effects: string[] = [];
    page.on("dialog", () => effects.push("a dialog"));
    page.on("request", (request) => {
      const isOwn = /^\/(console\/|converge\.|v1\/|tlog\/)/.test(request.url().replace(server.url, ""));
      if (!isOwn) effects.push(request.url());
    });
    const expectOnlyText = async (places: Record<string, string>): Promise<void> => {
      await unfoldEverything(page);
      for (const [place, hasText] of Object.entries(places))
        await page.locator(place, { hasText }).first().waitFor();
      const made =
        "img, svg:not(.thumb > svg), script, style, iframe, bdi *, [src], [onerror], [class*=planted], [style*=planted], [href]:not([href^='/console/'])";
      expect(await page.locator("main").locator(made).count()).toBe(0);
      expect(`${await page.title()}${await page.locator("body").textContent()}`).not.toMatch(
        /(?!\n)[\p{Cc}\p{Cf}]/u,
      );
      expect(effects).toEqual([]);
    };
    await page.goto(contextPage(name));
    await expectOnlyText({
      ".chat-links": nameShown,
      ".message-head > b": shown,
      ".no-message b": nameShown,
    });
    await expectAccessible(page, "markup");
    await page.goto(`${contextPage(name)}?view=table`);
    await page.locator(".gist").first().waitFor();
    await press(page, "Unfold all");
    await expectOnlyText({
      "td > bdi": nameShown,
      ".json-name": shown,
      ".span-name": shown,
      ".written": "<svg",
    });
    for (const at of stored.keys()) {
      await page.goto(entryPage(name, at + 1));
      await expectOnlyText({
        ".payload": shown,
        ".heading": nameShown,
        dl: `name ${nameShown}`,
        dd: `value ${shown}`,
      });
    }
    await store(name, [span(2, 1, "child", 0, 1)]);
    await page.goto(contextPage(name));
    await expectOnlyText({ h2: "Other entries", ".span-title": shown, ".trace-line": nameShown });
  });
});
