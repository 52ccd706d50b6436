import { afterAll, describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { releaseTest } from "../support/release-tier.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";
import { choose } from "./chat-menus.ts";
import { longRun, recordings, send, spanIdOf } from "./recorded-traces.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const recorded = recordings["ai 7.1.5, OpenTelemetry"] ?? [];
const failedTrace = `otel/traces/${recorded.at(-1)?.["traceId"] as string}`;
await send(server.url, recorded);

const contextPage = (id: string): string => `${server.url}/console/c/${encodeURIComponent(id)}`;
const shows = (page: Page, place: string, hasText: string | RegExp): Promise<void> =>
  page.locator(place, { hasText }).first().waitFor();
const click = (page: Page, name: string): Promise<void> => page.getByRole("button", { name }).click();
const selected = ".span-row[aria-selected=true]";

async function isInSight(page: Page): Promise<boolean> {
  const [row, tree] = [
    await page.locator(selected).boundingBox(),
    await page.getByRole("tree").boundingBox(),
  ];
  return (
    row !== null && tree !== null && row.y >= tree.y - 1 && row.y + row.height <= tree.y + tree.height + 1
  );
}

describe.skipIf(lacksChromium)("traces in the console (needs Chromium)", () => {
  test("a conversation leads to its traces, to the tool that failed and to the model's messages", async () => {
    await using tab = await open(contextPage("otel/ai7/chat-7"));
    const { page } = tab;
    await choose(page, "Show traces");
    await shows(page, "[role=status]", "All 2 traces of this filter, 1 failed.");
    expect(new URL(page.url()).search).toBe("?service=ai7&conversation=chat-7");
    await shows(page, ".failed-trace", /^invoke_agent small-1ai7.+1 failed[\d.]+ ms30no price6Conversation$/);
    for (const id of ["openai/chat-7", "langgraph/chat-70"]) await client.append(id, "note", "Hello");
    await page.reload();
    await shows(page, ".conversation-links", /conversation:otel\/ai7\/chat-7openai\/chat-7$/);
    await expectAccessible(page, "traces");

    await page.locator(".failed-trace th a").click();
    await shows(page, ".trace-facts", /6 spans30 tokens/);
    await click(page, "1 failed span");
    await shows(page, ".span-failure", "Error: mailbox full");
    await shows(page, "[aria-label=Arguments]", "invoice: 4711");
    await page.getByText("All attributes").click();
    await shows(page, ".span-detail", 'gen_ai.tool.call.id: "call_5"');
    await page.locator(".span-row", { hasText: "chat small-1" }).last().click();
    await shows(page, "[aria-label=Input]", "Then send a reminder to Zoë");
    await shows(page, "[aria-label=Output]", "The mailbox refused the reminder.");
    await shows(page, "[aria-label=Output] + [aria-label=Input]", "Zoë");
    await shows(page, ".span-facts", "Modelsmall-1Tokens15 (10 in, 5 out)");
    expect(await page.locator(".trace-gap").count()).toBe(0);
    await expectAccessible(page, "trace-page");

    await until("the address names the span", () => page.url().endsWith("#4"));
    await page.getByRole("link", { name: "Entry 4 and evidence" }).click();
    await page.goBack();
    await shows(page, "[aria-label=Output]", "The mailbox refused the reminder.");
    await page.getByRole("link", { name: "Show as table" }).click();
    await page.getByRole("link", { name: "Show as trace" }).click();
    await page.getByRole("tree").waitFor();
    expect(page.url()).toContain(encodeURIComponent(failedTrace));
  });

  test("a trace that is no chat has its input, output, error and cost in the list, and its events", async () => {
    const [failed = {}, handled = {}, root = {}] = longRun("4".repeat(32), 3);
    const timeUnixNano = `${BigInt(root["startTimeUnixNano"] as string) + 2_000_000n}`;
    const call = { "gen_ai.operation.name": "chat", "gen_ai.request.model": "house-reader" };
    const tokens = { "gen_ai.usage.input_tokens": 1_000_000, "gen_ai.usage.output_tokens": 0 };
    const exception = {
      "exception.type": "KeyError",
      "exception.message": "total",
      "exception.stacktrace": "Traceback\n  in read_total",
    };
    const events = [
      { name: "<i>cache</i> miss", timeUnixNano, attributes: { key: "<b>17</b>" } },
      { name: "exception", timeUnixNano, attributes: exception },
    ];
    const spans = [
      { ...failed, attributes: call, status: { code: 2, message: "overloaded" } },
      { ...handled, attributes: { ...call, ...tokens } },
      { ...root, attributes: { "input.value": "<b>17</b>.pdf", "output.value": '{"total":118.5}' }, events },
    ];
    await send(server.url, spans, "jobs/otel/");
    await using tab = await open(`${server.url}/console/traces?prefix=jobs/otel/`);
    const { page } = tab;
    await shows(
      page,
      ".trace-excerpts",
      'Input <b>17</b>.pdfOutput {"total": 118.5}Error call 1: overloaded',
    );
    await shows(page, ".failed-trace", "no price");
    await client.prices.set("house-reader", { input: 2, output: 8 });
    await page.reload();
    await shows(page, ".failed-trace [title='1 of 2 calls has no tokens']", "about $2.00 or more");
    await page.locator(".trace-error").waitFor();
    await expectAccessible(page, "trace-excerpts");

    await page.locator(".trace-error").click();
    await shows(page, selected, "call 1");
    await page.locator(".span-row", { hasText: "long run" }).click();
    await page.locator(".span-event summary", { hasText: "+2 ms <i>cache</i> miss" }).click();
    await shows(page, ".span-event", 'key: "<b>17</b>"');
    await page.locator(".span-event summary", { hasText: "exception KeyError: total" }).click();
    expect(await page.locator(".event-stack").innerText()).toBe("Traceback\n  in read_total");
    await expectAccessible(page, "span-events");
  });

  releaseTest("a trace of 10,000 spans is whole, and has few rows in the page", async () => {
    await send(server.url, longRun("1".repeat(32), 10_000, [7, 9876]), "large/otel/");
    await using tab = await open(`${contextPage(`large/otel/traces/${"1".repeat(32)}`)}#5555`);
    const { page } = tab;
    await shows(page, ".trace-facts", "10,000 spans");
    await shows(page, selected, "call 5555");
    await until("the span of the address is in sight", () => isInSight(page));
    expect(await page.locator(".span-row").count()).toBeLessThan(50);
    expect(await page.locator(".trace-gap").count()).toBe(0);

    await click(page, "Fold all");
    await click(page, "2 failed spans");
    await shows(page, ".span-failure", "refused 7");
    await click(page, "Failure 1 of 2");
    await shows(page, selected, "call 9876");
    await until("the failure is in sight", () => isInSight(page));
    const keys = [
      ["ArrowLeft", "step 9880"],
      ["ArrowLeft", "9 folded, 1 failed"],
      ["ArrowDown", "step 9890"],
      ["ArrowRight", /step 9890 (?!.*folded)/],
      ["ArrowRight", "call 9881"],
      ["Home", "long run"],
      ["End", "call 9999"],
    ] as const;
    for (const [key, row] of keys) {
      await page.getByRole("tree").press(key);
      await shows(page, selected, row);
    }
    await page.getByLabel("Filter spans").fill("call 432");
    await shows(page, ".span-axis", "19 of 10,000 spans match");

    await page.setViewportSize({ width: 375, height: 667 });
    await click(page, "2 failed spans");
    await until("the detail is in sight on a phone", async () => {
      const box = await page.locator(".span-detail").boundingBox();
      return box !== null && box.y < 500;
    });
  });

  test("a trace grows, shows its logs, and says what is missing", async () => {
    const traceId = "2".repeat(32);
    const contextId = `live/otel/traces/${traceId}`;
    const spans = longRun(traceId, 20);
    await send(server.url, spans.slice(0, 9), "live/otel/");
    await using tab = await open(contextPage(contextId));
    const { page } = tab;
    await shows(page, ".trace-gap", /1 parent span is missing .* 9 spans stand at the top level/);
    const live = page.getByRole("status").getByText("live", { exact: true });
    await live.waitFor();
    const log = {
      traceId,
      spanId: spanIdOf(3),
      severityNumber: 17,
      timeUnixNano: "5",
      body: "<b>disk full</b>",
    };
    await send(server.url, [...spans.slice(9), log], "live/otel/");
    await shows(page, "h1", "long run");
    await page.locator(".trace-gap").waitFor({ state: "detached" });
    await live.waitFor({ state: "detached" });
    await page.locator(".trace-line", { hasText: "ERROR <b>disk full</b>" }).getByText("call 3").click();
    await shows(page, ".span-detail .trace-line", "disk full");

    await client.erase(contextId, { from: 1n, to: 3n });
    await shows(page, ".trace-gap", "3 entries were erased.");
    await shows(page, ".span-detail", "Entry 3 was erased.");
    expect(await page.locator("main").innerText()).not.toContain("call 3");
  });

  test("a trace whose root never comes is live only until it falls silent", async () => {
    const traceId = "3".repeat(32);
    await send(server.url, longRun(traceId, 20).slice(0, 9), "silent/otel/");
    await using tab = await open("about:blank");
    const { page } = tab;
    await page.clock.install();
    await page.goto(contextPage(`silent/otel/traces/${traceId}`));
    await shows(page, ".trace-gap", "1 parent span is missing");
    const live = page.getByRole("status").getByText("live", { exact: true });
    await live.waitFor();
    // The page sets its timer a frame after it has drawn.
    await page.clock.runFor(1000);
    await page.clock.fastForward("11:00");
    await live.waitFor({ state: "detached" });
  });

  test("the list loads more on demand, sorts what it has, and filters at the server", async () => {
    const runs = Array.from({ length: 60 }, (_, at) =>
      longRun(`${at + 10}`.repeat(16), at + 1, at === 2 ? [1] : []),
    );
    for (const some of [runs.slice(0, 10), runs.slice(10)]) await send(server.url, some.flat(), "many/otel/");
    await using tab = await open(`${server.url}/console/traces?prefix=many/otel/&sort=spans`);
    const { page } = tab;
    const first = ".trace-table tbody tr:first-child";
    await shows(page, "[role=status]", "The newest 50 traces. Duration sorts the whole period");
    await shows(page, first, /ok11 ms11Conversation$/);
    await click(page, "Load 50 more");
    await shows(page, "[role=status]", "All 60 traces, 1 failed.");
    await page.getByRole("link", { name: "Duration" }).click();
    await shows(page, first, /ok60 ms60Conversation$/);
    await page.getByLabel("Status").selectOption("error");
    await shows(page, "[role=status]", "1 trace of this filter, 1 failed.");
    await page.getByLabel("Until").fill("2020-01-01");
    await page.getByLabel("Until").press("Enter");
    await shows(page, ".card", "No trace with a root span matches.");
    await page.getByLabel("Until").fill("soon");
    await page.getByLabel("Until").press("Enter");
    await page.locator("[name=until]:invalid").waitFor();
  });
});
