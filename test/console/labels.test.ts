import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import type { Locator, Page } from "playwright-core";
import { createLedgerClient } from "../../src/client/index.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { withRepeats } from "../support/release-tier.ts";
import { expectAccessible, lacksChromium, type Tab, until, useChromium } from "./browser.ts";
import { sendChats } from "./labelled-chats.ts";

const openAddress = useChromium();
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

let page: Page;

async function open(address: string): Promise<Tab> {
  const tab = await openAddress(`${server.url}/console/${address}`);
  page = tab.page;
  return tab;
}

const link = (name: string | RegExp): Locator => page.getByRole("link", { name, exact: true });
const button = (name: string): Locator => page.getByRole("button", { name, exact: true });
const choice = (name: string): Locator => page.getByRole("combobox", { name, exact: true });
const compared = (): Locator => page.getByRole("table", { name: "Compare by" }).locator("tbody tr");
const labelsInAddress = (): string[] => new URL(page.url()).searchParams.getAll("label");

async function expectRows(...names: string[]): Promise<void> {
  const shown = (): Promise<string[]> => page.locator(".row-title a").allTextContents();
  await until(`the rows are ${names.join(", ")}`, async () => Bun.deepEquals(await shown(), names));
}

async function expectBehind(figure: Locator, ...names: string[]): Promise<void> {
  await figure.press("Enter");
  await expectRows(...names);
  await page.goBack();
}

async function expectConversations(amount: number): Promise<void> {
  await link(new RegExp(`^Conversations ${amount}\\b`)).waitFor();
}

async function typeLabel(text: string): Promise<void> {
  await button("Label").click();
  await page.getByLabel("Label as name=value").fill(text);
  await page.keyboard.press("Enter");
}

