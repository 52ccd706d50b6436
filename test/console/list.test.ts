import { afterAll, describe, expect, test } from "bun:test";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import type { Page } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import {
  CountConversationsResponseSchema,
  ListConversationsRequestSchema,
  ListConversationsResponseSchema,
  RowsBehindSchema,
} from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { sampleOf, storeSample } from "../recordings/samples.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const said = (content: string) => ({ key: "messages", payload: { role: "user", content } });
const follow = (page: Page, name: string): Promise<void> =>
  page.getByRole("link", { name, exact: true }).press("Enter");
const hasRows = (page: Page, rows: number): Promise<unknown> =>
  until(`the list has ${rows} rows`, async () => (await page.locator(".row-title a").count()) === rows);

async function search(page: Page, text: string): Promise<void> {
  await page.getByRole("searchbox", { name: "Search" }).fill(text);
  await page.keyboard.press("Enter");
}

describe.skipIf(lacksChromium)("the list of conversations (needs Chromium)", () => {
  test("when empty, has real paths, names senders, and gives way to the first conversation", async () => {
    await using tab = await open(server.url);
    const { page } = tab;
    await page.getByText(`${await builtExecutable()} demo`).waitFor();
    await page.getByText(/^pip install '\/.*\[langgraph\]'$/).waitFor();
    await page.getByText(`LedgerSaver("${server.url}")`).waitFor();
    await page
      .getByText(`OTEL_SERVICE_NAME=my-agent export OTEL_EXPORTER_OTLP_ENDPOINT=${server.url}`)
      .waitFor();
    await page.getByText("export OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT=10000").waitFor();
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await page.getByRole("button", { name: "Copy the command" }).press("Enter");
    await page.getByText("Copied").waitFor();
    expect(await page.evaluate<string>("navigator.clipboard.readText()")).toBe(
      `curl -d '{"role":"user","content":"Hello"}' '${server.url}/v1/contexts/demo/entries?key=messages'`,
    );
    await client.append("notes/1", "facts", "hello");
    await page.getByRole("region", { name: "Senders" }).getByText("no known format").first().waitFor();
    await expectAccessible(page, "empty");
    await client.append("demo", said("<b>Hello\u202e"));
    await page.getByRole("link", { name: "<b>Hello\\u202e" }).waitFor();
  });

  test("takes an old address, fits twelve rows, loads more, sorts, and returns to the row", async () => {
    await Promise.all(
      Array.from({ length: 27 }, (_, at) => client.append(`many/${at}`, said(`Hello ${at}?`))),
    );
    await using tab = await open(`${server.url}/console/conversations?prefix=many/&source=plain`);
    const { page } = tab;
    await hasRows(page, 25);
    expect(await page.getByLabel("Period").inputValue()).toBe("all");
    expect(await page.getByPlaceholder(/user/i).count()).toBe(1);
    expect((await page.locator("tbody tr").nth(12).boundingBox())?.y).toBeLessThanOrEqual(900);
    expect((await page.locator("tbody tr").first().locator("td").allInnerTexts()).slice(-2)).toEqual([
      "–",
      "–",
    ]);
    await follow(page, "Cost");
    await page.locator("[aria-sort] a:focus").waitFor();
    await page.getByRole("button", { name: "Load more conversations" }).press("Enter");
    await hasRows(page, 27);

    await page.locator(".row-title a").nth(25).press("ArrowDown");
    await page.keyboard.press("Enter");
    await page.locator(".message").waitFor();
    await page.goBack();
    await page.locator("tbody tr:last-child a:focus").waitFor();

    await follow(page, "Remove Source: Plain messages");
    await page.getByLabel("Agent").selectOption("many");
    expect(new URL(page.url()).search).toBe("?prefix=many%2F&during=all&sort=cost&agent=many");
    await page.goto(`${server.url}/console/conversations?during=yesteryear`);
    await page.getByRole("alert").getByText("yesteryear").waitFor();
  });

  test("counts all on request, where the quick count is a lower bound", async () => {
    await using tab = await open("about:blank");
    const { page } = tab;
    const bound = { count: 400, atLeast: true };
    const quick = create(CountConversationsResponseSchema, {
      all: bound,
      failed: bound,
      waiting: bound,
      flagged: bound,
    });
    const body = Buffer.from(toBinary(CountConversationsResponseSchema, quick));
    await page.route(
      /CountConversations/,
      (route) => route.fulfill({ contentType: "application/proto", body }),
      { times: 1 },
    );
    await page.goto(`${server.url}/console/conversations?prefix=many/`);
    await page.getByRole("link", { name: "All at least 400" }).waitFor();
    await expectAccessible(page, "lower-bounds");
    await page.getByRole("button", { name: "Count all" }).press("Enter");
    await page.getByRole("link", { name: "All 27", exact: true }).waitFor();
  });

  test("polls for recent rows, says that they are behind, and asks until they are not", async () => {
    await using tab = await open(`${server.url}/console/conversations?prefix=many/`);
    const { page } = tab;
    await hasRows(page, 25);
    let isBehind = true;
    await page.route(/ListConversations/, async (route) => {
      const request = fromBinary(
        ListConversationsRequestSchema,
        route.request().postDataBuffer() ?? Buffer.of(),
      );
      const answer = fromBinary(ListConversationsResponseSchema, await (await route.fetch()).body());
      if (request.allowStale && isBehind) answer.behind = create(RowsBehindSchema, { changed: 2 });
      const body = Buffer.from(toBinary(ListConversationsResponseSchema, answer));
      await route.fulfill({ contentType: "application/proto", body });
    });
    await client.append("notes/1", "facts", "a change");
    const notice = page.getByText("Running chats may be a few seconds behind");
    await notice.waitFor();
    isBehind = false;
    await notice.waitFor({ state: "detached" });
  });

  test("opens with recent rows if the exact ones are not ready", async () => {
    await client.append("recent", said("Is it ripe?"));
    await client.conversations();
    await using tab = await open(`${server.url}/console/usage`);
    const { page } = tab;
    await page.route(/ListConversations/, async (route) => {
      const request = fromBinary(
        ListConversationsRequestSchema,
        route.request().postDataBuffer() ?? Buffer.of(),
      );
      if (request.allowStale) return await route.continue();
      const backlog = create(ListConversationsResponseSchema, {
        nextPageToken: "later",
      });
      const body = Buffer.from(toBinary(ListConversationsResponseSchema, backlog));
      await route.fulfill({ contentType: "application/proto", body });
    });
    await page.goto(`${server.url}/console/`);
    await page.locator(".row-title a").or(page.getByText("None was found so far")).first().waitFor();
    expect(await page.getByText("None was found so far").count()).toBe(0);
  });

  test("shows other times if the period has nothing, and keeps the period across tabs", async () => {
    const [id, sample] = sampleOf({ scenario: "approval", name: "one-of-two" });
    const untilInterrupt = sample.get(id)?.slice(0, 14) ?? [];
    await storeSample(server.url, new Map([[id, untilInterrupt]]));
    await using tab = await open(`${server.url}/console/conversations?during=2020-01&prefix=${id}`);
    const { page } = tab;
    await page.getByText("These conversations are from other times.").waitFor();
    await follow(page, "Show all time");
    await follow(page, "Failed 0");
    await page.getByText("No conversation matches.").waitFor();
    await follow(page, "Waiting 1");
    await page.getByText(/^Waits for /).waitFor();
    await expectAccessible(page, "conversations");

    await page.getByLabel("Period").selectOption({ label: "Other days…" });
    await page.getByLabel("First day").fill("2020-02-01");
    await page.getByLabel("Last day").fill("2020-02-29");
    await page.getByRole("button", { name: "Choose" }).press("Enter");
    await follow(page, "More");
    await page.getByRole("region", { name: "Senders" }).getByText("LangGraph").first().waitFor();
    expect(await page.getByRole("link", { name: "Cluster" }).count()).toBe(0);
    await expectAccessible(page, "more");
    await follow(page, "Conversations");
    expect(new URL(page.url()).search).toBe("?during=2020-02-01..2020-03-01");
  });

  test("is narrowed by words, opens the message, and offers a person first", async () => {
    const metadata = { user: "C-1042" };
    await client.appendBatch("shop/1", [
      { ...said("Good morning"), metadata },
      { ...said("My kettle leaks."), metadata },
    ]);
    await client.append("stock/1", "facts", "kettle");
    await using tab = await open(`${server.url}/console/verify`);
    const { page } = tab;
    await search(page, "kettles");
    await page.locator(".row-outcome", { hasText: "user: My kettle leaks." }).locator("mark").waitFor();
    await page.getByText("Found in 1 conversation").waitFor();
    await page.getByRole("link", { name: "1 in other entries" }).waitFor();
    await expectAccessible(page, "found");
    await follow(page, "1 in other entries");
    await page.getByText("1 hit, best first").waitFor();
    expect(await page.locator(".hit-place").allInnerTexts()).toEqual(["stock/1"]);
    await page.goBack();
    await follow(page, "Good morning");
    await page.locator(".message:focus", { hasText: "My kettle leaks." }).waitFor();

    await page.keyboard.type("/C-1042\n");
    await page.getByRole("link", { name: "Person C-1042" }).waitFor();
    await follow(page, "Their conversations");
    await page.getByRole("link", { name: "Remove User: C-1042" }).waitFor();
    await hasRows(page, 1);
  });
});
