/** What the console offers to choose, and what it advises. */

import { afterAll, describe, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, useChromium } from "./browser.ts";
import { sendChats } from "./labelled-chats.ts";
import { send, spanIdOf } from "./recorded-traces.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

function spanOf(trace: number, time: string, lengthMs: number, fields: JsonObject = {}): JsonObject {
  const startMs = Date.parse(`${time}Z`) + 1000 * trace;
  return {
    traceId: spanIdOf(5000 + trace).repeat(2),
    spanId: spanIdOf(1),
    name: `run ${trace}`,
    startTimeUnixNano: `${startMs}000000`,
    endTimeUnixNano: `${startMs + lengthMs}000000`,
    resource: { attributes: { "service.name": "jobs" } },
    ...fields,
  };
}

describe.skipIf(lacksChromium)("choices and advice (needs Chromium)", () => {
  test("menus have the agents and labels of the whole period, and no others", async () => {
    await sendChats(server.url, [
      { name: "earlier", time: "2026-02-20T09:00", service: "retired" },
      { name: "first", time: "2026-03-01T09:00", service: "quiet", environment: "staging", tags: ["rare"] },
      ...Array.from({ length: 230 }, (_, at) => ({
        name: `chat ${at}`,
        time: "2026-03-20T09:00",
        tags: [`t${at % 30}`],
      })),
    ]);
    // A page asks once for its menus. The order by cost waits for the catalog, which has them.
    await client.conversations({ sort: "cost", limit: 1 });
    for (const name of ["conversations", "usage"]) {
      await using tab = await open(`${server.url}/console/${name}?during=2026-03`);
      const { page } = tab;
      await page
        .getByLabel("Environment", { exact: true })
        .getByText("staging")
        .waitFor({ state: "attached" });
      const agents = page.getByLabel("Agent", { exact: true }).locator("option");
      expect(await agents.allInnerTexts()).toEqual(["All agents", "shop", "quiet"]);
      await page.getByRole("button", { name: "Label" }).click();
      await page.getByRole("button", { name: "23 more" }).click();
      await page.getByRole("link", { name: "tag: rare" }).waitFor();
      expect(await page.locator(".label-menu a").count()).toBe(31);
    }
  });

  test("a price is advised only for calls that it would apply to", async () => {
    const call = (trace: number, day: string, model: string, usage: JsonObject = {}): JsonObject =>
      spanOf(trace, `${day}T09:00`, 100, {
        attributes: {
          "gen_ai.operation.name": "chat",
          "gen_ai.request.model": model,
          "gen_ai.input.messages": JSON.stringify([{ role: "user", content: `Question ${trace}` }]),
          ...usage,
        },
      });
    const tokens = { "gen_ai.usage.input_tokens": 1000 };
    await send(server.url, [
      call(1, "2025-04-02", "gpt-4o", tokens),
      call(2, "2025-04-03", "gpt-4o"),
      call(3, "2025-04-03", "gpt-4o-mini"),
      call(4, "2025-05-03", "house-7b", tokens),
      call(5, "2025-05-03", "house-7b"),
    ]);
    await using tab = await open(`${server.url}/console/usage?during=2025-04`);
    const { page } = tab;
    const list = (name: string): Promise<string> => page.getByRole("list", { name }).innerText();
    expect(await list("Calls without tokens")).toContain(
      "gpt-4o: no tokens for 1 of 2 calls. The application has not sent them",
    );
    expect(await list("Legend")).toMatch(/gpt-4o-mini\s+no tokens/);
    expect(await list("Totals")).toContain("2 of 3 calls have no tokens");
    expect(await page.locator("main").innerText()).not.toMatch(/no price|prices set/);
    await expectAccessible(page, "usage-without-tokens");

    await page.goto(`${server.url}/console/usage?during=2025-05`);
    expect(await list("Models without a price")).toMatch(/no price for 1 of 2 calls.*prices set house-7b/s);
    expect(await list("Calls without tokens")).toContain("no tokens for 1 of 2 calls");
  });

  test("Duration finds the slowest traces of the period, also beyond those loaded", async () => {
    const lengthsMs = new Map([
      [3, 9000],
      [7, 8000],
      [11, 7000],
    ]);
    const roots = Array.from({ length: 130 }, (_, at) =>
      spanOf(at, "2026-03-02T09:00", lengthsMs.get(at) ?? 100 + at),
    );
    await send(
      server.url,
      [...roots, spanOf(200, "2026-03-01T09:00", 20_000), spanOf(201, "2026-03-03T09:00", 30_000)],
      "jobs/otel/",
    );
    const inMail = {
      spanId: spanIdOf(2),
      parentSpanId: spanIdOf(1),
      resource: { attributes: { "service.name": "mail" } },
    };
    const mails = [
      spanOf(7, "2026-03-02T09:00", 1, { ...inMail, status: { code: 2 } }),
      spanOf(90, "2026-03-02T09:00", 50, inMail),
    ];
    await send(server.url, mails, "jobs/otel/");
    await using tab = await open(
      `${server.url}/console/traces?prefix=jobs/otel/&since=2026-03-02T00:00Z&until=2026-03-03T00:00Z`,
    );
    const { page } = tab;
    const firstAfter = async (status: string): Promise<string[]> => {
      await page.getByText(status).waitFor();
      return (await page.locator(".trace-table tbody th a").allInnerTexts()).slice(0, 4);
    };
    expect(await firstAfter("The newest 50 traces")).toEqual(["run 129", "run 128", "run 127", "run 126"]);
    await page.getByRole("link", { name: "Duration" }).click();
    expect(await firstAfter("The slowest 50 traces")).toEqual(["run 3", "run 7", "run 11", "run 129"]);
    await page.getByLabel("Service").fill("mail");
    await page.keyboard.press("Enter");
    expect(await firstAfter("The slowest 2 traces")).toEqual(["run 7", "run 90"]);
    await page.getByLabel("Status").selectOption("error");
    expect(await firstAfter("The slowest 1 trace")).toEqual(["run 7"]);
  });

  test("every field of which a hit has a number can be added up", async () => {
    const wide = Object.fromEntries(Array.from({ length: 300 }, (_, at) => [`text${at}`, "x"]));
    await client.append("sums/1", "order", JSON.stringify({ ...wide, tiny: 1e-7, large: 5e12, mixed: 4 }));
    await client.append("sums/2", "order", JSON.stringify({ mixed: null, word: "none" }));
    await using tab = await open(`${server.url}/console/search?prefix=sums/`);
    const choice = tab.page.getByLabel("Add up");
    await choice.selectOption("json.mixed");
    await tab.page.getByText("4 in total").waitFor();
    expect(await choice.locator("optgroup option").allInnerTexts()).toEqual([
      "json.large",
      "json.mixed",
      "json.tiny",
    ]);
  });
});