describe.skipIf(lacksChromium)("labels in the console (needs Chromium)", () => {
  beforeAll(async () => {
    const [old, bad] = [{ release: "1.4" }, { release: "1.5" }];
    await sendChats(server.url, [
      { name: "alone", time: "2026-01-10T09:00", release: "1.0" },
      { name: "unlabelled", time: "2026-03-01T09:00", service: "blog" },
      { name: "fine", time: "2026-03-02T09:00", ...old, tags: ["web", "vip"] },
      { name: "outage", time: "2026-03-03T09:00", ...old, error: "Bad Gateway", tags: ["web"] },
      { name: "cut", time: "2026-03-10T09:10", ...bad, finish: "length", answerMs: 9000, user: "C-2" },
      { name: "lost", time: "2026-03-10T11:10", ...bad, error: "No such order" },
      { name: "outage again", time: "2026-03-10T11:20", ...bad, error: "Bad Gateway" },
      { name: "rude", time: "2026-03-10T14:10", ...bad },
      { name: "trial", time: "2026-03-11T09:00", ...bad, environment: "staging", error: "Refused" },
    ]);
    const [rude] = (await client.conversations({ text: "rude" })).conversations;
    const { id, messages } = await client.conversation(rude?.id ?? "");
    const message = messages.findLast(({ role }) => role === "assistant");
    await client.addFeedback(id, { message, thumb: "down" });
  });

  test("releases are compared unasked, and each figure leads to its conversations", async () => {
    await using _ = await open("usage?during=2026-03&label=environment%3Dproduction");
    await compared().first().waitFor();
    const figures = await Promise.all(
      (await compared().all()).map((row) => row.locator("td").allInnerTexts()),
    );
    expect(figures.map((cells) => cells.slice(1))).toEqual([
      ["4", "50%", "1", "about $0.020", expect.stringMatching(/^[789](\.\d)? s$/)],
      ["2", "50%", "0", "about $0.020", "1 s"],
      ["1", "0%", "0", "about $0.020", "1 s"],
    ]);
    const newFailures = compared().first().getByRole("list", { name: "New failures" }).getByRole("link");
    expect(await newFailures.allInnerTexts()).toEqual(["get_order No such order"]);
    await expectAccessible(page, "compare");

    await expectBehind(link("4 turns, release: 1.5"), "rude", "outage again", "lost", "cut");
    await expectBehind(link("50% failed, release: 1.5"), "outage again", "lost");
    await expectBehind(link("1 thumb down, release: 1.5"), "rude");
    await expectBehind(newFailures, "lost");
    await expectBehind(link("not set"), "unlabelled");
    await expectBehind(compared().getByRole("link", { name: "1 cut at the token limit" }), "cut");
    await link(/ for 95%, release: 1.5$/).click();
    await page.locator("tbody tr:first-child", { hasText: "cut" }).waitFor();
    await page.goBack();

    await choice("Label to compare by").focus();
    await choice("Label to compare by").selectOption("tag");
    await link("2 turns, tag: web").waitFor();
    expect(await page.locator("select:focus").inputValue()).toBe("tag");
  });

  test("one release and one environment ask for no choice", async () => {
    await using _ = await open("usage?during=2026-01");
    await choice("Label to compare by").waitFor();
    await button("Label").click();
    await link("environment: production").waitFor();
    expect([await compared().count(), await choice("Environment").count()]).toEqual([0, 0]);
    await choice("Label to compare by").selectOption("release");
    await link("1 turn, release: 1.0").waitFor();
  });

  test("the chart has failures and time to answer, by hour for a day", async () => {
    await using _ = await open("usage?during=2026-03-10");
    expect(
      await page.getByRole("toolbar", { name: "Cost by hour" }).getByRole("link").first().innerText(),
    ).toBe("00:00");
    await link("Failures").click();
    const bars = page.getByRole("toolbar", { name: "Failed turns by hour" }).getByRole("link");
    await bars.nth(11).hover();
    expect(await bars.count()).toBe(24);
    expect(await page.getByRole("list", { name: "Legend" }).innerText()).toMatch(
      /^Mar 10, 11:00.+12:00\s+2 turns\s+Failed\s+2\s+Share of the turns\s+100%/,
    );
    await expectAccessible(page, "failures-by-hour");
    await bars.nth(11).click();
    await expectRows("outage again", "lost");
    await link(/^Remove Time: Mar 10, 11:00/).waitFor();

    await page.goto(`${server.url}/console/usage?during=2026-03&by=time`);
    const day = page.getByRole("toolbar", { name: "Time to answer by day" }).getByRole("link");
    await expectBehind(day.and(link("Mar 2: Median 1 s, 95% within 1 s")), "fine");
    await day.first().waitFor();
    await expectAccessible(page, "time-by-day");

    await page.goto(`${server.url}/console/usage?during=2024-01..2026-04&by=failures`);
    await link(/^Mar 1.+31, 2026: Failed 4,/).click();
    await expectRows("trial", "outage again", "lost", "outage");
  });

  test("the environment holds from page to page, and is in the address", async () => {
    await using _ = await open("conversations?during=2026-03&failed=true");
    await expectRows("trial", "outage again", "lost", "outage");
    await choice("Environment").selectOption({ label: "production" });
    await expectRows("outage again", "lost", "outage");
    await link("lost").click();
    await page.locator(".message").first().waitFor();
    await link("Usage").click();
    await expectConversations(7);
    await page.reload();
    await expectConversations(7);
    expect(await page.getByRole("table", { name: "Failures" }).innerText()).not.toContain("Refused");

    await link("More").click();
    await link("Search entries").click();
    await link("Remove environment: production").waitFor();
    await link("Count all steps").waitFor();
    await page.getByLabel("Words").fill("trial");
    await page.keyboard.press("Enter");
    await page.getByText("No message with these labels matches.").waitFor();
    await choice("Environment").selectOption({ label: "staging" });
    await page.getByText(/^\d hits?, best first/).waitFor();
    await page.getByRole("toolbar", { name: /^Steps per/ }).waitFor();
    await expectAccessible(page, "search-labels");
    await link("Conversations").click();
    await expectRows("trial");
    await link("C-1").click();
    await expectConversations(1);
    await choice("Environment").selectOption({ label: "All environments" });
    await expectConversations(7);
    expect(labelsInAddress()).toEqual([]);
  });

  test("the list and Usage pass their filters on, and each can be removed", async () => {
    await using _ = await open("usage?during=2026-03");
    await choice("Agent").selectOption("shop");
    await expectConversations(7);
    await button("Label").click();
    await link("release: 1.5").waitFor();
    await expectAccessible(page, "label-menu");
    await link("release: 1.5").click();
    await expectConversations(5);
    await page.getByRole("textbox", { name: "User" }).fill("C-2");
    await page.keyboard.press("Enter");
    await expectConversations(1);
    await link("Conversations").click();
    await expectRows("cut");
    await expectAccessible(page, "list-filters");

    await link("Remove User: C-2").click();
    await typeLabel("release = 1.4");
    await expectRows("outage", "fine");
    await button("Label").click();
    await link("tag: vip").waitFor();
    await page.keyboard.press("Escape");
    // The offers stay while the counts for another filter have not come.
    await page.route(/\/CountConversations$/, () => {});
    await typeLabel("tag=web");
    await expectRows("outage", "fine");
    await typeLabel("vip");
    await expectRows("fine");
    await page.unrouteAll({ behavior: "ignoreErrors" });
    expect(labelsInAddress()).toEqual(["release=1.4", "tag=web", "tag=vip"]);
    expect(await page.locator("button:focus").innerText()).toBe("Label");
    await link("Cost").click();
    await link("Usage").click();
    await expectConversations(1);
    await link("Remove tag: vip").click();
    await expectConversations(2);
    await typeLabel("release=9");
    await page.getByText("No turn of this period matches the filters.").waitFor();
    await link("Remove all").click();
    await expectConversations(7);
  });

  test.each(withRepeats(["usage"], ["conversations", "search"]))(
    "%s refuses a label without a value's sign",
    async (name) => {
      await using _ = await open(`${name}?label=release`);
      await page.getByRole("alert").getByText("release").waitFor();
      await link("Remove release").click();
      await page.getByRole("alert").waitFor({ state: "detached" });
    },
  );

  test("Download saves the flagged answers of the list, and warns of erasure", async () => {
    await using _ = await open("conversations?during=2026-03&label=release%3D1.5");
    const download = async (): Promise<string> => {
      const [file] = await Promise.all([page.waitForEvent("download"), button("Download").click()]);
      await page.getByText("Saved 1 answer.").waitFor();
      expect(file.suggestedFilename()).toBe("flagged-answers.jsonl");
      return JSON.stringify(JSON.parse(await Bun.file(await file.path()).text()));
    };
    expect(await download()).toMatch(/"content":"rude".*Answer to rude/);
    await page.getByText("Erasure cannot reach the file.").waitFor();
    await expectAccessible(page, "download-answers");

    await page.goto(`${server.url}/console/conversations?finish=length`);
    await link("Remove Answer: cut at the token limit").waitFor();
    expect(await download()).toContain("Answer to cut");
    await page.goto(`${server.url}/console/conversations?label=release%3D1.4`);
    await button("Download").click();
    await page.getByText("No flagged answer is in this list, so no file was saved.").waitFor();
  });

  test("hostile and countless labels stay text, and still select", async () => {
    const odd = "<img src=x>&a=b%2F+#\u202e";
    const long = "W".repeat(100);
    await sendChats(server.url, [
      { name: "odd", time: "2025-05-20T09:00", release: odd, environment: odd, error: odd + long },
      { name: "long", time: "2025-05-19T09:00", release: long, environment: long, tags: [long] },
      ...Array.from({ length: 520 }, (_, at) => ({
        name: `chat ${at}`,
        time: "2025-05-02T09:00",
        metadata: {
          ticket: `T${at}`,
          basket: `B${at}`,
          shelf: `S${at}`,
          route: `R${at}`,
          [`key_${at % 40}`]: "on",
        },
      })),
    ]);
    await client.usage();
    await using _ = await open("usage?during=2025-05");
    const shown = odd.replace("\u202e", String.raw`\u202e`);
    await choice("Environment").waitFor();
    await button("Label").click();
    await page.getByText("There are more.").waitFor();
    expect(await page.locator(".label-menu a").count()).toBeLessThanOrEqual(96);
    await compared().first().waitFor();
    await expectAccessible(page, "hostile-labels");
    await page.keyboard.press("Escape");
    await link(`1 turn, release: ${shown}`).click();
    await expectRows("odd");
    await choice("Environment").selectOption({ label: shown });
    await link(`Remove release: ${shown}`).waitFor();
    await page.reload();
    await expectRows("odd");
    expect(labelsInAddress()).toEqual([`environment=${odd}`, `release=${odd}`]);
    expect(await page.locator("img").count()).toBe(0);
    expect(await page.locator("body").innerText()).not.toContain("\u202e");
    await expectAccessible(page, "hostile-list");

    await page.goto(`${server.url}/console/usage?during=2025-05&compare_by=ticket`);
    await page.getByRole("list", { name: "About the comparison" }).waitFor();
    expect(await compared().count()).toBe(5);
    await typeLabel("ticket=T7");
    await expectConversations(1);
  });

  test("Usage asks for its report and its choices once, and polls for neither", async () => {
    await using _ = await open("verify");
    await page.clock.install();
    const calls: string[] = [];
    page.on("request", (request) => calls.push(/Service\/(\w+)/.exec(request.url())?.[1] ?? ""));
    await page.goto(`${server.url}/console/usage?during=2026-03`);
    await compared().first().waitFor();
    await choice("Environment").waitFor();
    await link("Failures").click();
    for (let polls = 0; polls < 3; polls++)
      await Promise.all([page.waitForResponse(/WhoAmI/), page.clock.runFor(60_000)]);
    expect(calls.filter((name) => !["", "WhoAmI"].includes(name)).toSorted()).toEqual([
      "CountConversations",
      "GetUsageReport",
    ]);
  });
});
