import { afterAll, describe, expect, test } from "bun:test";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import type { Page, Route } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { SearchResponseSchema } from "../../src/gen/converge/ledger/v1/search_pb.ts";
import { firstToken } from "../access/guarded-server.ts";
import { startServerProcess } from "../support/server-process.ts";
import { span } from "./agent-run.ts";
import { expectAccessible, lacksChromium, type Tab, until, useChromium } from "./browser.ts";

const open = useChromium();
const server = await startServerProcess({ flags: ["--auth", "always"] });
afterAll(() => server[Symbol.asyncDispose]());
const adminToken = await firstToken(server);
const client = createLedgerClient({ url: server.url, token: adminToken });

async function openSearch(query: string, token = adminToken, url = server.url): Promise<Tab> {
  const tab = await open(`${url}/console/search?${query}`);
  await tab.page.getByLabel("Token").fill(token);
  await tab.page.keyboard.press("Enter");
  return tab;
}

const says = (page: Page, hasText: string | RegExp): Promise<void> =>
  page.getByRole("status").filter({ hasText }).waitFor();
const click = (page: Page, name: string): Promise<void> => page.getByRole("link", { name }).click();
const rows = (page: Page): Promise<string[]> => page.locator("tbody tr").allInnerTexts();
const queryOf = (page: Page): object => Object.fromEntries(new URL(page.url()).searchParams);

async function exportSpans(): Promise<void> {
  const attributesOf = (values: Record<string, string>): object[] =>
    Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));
  const calls: [name: string, statusCode: number, attributes: Record<string, string>][] = [
    // A hit of this size comes without its payload.
    ["pay", 2, { "gen_ai.operation.name": "execute_tool", input: "x ".repeat(40_000) }],
    ["look up", 0, { "gen_ai.operation.name": "execute_tool" }],
    ["chat", 2, { "gen_ai.request.model": "large", "gen_ai.usage.input_tokens": "1200" }],
    ["chat", 0, { "gen_ai.request.model": "small", "gen_ai.usage.input_tokens": "34" }],
  ];
  const spans = calls.map(([name, code, attributes], index) => ({
    ...span(index + 2, 1, name, 0, 1250),
    status: { code },
    attributes: attributesOf({ ...attributes, "gen_ai.conversation.id": "chat-7" }),
  }));
  const resource = { attributes: attributesOf({ "service.name": "billing" }) };
  const answer = await fetch(`${server.url}/v1/traces`, {
    method: "POST",
    headers: { authorization: `Bearer ${adminToken}`, "content-type": "application/json" },
    body: JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans }] }] }),
  });
  expect(answer.status).toBe(200);
}

