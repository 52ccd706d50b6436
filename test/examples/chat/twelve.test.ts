import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { expectAccessible, lacksChromium, type Tab, until, useChromium } from "../../console/browser.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { fileContents } from "../../support/file-contents.ts";
import { releaseTest, withRepeats } from "../../support/release-tier.ts";
import { type Application, copyExample, lacksNode, startApplication } from "./application.ts";
import { ask, press, requestsOf, secondTab, setHidden, shows } from "./tabs.ts";

const open = useChromium();
const pixel =
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkYPhfDwAChwGA60e6kgAAAABJRU5ErkJggg==";
const zone = '"UTC"|Your time zone is UTC.';
const refunded = '{"order":"42","refunded":true}|Order 42 is refunded.';

describe.skipIf(lacksChromium || lacksNode)(
  "the chat example, with its own ledger (needs Chromium and node)",
  () => {
    let folder: ReturnType<typeof temporaryDirectory>;
    let application: Application;
    beforeAll(async () => {
      folder = temporaryDirectory();
      await copyExample(folder.path);
      application = await startApplication(folder.path, {});
    });
    afterAll(async () => {
      await application[Symbol.asyncDispose]();
      folder[Symbol.dispose]();
    });

    interface Tabs extends Tab {
      readonly other: Page;
      readonly both: Page[];
      /** The model's calls since the tabs were opened. */
      readonly calls: () => number;
    }

    async function openTabs(): Promise<Tabs> {
      const tab = await open(application.url);
      await tab.page.getByText("Ask something").waitFor();
      const other = await secondTab(tab.page);
      await other.getByText("Ask something").waitFor();
      const before = application.count("called");
      return { ...tab, other, both: [tab.page, other], calls: () => application.count("called") - before };
    }

    test("plain: either tab asks, and a request has only the last messages", async () => {
      await using tabs = await openTabs();
      const requests = requestsOf(tabs.page);
      await ask(tabs.page, "<b>one</b>");
      await shows(tabs.both, "ready", "<b>one</b>", /: <b>one<\/b>$/);
      await ask(tabs.other, "two");
      await shows(tabs.both, "ready", /one/, /one/, "two", /: two$/);
      await ask(tabs.page, "three");
      await tabs.other.reload();
      await shows(tabs.both, "ready", /one/, /one/, "two", /two/, "three", /: three$/);
      expect(JSON.stringify(requests[1])).not.toContain("one<");
      expect(tabs.calls()).toBe(3);
    });

    releaseTest("a server's tool", async () => {
      await using tabs = await openTabs();
      await ask(tabs.page, "weather in Rome");
      await shows(tabs.both, "ready", /Rome/, /"celsius":12.*\|It is sunny in Rome, at 12 °C\.$/);
      expect(tabs.calls()).toBe(2);
    });

    test("a page's tool runs only in the tab that asked", async () => {
      await using tabs = await openTabs();
      const requests = tabs.both.map(requestsOf);
      await ask(tabs.page, "time zone?");
      await shows(tabs.both, "ready", "time zone?", zone);
      expect([requests.map(({ length }) => length), tabs.calls()]).toEqual([[2, 0], 2]);
    });

    test("a page's tool is finished after a reload that lost its request", async () => {
      await using tabs = await openTabs();
      const [requests, otherRequests] = tabs.both.map(requestsOf);
      await tabs.page.route("**/api/chat", (route) =>
        requests?.length === 2 ? undefined : route.continue(),
      );
      await ask(tabs.page, "time zone?");
      await until("the continuation is held", () => requests?.length === 2);
      await shows(tabs.other, "ready", "time zone?", "No result yet");
      await tabs.page.reload();
      await shows(tabs.both, "ready", "time zone?", zone);
      expect([otherRequests, tabs.calls()]).toEqual([[], 2]);
    });

    releaseTest("a page's tool runs after a reload that lost the call", async () => {
      await using tabs = await openTabs();
      const otherRequests = requestsOf(tabs.other);
      await tabs.page.route("**/api/chat", (route) => route.fetch().then(() => {}), { times: 1 });
      await ask(tabs.page, "time zone?");
      await shows(tabs.other, "ready", "time zone?", "No result yet");
      await tabs.page.reload();
      await shows(tabs.both, "ready", "time zone?", zone);
      expect([otherRequests, tabs.calls()]).toEqual([[], 2]);
    });

    test("a page's tool that comes after a reload runs in that tab, and not in a copy of it", async () => {
      await using tabs = await openTabs();
      await ask(tabs.page, "count to 4, then my time zone");
      await shows(tabs.page, "streaming", /count/, "1 2");
      await tabs.page.reload();
      await shows(tabs.page, "streaming", /count/, "1 2");
      const [copy] = await Promise.all([
        tabs.page.waitForEvent("popup"),
        tabs.page.evaluate("void open(location.href)"),
      ]);
      await shows(copy, "streaming", /count/, "1 2");
      const requests = [...tabs.both, copy].map(requestsOf);
      await application.release();
      await shows([...tabs.both, copy], "ready", /count/, `1 2 3 4|${zone}`);
      expect(requests.map(({ length }) => length)).toEqual([1, 0, 0]);
    });

    test("approve: the first decision counts, and a stale tab's is dropped", async () => {
      await using tabs = await openTabs();
      await ask(tabs.page, "refund 42");
      await shows(tabs.both, "ready", "refund 42", "Approve");
      await setHidden(tabs.page, true);
      await press(tabs.other, "Approve");
      await shows(tabs.other, "ready", "refund 42", refunded);
      await press(tabs.page, "Deny");
      await shows(tabs.both, "ready", "refund 42", refunded);
      expect(tabs.calls()).toBe(2);
    });

    releaseTest("deny", async () => {
      await using tabs = await openTabs();
      await ask(tabs.page, "refund 42");
      await press(tabs.page, "Deny");
      await shows(tabs.both, "ready", "refund 42", "Denied|Understood. I have refunded nothing.");
    });

    releaseTest("wait: an approval, and then its continuation, outlast a reload", async () => {
      await using tabs = await openTabs();
      await ask(tabs.page, "refund 3");
      await shows(tabs.both, "ready", "refund 3", "Approve");
      await tabs.page.reload();
      await shows(tabs.both, "ready", "refund 3", "Approve");
      expect(tabs.calls()).toBe(1);
      await press(tabs.page, "Approve");
      await shows(tabs.both, "streaming", "refund 3", /true}\|Order$/);
      await tabs.page.reload();
      await shows(tabs.page, "streaming", "refund 3", /true}\|Order$/);
      await application.release();
      await shows(tabs.both, "ready", "refund 3", refunded.replaceAll("42", "3"));
      expect(tabs.calls()).toBe(2);
    });

    test("regenerate, and switch back", async () => {
      await using tabs = await openTabs();
      await ask(tabs.page, "hello");
      await shows(tabs.both, "ready", "hello", /: hello$/);
      const first = await tabs.page.locator(".assistant p").innerText();
      await press(tabs.other, "Regenerate");
      await shows(tabs.both, "ready", "hello", new RegExp(`^(?!${first}).*: hello$`));
      for (const page of tabs.both) await page.getByText("2 / 2").waitFor();
      await press(tabs.page, "Previous version");
      await shows(tabs.both, "ready", "hello", first);
    });

    releaseTest("edit, and switch back", async () => {
      await using tabs = await openTabs();
      await ask(tabs.page, "one");
      await shows(tabs.page, "ready", "one", /one/);
      await ask(tabs.page, "two");
      await shows(tabs.both, "ready", "one", /one/, "two", /two/);
      await tabs.page.getByRole("button", { name: "Edit" }).first().click();
      await tabs.page.getByLabel("Edited message").fill("uno");
      await press(tabs.page, "Save");
      await shows(tabs.both, "ready", "uno", /: uno$/);
      await press(tabs.other, "Previous version");
      await shows(tabs.both, "ready", "one", /one/, "two", /two/);
    });

    test.each(withRepeats(["other"], ["page"]))("stop in the tab %p stops the model", async (name) => {
      await using tabs = await openTabs();
      const before = application.count("aborted");
      await ask(tabs.page, "count to 5");
      await shows(tabs.both, "streaming", "count to 5", "1 2");
      await press(tabs[name], "Stop");
      await until("the model is aborted", () => application.count("aborted") === before + 1);
      await shows(tabs.both, "ready", "count to 5", "1 2");
      await ask(tabs.page, "next");
      await shows(tabs.both, "ready", "count to 5", "1 2", "next", /: next$/);
    });

    test("a double click on Send does not stop the answer", async () => {
      await using tabs = await openTabs();
      const stops: string[] = [];
      tabs.page.on("request", (request) => request.url().endsWith("/stop") && stops.push(request.url()));
      await ask(tabs.page, "count to 5");
      await shows(tabs.both, "streaming", "count to 5", "1 2");
      await tabs.page
        .getByRole("button", { name: "Stop", exact: true })
        .dispatchEvent("click", { detail: 2 });
      await tabs.other.reload();
      await shows(tabs.both, "streaming", "count to 5", "1 2");
      expect(stops).toEqual([]);
      await press(tabs.page, "Stop");
      await shows(tabs.both, "ready", "count to 5", "1 2");
    });

    releaseTest("image", async () => {
      await using tabs = await openTabs();
      const file = { name: "dot.png", mimeType: "image/png", buffer: Buffer.from(pixel, "base64") };
      await tabs.page.locator("[type=file]").setInputFiles(file);
      await tabs.page.getByLabel("Remove dot.png").waitFor();
      await ask(tabs.page, "look");
      await shows(tabs.both, "ready", "dot.png|look", "That is a fine picture.");
      expect(await tabs.other.locator("article img").getAttribute("src")).toEndWith(pixel);
    });

    releaseTest("error: both tabs show it, also after a reload, without its cause", async () => {
      await using tabs = await openTabs();
      await ask(tabs.page, "fail");
      await shows(tabs.both, "error", "fail", "This will not");
      await tabs.page.reload();
      await shows(tabs.page, "error", "fail", "This will not");
      for (const page of tabs.both)
        expect(await page.getByRole("alert").innerText()).not.toContain("scripted");
      await ask(tabs.other, "next");
      await shows(tabs.both, "ready", "fail", "This will not", "next", /: next$/);
    });

    test("reload: neither it nor another chat stops the answer", async () => {
      await using tabs = await openTabs();
      await ask(tabs.page, "count to 5");
      await shows(tabs.both, "streaming", "count to 5", "1 2");
      await press(tabs.page, "New chat");
      await shows(tabs.page, "ready");
      await tabs.page.goBack();
      await shows(tabs.page, "streaming", "count to 5", "1 2");
      await tabs.page.reload();
      await shows(tabs.page, "streaming", "count to 5", "1 2");
      await application.release();
      await shows(tabs.both, "ready", "count to 5", "1 2 3 4 5");
      expect(tabs.calls()).toBe(1);
    });

    test("hidden tabs hold no connection, and catch up when they are shown", async () => {
      await using tabs = await openTabs();
      for (let count = 0; count < 6; count++) {
        const page = await secondTab(tabs.page);
        await page.getByText("Ask something").waitFor();
        await setHidden(page, true);
      }
      await setHidden(tabs.other, true);
      await ask(tabs.page, "hello");
      await shows(tabs.page, "ready", "hello", /: hello$/);
      await setHidden(tabs.other, false);
      await shows(tabs.other, "ready", "hello", /: hello$/);
    });

    test("the sidebar lists, searches and renames a user's own chats, and a vote stays", async () => {
      await using tabs = await openTabs();
      const { page } = tabs;
      const lists = (...titles: string[]): Promise<unknown> =>
        until(
          titles.join(),
          async () => (await page.locator("nav a").allTextContents()).join() === titles.join(),
        );
      await ask(page, "About lanterns");
      await shows(page, "ready", /lanterns/, /lanterns/);
      await press(page, "New chat");
      await shows(page, "ready");
      await ask(page, "What is the weather in Lisbon?");
      await shows(page, "ready", /Lisbon/, /°C\.$/);
      await press(page, "Good");
      await page.getByRole("button", { name: "Good", pressed: true }).waitFor();
      page.once("dialog", (dialog) => void dialog.accept("Trip"));
      await press(page, "Rename What is the weather in Lisbon?");
      await lists("Trip", "About lanterns");
      await page.reload();
      await page.getByRole("button", { name: "Good", pressed: true }).waitFor();
      await ask(page, "Refund order 42");
      await shows(page, "ready", /Lisbon/, /Lisbon/, /42/, "Approve");
      await expectAccessible(page, "chat-example");
      await page.getByLabel("Search chats").fill("lanterns");
      await lists("About lanterns");

      await using stranger = await open(page.url());
      await stranger.page.getByText("Ask something").waitFor();
      await stranger.page.getByText("No chats yet.").waitFor();
    });

    test("deleting a chat in the middle of an answer stops the model and leaves no word", async () => {
      await using tabs = await openTabs();
      const isStored = (): boolean =>
        [...fileContents(`${folder.path}/chat-data`).values()].some((bytes) => bytes.includes("teapots"));
      const before = application.count("aborted");
      await ask(tabs.page, "count to 5 teapots");
      await shows(tabs.both, "streaming", /teapots/, "1 2");
      expect(isStored()).toBe(true);
      tabs.other.once("dialog", (dialog) => void dialog.accept());
      await press(tabs.other, "Delete count to 5 teapots");
      await until("the model is aborted", () => application.count("aborted") === before + 1);
      await shows(tabs.both, "ready");
      for (const page of tabs.both) await page.getByText("No chats yet.").waitFor();
      await until("no file has the word", () => !isStored());
    });
  },
);
