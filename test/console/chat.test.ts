import { afterAll, describe, expect, test } from "bun:test";
import type { Locator, Page } from "playwright-core";
import { costText } from "../../console/shell/cost-text.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { firstToken } from "../access/guarded-server.ts";
import { sampleOf, storeSample } from "../recordings/samples.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";
import { choose } from "./chat-menus.ts";
import { copiedBy } from "./copied-by.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const pageOf = (id: string, url = server.url): string => `${url}/console/c/${encodeURIComponent(id)}`;
const button = (within: Page | Locator, name: string): Locator =>
  within.getByRole("button", { name, exact: true });
const message = (page: Page, hasText: string): Locator => page.locator(".message", { hasText });
const said = (role: string, content: unknown) => ({ key: "messages", payload: { role, content } });

async function stored(scenario: string, name: string): Promise<string> {
  const [id, sample] = sampleOf({ scenario, name });
  await storeSample(server.url, sample);
  return id;
}

describe.skipIf(lacksChromium)("the page of a conversation (needs Chromium)", () => {
  test("a conversation is renamed with the keyboard, and shows the ids of its messages", async () => {
    await client.append("named", "message", { id: "question-1", role: "user", content: "Is it ripe?" });
    await using tab = await open(pageOf("named"));
    const { page } = tab;
    const rename = async (title: string): Promise<void> => {
      await choose(page, "Rename");
      await page.locator("dialog input:focus").fill(title);
      await expectAccessible(page, "rename");
      await page.keyboard.press("Enter");
    };
    await rename("<b>Pears</b>");
    await page.getByRole("heading", { name: "<b>Pears</b>" }).waitFor();
    await page.reload();
    await page.getByRole("heading", { name: "<b>Pears</b>" }).waitFor();
    await rename("");
    await page.getByRole("heading", { name: "Is it ripe?" }).waitFor();
    await choose(page, "Show entry numbers");
    await page.getByText("id question-1").waitFor();
  });

  test("tool calls are folded unless they failed or wait, and read as commands and diffs", async () => {
    await using tab = await open(pageOf(await stored("ferry", "codex")));
    const { page } = tab;
    await page.getByText("exec_command(cat note.txt) · 211 ms").waitFor();
    expect(await page.locator(".tool-output").allTextContents()).toEqual([
      "cat: missing.txt: No such file or directoryexit code 1",
    ]);
    await page.getByRole("link", { name: "Subagent" }).press("Enter");
    await page.getByRole("link", { name: "Main conversation" }).waitFor();

    const input = { file_path: "a.html", old_string: "<p>\n<b>", new_string: "<p>\n<i>" };
    await client.appendBatch("edit", [
      said("system", "Be brief."),
      said("assistant", [{ type: "tool_use", id: "1", name: "Edit", input }]),
    ]);
    await page.goto(pageOf("edit"));
    await page.locator("summary", { hasText: "Edit(a.html) 1 added, 1 removed" }).press("Enter");
    expect([await page.locator("del").textContent(), await page.locator("ins").textContent()]).toEqual([
      "<b>",
      "<i>",
    ]);
    expect(await page.locator(".aside > :not([open])").textContent()).toBe("Instructions Be brief.");
    await expectAccessible(page, "edit");

    const [id, sample] = sampleOf({ scenario: "approval", name: "one-of-two" });
    await storeSample(server.url, new Map([[id, sample.get(id)?.slice(0, 15) ?? []]]));
    await page.goto(pageOf(id));
    expect(await page.locator(".is-waiting > [open] > summary").textContent()).toBe("refund(0) waiting");
  });

  test("it opens at the top, and follows the end only for a reader who is there", async () => {
    const lines = (from: number, length: number) =>
      Array.from({ length }, (_, at) => said("user", `line ${from + at}.`));
    await client.appendBatch("live", lines(1, 20));
    await using tab = await open(pageOf("live"));
    const { page } = tab;
    const running = page.getByText("running", { exact: true });
    await running.waitFor();
    await client.appendBatch("live", lines(21, 130));
    await message(page, "line 21.").waitFor();
    expect([await page.evaluate("scrollY"), await message(page, "line 1.").count()]).toEqual([0, 1]);
    // The button floats in sight, however many messages follow.
    expect((await button(page, "Follow the end").boundingBox())?.y).toBeLessThan(760);
    await button(page, "Follow the end").press("Enter");
    await client.appendBatch("live", [...lines(151, 5), said("assistant", "Done.")]);
    await until(
      "the end is on the screen",
      async () => ((await message(page, "Done.").boundingBox())?.y ?? 760) < 760,
    );
    expect(await running.count()).toBe(0);
  });

  test("Why and feedback tell the messages of one entry apart", async () => {
    const { entry } = await client.append("policies", "rule", "Lost parcels are refunded.");
    const messages = [
      said("user", "Hello"),
      said("assistant", "Welcome"),
      said("user", "Refund?"),
      said("assistant", "Granted"),
    ];
    await client.append(
      "batch",
      "messages",
      messages.map(({ payload }) => payload),
      { causes: [entry] },
    );
    await client.addFeedback("batch", { name: "relevance", score: 0 });
    await using tab = await open(pageOf("batch"));
    const { page } = tab;
    await message(page, "Granted").getByText("relevance 0").waitFor();
    const answer = message(page, "Welcome");
    await button(answer, "Why").press("Enter");
    await answer.getByRole("link", { name: "with 1 cause elsewhere" }).waitFor();
    expect(await page.locator(".is-cause .prose").allTextContents()).toEqual(["Hello"]);

    await button(answer, "Thumb down").press("Enter");
    await button(answer, "Note").press("Enter");
    await page.locator("textarea:focus").fill("<b>Too short");
    await page.keyboard.press("Control+Enter");
    await answer.getByRole("listitem").getByText("<b>Too short").waitFor();
    await expectAccessible(page, "feedback");
    await answer.getByRole("button", { name: "Thumb down", pressed: true }).press("Enter");
    await answer.getByText("thumb down").waitFor({ state: "detached" });
    expect((await client.conversation("batch")).messages[1]?.feedback).toMatchObject([
      { note: "<b>Too short" },
    ]);
  });

  test("a stored and traced chat is shared, and erased with its title and notes", async () => {
    const id = await stored("twins", "openai-agents");
    const { firstQuestion, spend } = await client.conversation(id);
    await client.addFeedback(id, { note: "Ask the depot" });
    await using tab = await open(pageOf(id));
    const { page } = tab;
    await page.getByText("Ask the depot").waitFor();
    await page.locator(".chat-facts", { hasText: `${costText(spend)} estimated` }).waitFor();
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    for (const [item, name, text] of [
      ["Copy link", "link", pageOf(id)],
      ["Copy as text", "text", "Order 7 was lost"],
    ] as const)
      expect(await copiedBy(page, name, () => choose(page, item, "Share"))).toContain(text);

    await choose(page, "Save as evidence", "Share");
    for (const withFeedback of [false, true]) {
      await page.getByLabel("Include feedback").setChecked(withFeedback);
      await page.getByText("Beyond its page").waitFor();
      const [download] = await Promise.all([
        page.waitForEvent("download"),
        button(page, "Save the file").click(),
      ]);
      expect((await Bun.file(await download.path()).text()).includes("Ask the depot")).toBe(withFeedback);
    }
    await expectAccessible(page, "share");
    await page.keyboard.press("Escape");
    await page.locator("button:focus", { hasText: "Share" }).waitFor();
    // The page learns a frame later that the dialog has closed.
    await page.locator("dialog").waitFor({ state: "detached" });

    await choose(page, "Erase this conversation");
    await page.getByLabel("Reason").fill("on request");
    await page.getByLabel("to confirm").fill("erase");
    await expectAccessible(page, "erase-conversation");
    await page.keyboard.press("Enter");
    await until("its words are gone", async () => {
      const text = `${await page.title()} ${await page.locator("main").textContent()}`;
      return [firstQuestion, "Ask the depot", "user-42"].every((words) => !text.includes(words));
    });
    await page.getByText("Erased: 1 conversation").waitFor();
  });

  test("a token that only reads sees feedback, and no control that would fail", async () => {
    await using guarded = await startServerProcess({ flags: ["--auth", "always"] });
    const token = await firstToken(guarded);
    const admin = createLedgerClient({ url: guarded.url, token });
    await admin.appendBatch("ours/1", [said("user", "Hello"), said("assistant", "Welcome")]);
    await admin.addFeedback("ours/1", { note: "Polite" });
    await using tab = await open(pageOf("ours/1", guarded.url));
    const { page } = tab;
    await page
      .getByLabel("Token", { exact: true })
      .fill((await admin.access.issue("reader", ["read:ours/*"])).token);
    await page.keyboard.press("Enter");
    await page.getByText("Polite").waitFor();
    await button(page, "More actions").press("Enter");
    expect(await page.getByRole("button", { name: /Thumb|Note|Erase/ }).count()).toBe(0);
    expect(await page.getByRole("alert").count()).toBe(0);
  });
});
