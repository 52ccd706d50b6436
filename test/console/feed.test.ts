import { Database } from "bun:sqlite";
import { afterAll, describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { observeEntries } from "../../scripts/bench/measure/shown-entries.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { firstToken } from "../access/guarded-server.ts";
import { withEntryTable } from "../store/entry-table.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";
import { choose, openFinder } from "./chat-menus.ts";

const open = useChromium();
const server = await startServerProcess();
const client = createLedgerClient({ url: server.url });
afterAll(() => server[Symbol.asyncDispose]());

const facts = (count: number) =>
  Array.from({ length: count }, (_, step) => ({ key: "facts", payload: { step } }));
const shown = async (page: Page): Promise<number[]> =>
  (await page.locator(".sequence").allTextContents()).map(Number);
const link = (page: Page, sequence: number) => page.locator(`.sequence[href*="/e/${sequence}/"]`);
const press = (page: Page, name: string) => page.getByText(name, { exact: true }).press("Enter");
const status = (page: Page, text: string) =>
  page.locator("[role=status]", { hasText: new RegExp(`^${text} ?$`) }).waitFor();
const alert = (page: Page, hasText: string) =>
  page.locator(".feed-tools > [role=alert]", { hasText }).waitFor();
const shows = (page: Page, due: number[]) =>
  until(`${due.join()} are shown`, async () => expect(await shown(page)).toEqual(due) ?? true);
const hide = (page: Page, value: boolean) =>
  page.evaluate(`Object.defineProperty(document, "hidden", { value: ${value}, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"))`);

async function enter(page: Page, label: string, text: string): Promise<void> {
  const field = page.getByLabel(label, { exact: true });
  await field.fill(text);
  await field.press("Enter");
}

describe.skipIf(lacksChromium)("the page of a context (needs Chromium)", () => {
  test("follows a conversation, as such and as a table, and pauses while it is read", async () => {
    const id = "agents/support/42";
    await using tab = await open(`${server.url}/console/c/${id}`);
    const { page } = tab;
    await page.getByText("no entries yet").waitFor();
    const turn = [
      { key: "messages", payload: { role: "user", content: "Where is order 1042? It was due on Monday." } },
      { key: "facts", payload: { order: 1042, state: "shipped", depot: "Oslo", delayDays: 2 } },
      {
        key: "messages",
        payload: {
          role: "assistant",
          content: "It left the depot in Oslo this morning, two days late, and arrives tomorrow before noon.",
        },
      },
    ];
    await client.appendBatch(id, [...turn, ...turn]);
    await choose(page, "Show entry numbers");
    await shows(page, [1, 2, 3, 4, 5, 6]);
    await expectAccessible(page, "context-conversation");
    await choose(page, "Show as table");
    await page.getByLabel("Unfold entry 5").press("Enter");
    await client.appendBatch(id, Array.from({ length: 4 }, () => turn).flat());
    await status(page, "paused 12 new");
    await shows(page, [6, 5, 4, 3, 2, 1]);
    await expectAccessible(page, "context");
    await press(page, "Unfold all");
    await page.locator(".unfolded").nth(5).waitFor();
    await press(page, "Fold all");
    await link(page, 18).waitFor();
    await link(page, 18).focus();
    await status(page, "paused");

    await press(page, "Show as conversation");
    await client.appendBatch(id, Array.from({ length: 4 }, () => turn).flat());
    await link(page, 30).waitFor();

    const span = { traceId: "a".repeat(32), spanId: "b".repeat(16), name: "look up the order" };
    await client.append(id, "traces", {
      ...span,
      startTimeUnixNano: "1798000000000000000",
      endTimeUnixNano: "1798000001000000000",
    });
    await openFinder(page);
    await enter(page, "Key", "traces");
    await page.locator(".span-row", { hasText: span.name }).waitFor();
  });

  test("jumps, scrolls both ways, searches and filters", async () => {
    await client.append("long", "notes", "a Needle");
    for (let batch = 0; batch < 6; batch++) await client.appendBatch("long", facts(1000));
    const { entry } = await client.append("long", "notes", "another needle");
    await using tab = await open(`${server.url}/console/c/long#3000`);
    const { page } = tab;
    const marked = (sequence: number) =>
      page.locator(`[aria-current=true] [aria-label$=" ${sequence}"][aria-expanded=true]:focus`).waitFor();
    await marked(3000);
    const observed = await observeEntries(page);
    for (const [down, sequence] of [
      [1500, 2800],
      [-1500, 3100],
    ] as const)
      await until(`${sequence} is reached`, async () => {
        await page.mouse.wheel(0, down);
        return (await shown(page)).includes(sequence);
      });
    expect(await observed()).toMatchObject({ missed: 0, doubled: 0, rowsMax: 200 });

    await enter(page, "Jump to (UTC)", "1,000");
    await marked(1000);
    const place = `document.querySelector('.sequence[href*="/1040/"]')`;
    const top = await page.evaluate<number>(
      `${place}.scrollIntoView({ block: "center" }); dispatchEvent(new WheelEvent("wheel", { deltaY: -1 })); ${place}.getBoundingClientRect().top`,
    );
    await link(page, 1100).waitFor();
    expect((await link(page, 1040).boundingBox())?.y).toBeCloseTo(top, -1);

    await enter(page, "Jump to (UTC)", "soon");
    await alert(page, "a sequence like 17");
    await enter(page, "Jump to (UTC)", "2001-01-01 12:00");
    await marked(1);
    await enter(page, "Jump to (UTC)", new Date(entry.time.getTime() + 1).toISOString());
    await marked(6002);
    await enter(page, "Jump to (UTC)", "7000");
    await alert(page, "no entry 7000");
    await enter(page, "Find", "NEEDLE");
    await page.getByText("Searched 5,000 of 6,002").waitFor();
    await shows(page, [6002]);
    await press(page, "Continue");
    await shows(page, [6002, 1]);
    await client.erase("long", 1);
    await shows(page, [6002]);
    await page.getByLabel("Find").fill("");
    await enter(page, "Key", "converge-ledger/erasure");
    await shows(page, [6003]);
  });

  test("finds a match far back as it is displayed, and returns to it from its entry", async () => {
    await client.append("far", "facts", { rare: 1 });
    for (let batch = 0; batch < 11; batch++) await client.appendBatch("far", facts(1000));
    await using tab = await open(`${server.url}/console/c/far?search=${encodeURIComponent('"rare": 1')}`);
    const { page } = tab;
    await press(page, "Find the next match");
    await link(page, 1).press("Enter");
    await page.getByRole("heading", { name: "Entry 1" }).waitFor();
    await page.goBack();
    await shows(page, [1]);
    await enter(page, "Jump to (UTC)", "2026-02-31");
    await alert(page, "a sequence like 17");
    await enter(page, "Jump to (UTC)", "0:00");
    await page.getByText("a sequence like 17").waitFor({ state: "detached" });
  });

  test("appends a note, exports, and holds no stream while hidden", async () => {
    const [id, key] = ["-it's $HOME/entries", "-<b>&"];
    await client.appendBatch(id, [{ key, payload: '{"n":12345678901234567890}' }, ...facts(1)]);
    await using tab = await open(`${server.url}/console/c/${encodeURIComponent(id)}`);
    const { page } = tab;
    await press(page, "Append a note");
    await page.getByLabel("Note", { exact: true }).fill("Checked by hand");
    await enter(page, "Key of the note", key);
    await page.getByText("Appended as entry 3").waitFor();
    await enter(page, "Key", key);
    await shows(page, [3, 1]);
    await press(page, "Export");
    const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Download JSON lines")]);
    expect(await Bun.file(await download.path()).text()).toMatch(
      /^\{"sequence":1,.*12345678901234567890.*\n.*by hand.*\n$/,
    );
    const command = await page.locator("code", { hasText: "ledger get" }).innerText();
    const printed =
      await Bun.$`bash -c ${command.replace("converge-ledger", '"$0"')} ${await builtExecutable()}`.text();
    expect(printed.match(/^\d+/gm)?.join()).toBe("3,1");
    await expectAccessible(page, "context-tools");

    await Promise.all([
      page.waitForEvent("requestfailed", (request) => request.url().endsWith("/Watch")),
      hide(page, true),
    ]);
    await client.append(id, key, "while hidden");
    await client.erase(id, 1);
    await hide(page, false);
    await shows(page, [4, 3]);
    await page.goBack();
    await page.getByText("while hidden").waitFor();
    await client.erase(id, "all");
    await page.locator("tr", { hasText: /^4.*erased/i }).waitFor();
  });

  test("shows each entry once through a crash, bounds large ones, and tells of damage and of another history", async () => {
    await using first = await startServerProcess();
    const { data, httpPort, url } = first;
    const writer = createLedgerClient({ url, retryMs: 120_000, onRetry: () => {} });
    await writer.appendBatch("busy", facts(5));
    await using tab = await open(`${url}/console/c/busy`);
    const { page } = tab;
    await status(page, "live");
    const observed = await observeEntries(page);
    const write = async (): Promise<void> => {
      for (let batch = 0; batch < 15; batch++) await writer.appendBatch("busy", facts(20));
    };
    await write();
    const writing = write();
    await first.kill();
    await status(page, "not live");
    {
      using file = new Database(`${data}/ledger.db`, { readwrite: true });
      withEntryTable(file, () =>
        file.run("DELETE FROM entry WHERE sequence = 3 AND key = CAST('facts' AS BLOB)"),
      );
    }
    await using second = await startServerProcess({ data, httpPort });
    await writing;
    await link(page, 605).waitFor();
    expect(await observed()).toEqual({ seen: 605, missed: 0, doubled: 0, rowsMax: 200 });

    for (let count = 0; count < 5; count++) await writer.append("busy", "documents", "word".repeat(2 ** 20));
    await link(page, 610).waitFor();
    expect((await shown(page)).length).toBeLessThanOrEqual(3);
    await enter(page, "Jump to (UTC)", "4");
    await alert(page, "left out: entry 3.");
    expect((await shown(page)).slice(-4)).toEqual([5, 4, 2, 1]);

    await second.kill();
    await using third = await startServerProcess({ httpPort });
    await alert(page, "was replaced");
    await createLedgerClient({ url: third.url }).appendBatch("busy", facts(2));
    await shows(page, [2, 1]);
  });

  test("saves no download that breaks off, and appends a note once that is sent again", async () => {
    await using first = await startServerProcess();
    const writer = createLedgerClient({ url: first.url });
    for (let batch = 0; batch < 6; batch++) await writer.appendBatch("cut", facts(1000));
    await first.kill();
    {
      using file = new Database(`${first.data}/ledger.db`, { readwrite: true });
      withEntryTable(file, () => file.run("DELETE FROM entry WHERE sequence = 5500"));
    }
    await using second = await startServerProcess({ data: first.data });
    await using tab = await open(`${second.url}/console/c/cut`);
    const { page } = tab;
    await press(page, "Export");
    await press(page, "Download JSON lines");
    await page.getByText("nothing was saved").waitFor();

    // The note is stored, but a proxy answers with a refusal.
    await page.route(
      /\/Append\w*$/,
      async (route) => {
        const request = route.request();
        await fetch(request.url(), {
          method: "POST",
          headers: request.headers(),
          body: request.postDataBuffer(),
        });
        await route.fulfill({ status: 403 });
      },
      { times: 1 },
    );
    await press(page, "Append a note");
    const note = page.getByLabel("Note", { exact: true });
    await note.fill("Checked by hand");
    await press(page, "Append");
    await page.locator("form [role=alert]").waitFor();
    await press(page, "Append");
    expect(await page.getByText("Appended as").textContent()).toContain("6001");
    await note.fill("Checked by hand");
    await press(page, "Append");
    await page.getByText("Appended as entry 6002").waitFor();
  });

  test("offers only what the token may do", async () => {
    await using guarded = await startServerProcess({ flags: ["--auth", "always"] });
    const admin = createLedgerClient({
      url: guarded.url,
      token: await firstToken(guarded),
    });
    for (const id of ["ours", "theirs"]) await admin.append(id, "facts", "hello");
    await using tab = await open(`${guarded.url}/console/c/theirs`);
    const { page } = tab;
    await enter(page, "Token", (await admin.access.issue("reader", ["read:ours"])).token);
    await alert(page, "theirs");
    await status(page, "not live");
    await page.goto(`${guarded.url}/console/c/ours`);
    await press(page, "Export");
    const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Download JSON lines")]);
    expect(await Bun.file(await download.path()).text()).toContain("hello");
    expect(await page.getByText("Append a note").count()).toBe(0);
  });
});