describe.skipIf(lacksChromium)("the search page (needs Chromium)", () => {
  test("shows a correction before the hit that it has replaced", async () => {
    await client.append("hosts", "db", "It runs on alder.");
    await client.append("hosts", "db", "It has moved.", { causes: ["hosts@1"] });
    await using tab = await openSearch("context=hosts&q=alder");
    await tab.page.locator(".hits > li").nth(1).getByRole("link", { name: "Replaced by hosts@2" }).waitFor();
    expect(await tab.page.locator(".hit-neighbour").allTextContents()).toEqual(["It has moved."]);
  });

  test("marks all forms of a word, as text, between neighbours, and returns to the hit", async () => {
    const texts = ["Good morning", "", "I bought <img src=x>\u202e with INV-4711", "Thank you"];
    for (const content of texts) await client.append("chats/a&b", "message", content);
    await using tab = await openSearch("prefix=chats/*");
    const { page } = tab;
    await page.getByLabel("Words").fill("buy the 4711");
    await page.keyboard.press("Enter");
    await says(page, "1 in total");
    const hit = page.locator(".hits > li").first();
    expect(await hit.locator("mark").allTextContents()).toEqual(["bought", "4711"]);
    expect(await hit.innerText()).toMatch(/Good morning[^]*<img src=x>\\u202e with[^]*Thank you/);
    expect(await hit.getByRole("link", { name: "Why" }).getAttribute("href")).toBe(
      "/console/why/3/chats%2Fa%26b",
    );
    expect(await hit.locator(".hit-place").getAttribute("href")).toMatch(
      /^\/console\/c\/chats%2Fa%26b\?words=.+#3$/,
    );
    await page.getByRole("button", { name: "Add a filter" }).click();
    await expectAccessible(page, "search");

    await hit.getByRole("link", { name: "Entry 3" }).click();
    await page.getByRole("button", { name: "Evidence", exact: true }).waitFor();
    await page.goBack();
    await hit.locator("a:focus", { hasText: "Entry 3" }).waitFor();
    await click(page, "Only the exact phrase");
    await says(page, "No entry matches");
    expect(await page.getByRole("region", { name: "Totals" }).count()).toBe(0);
    await page.goBack();
    await hit.waitFor();
    expect(await page.getByLabel("Words").inputValue()).toBe("buy the 4711");

    // The top bar has no second control of that name.
    await page.getByRole("combobox", { name: "Period" }).selectOption("typed");
    await page.getByLabel("From (UTC)").fill("last tuesday");
    await page.keyboard.press("Enter");
    await page.locator("[name=since]:invalid").waitFor();
    expect(queryOf(page)).not.toHaveProperty("since");
  });

  test("answers questions about spans by clicks", async () => {
    await exportSpans();
    await using tab = await openSearch("");
    const { page } = tab;
    await page.getByRole("link", { name: "Count all entries" }).waitFor();
    expect(await page.getByRole("region", { name: "Totals" }).count()).toBe(0);
    await page.goto(
      `${server.url}/console/search?step.kind=tool&step.status=error&since=30d&group_by=step.tool`,
    );
    await says(page, /^1 in total/);
    // The span is too large for a hit, so its duration comes with a further request.
    await page.locator(".hits > li", { hasText: "1.25 s" }).waitFor();
    await page.locator(".hit-place", { hasText: "pay" }).waitFor();
    expect(await rows(page)).toEqual(["pay\t\n1"]);
    expect(await page.locator(".hits > li").innerText()).toMatch(
      /^pay\s+error\s+1.25 s\s[^]*pay failed: [^]*Conversation otel\/billing\/chat-7/,
    );
    await click(page, "Remove Status: error");
    await says(page, /^2 hits/);

    await page.goto(
      `${server.url}/console/search?step.kind=model&since=30d&sum=step.total_tokens&group_by=day,step.model`,
    );
    await says(page, "1,234 in total");
    expect((await rows(page)).map((row) => row.slice(10))).toEqual(["\tlarge\t1,200", "\tsmall\t34"]);
    await page.goto(
      `${server.url}/console/search?step.kind=model&since=30d&sum=step.total_tokens&group_by=day`,
    );
    await says(page, "1,234 in total");
    await page.getByRole("button", { name: "Add a filter" }).click();
    await page.getByRole("combobox", { name: "Field" }).selectOption({ label: "Model" });
    await page.getByRole("form", { name: "New filter" }).getByRole("link", { name: "small" }).click();
    await says(page, /^34 in total/);
    await page.getByText("Values as a table").click();
    expect(await rows(page)).toEqual([expect.stringMatching(/^\d{4}-\d\d-\d\d\t34$/)]);
  });

  test("turns pages without counting again, and narrows the time by a bar", async () => {
    for (let index = 0; index < 25; index += 1) {
      const metadata = { time: `2024-03-0${index < 22 ? 1 : 3}T10:${10 + index}:00Z` };
      await client.append("orders", "order", { price: index }, { metadata });
    }
    await using tab = await openSearch("context=orders&time=meta.time&since=2024-02-29&until=2024-03-05");
    const { page } = tab;
    await says(page, "25 in total");
    await page.getByRole("button", { name: "Add a filter" }).click();
    await page.getByRole("combobox", { name: "Field" }).selectOption("json.price");
    await page.getByRole("combobox", { name: "Comparison" }).selectOption(">");
    await page.getByLabel("Value", { exact: true }).fill("9");
    await page.keyboard.press("Enter");
    await says(page, "15 in total");
    await page.getByRole("link", { name: "Remove json.price>9" }).click();
    await says(page, "25 in total");
    const counts: string[] = [];
    page.on("request", (request) => request.url().includes("/v1/count") && counts.push(request.url()));
    await click(page, "Next page");
    await says(page, "5 more hits");
    await page.getByLabel("Add up").selectOption("json.price");
    await says(page, "300 in total");
    expect(counts).toHaveLength(1);

    await page.getByRole("button", { name: "2024-03-04: 0" }).focus();
    await page.keyboard.press("ArrowLeft");
    await page.keyboard.press("Enter");
    await says(page, "69 in total");
    await says(page, /^3 hits/);
    await page.locator("[role=status]:focus").waitFor();
    const range = { since: "2024-03-03", until: "2024-03-04" };
    expect(queryOf(page)).toEqual({ context: "orders", time: "meta.time", sum: "json.price", ...range });
    await page.getByRole("button", { name: "2024-03-03 10:00: 69" }).waitFor();
    await page.mouse.move(0, 0);
    await page.getByText("Mar 3, UTC").waitFor();
    await page.goBack();
    await says(page, "5 more hits");
  });

  test("shows hits before the count, cancels the count, pauses it at its bound, and names gaps", async () => {
    // The server cuts an answer after 10,000 groups.
    for (let entry = 0; entry < 22; entry += 1)
      await client.append("wide", "ids", { id: Array.from({ length: 1000 }, (_, at) => entry * 1000 + at) });
    await using tab = await openSearch("context=none");
    const { page } = tab;
    await says(page, "No entry matches");
    const held: Route[] = [];
    await page.route("**/v1/count?*", (route) => void held.push(route));
    await page.route("**/Search", async (route) => {
      const answer = fromBinary(SearchResponseSchema, await (await route.fetch()).body());
      const body = Buffer.from(toBinary(SearchResponseSchema, { ...answer, gaps: ["the index lags"] }));
      await route.fulfill({ body, contentType: "application/proto" });
    });
    await page.goto(`${server.url}/console/search?context=wide`);
    await says(page, "The first 20 hits");
    await says(page, /not searched.*the index lags/);
    await until("the count has begun", () => held.length === 1);
    const cancelled = page.waitForEvent("requestfailed", (request) => request === held[0]?.request());
    await page.getByLabel("Group", { exact: true }).selectOption("json.id");
    await cancelled;

    const pass = async (part: number, gaps: string[]): Promise<void> => {
      await until("the next part is asked for", () => held.length === part + 1);
      const url = held[part]?.request().url() ?? "";
      const answer = await fetch(url, { headers: { authorization: `Bearer ${adminToken}` } });
      await held[part]?.fulfill({ json: { ...((await answer.json()) as object), gaps } });
    };
    await pass(1, ["node n-1 did not answer"]);
    await says(page, "Counting… 10 so far");
    await pass(2, []);
    await says(page, /^Incomplete.* 20 so far/);
    expect(held).toHaveLength(3);
    await page.getByRole("button", { name: "Continue counting" }).click();
    await pass(3, []);
    await says(page, "22 in total");
    await page.getByText("The largest 20 of 22,000 groups").waitFor();
    await says(page, /not counted.*node n-1 did not answer/);
  });

  test("downloads what a narrow token may read, with its cookie and below the path of a proxy", async () => {
    for (const id of ["team/a", "team/b", "other/c"]) await client.append(id, "task", { state: "a&b" });
    await client.append("team/a", "task", { state: "done" });
    await client.erase("team/b", 1);
    const { token } = await client.access.issue("reader", ["read:team/*"]);
    using proxy = Bun.serve({
      ...{ hostname: "127.0.0.1", port: 0 },
      async fetch(request) {
        const { pathname, search } = new URL(request.url);
        if (!pathname.startsWith("/ledger/")) return new Response(null, { status: 404 });
        const { method, headers } = request;
        const body = method === "GET" ? null : await request.bytes();
        const url = server.url + pathname.slice("/ledger".length) + search;
        return await fetch(url, { method, headers, body, decompress: false });
      },
    });
    await using tab = await openSearch("json.state=a%26b&utm=x", token, `${proxy.url.origin}/ledger`);
    const { page } = tab;
    await says(page, /^1 hit,/);
    await says(page, /^1 in total/);
    const download = async (name: string): Promise<string[]> => {
      const [file] = await Promise.all([page.waitForEvent("download"), click(page, name)]);
      return (await Bun.file(await file.path()).text()).trim().split(/\r?\n/);
    };
    expect((await download("JSON Lines")).map((line) => JSON.parse(line) as unknown)).toMatchObject([
      { contextId: "team/a", json: { state: "a&b" } },
    ]);
    expect(await download("CSV")).toEqual([
      "context,sequence,time,key,by,json.state,payload,metadata",
      expect.stringMatching(/^team\/a,1,.*,a&b,/),
    ]);
  });
});
