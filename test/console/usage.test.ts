import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import type { Locator, Page } from "playwright-core";
import { barsOf } from "../../console/usage/day-bars.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { modelCalls } from "../usage/model-calls.ts";
import { expectAccessible, lacksChromium, useChromium } from "./browser.ts";
import { send, spanIdOf } from "./recorded-traces.ts";

const open = useChromium();
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const oddModel = "<b>it's $HOME</b>";

interface Chat {
  readonly day: string;
  readonly model: string;
  readonly tool?: string;
  readonly toolMs?: number;
  readonly error?: string;
}

function spansOf({ day, model, tool = "get_order", toolMs = 300, error }: Chat, index: number): JsonObject[] {
  const at = (ms: number): string => `${Date.parse(`${day}T12:00Z`) + ms}000000`;
  const said = (role: string, content: string): string =>
    JSON.stringify([{ role, parts: [{ type: "text", content }] }]);
  const span = (number: number, startMs: number, endMs: number, attributes: JsonObject): JsonObject => ({
    traceId: spanIdOf(index + 1).repeat(2),
    spanId: spanIdOf(2 * index + number),
    name: "call",
    startTimeUnixNano: at(startMs),
    endTimeUnixNano: at(endMs),
    resource: { attributes: { "service.name": "shop" } },
    attributes: { ...attributes, "gen_ai.conversation.id": `chat-${index}`, "user.id": `C-${index}` },
  });
  const toolCall = span(2, 900, 900 + toolMs, {
    "gen_ai.operation.name": "execute_tool",
    "gen_ai.tool.name": tool,
  });
  return [
    span(1, 0, 900, {
      "gen_ai.operation.name": "chat",
      "gen_ai.request.model": model,
      "gen_ai.input.messages": said("user", `Asked on ${day}`),
      "gen_ai.output.messages": said("assistant", `Answer ${index}`),
      "gen_ai.usage.input_tokens": 100_000,
      "gen_ai.usage.output_tokens": 1000 * (index + 1),
    }),
    { ...toolCall, status: error === undefined ? {} : { code: 2, message: error } },
  ];
}

const table = (page: Page, name: string): Locator => page.getByRole("table", { name, exact: true });

/** Follows a link by keyboard, and returns the days of the listed conversations. */
async function daysBehind(page: Page, link: Locator): Promise<string[]> {
  await link.press("Enter");
  const text = await table(page, "Conversations").innerText();
  await page.goBack();
  return text.match(/(?<=Asked on )\S+/g) ?? [];
}

describe.skipIf(lacksChromium)("Usage in Chromium", () => {
  beforeAll(async () => {
    const chats: Chat[] = [
      { day: "2026-02-10", model: "gpt-4o" },
      {
        day: "2026-03-02",
        model: "gpt-4o",
        tool: "track_parcel",
        toolMs: 500,
        error: "503 <i>Unavailable</i>",
      },
      { day: "2026-03-03", model: "gpt-4o-mini" },
      { day: "2026-03-04", model: oddModel },
      ...Array.from({ length: 12 }, (_, at) => ({
        day: `2025-0${1 + (at % 9)}-15`,
        model: `-${at}-${"long".repeat(at * 3)}`,
      })),
    ];
    await send(server.url, chats.flatMap(spansOf));
  });

  test("says what is estimated and unknown, and leads from rows and bars to their conversations", async () => {
    await using tab = await open(`${server.url}/console/usage?during=2026-03`);
    const { page } = tab;
    expect(await page.getByRole("list", { name: "Totals" }).innerText()).toMatch(
      /3\s+↑ up from 1.*33.3%.*1 of 3 failed; 33.3% of turns.*about \$0.29 or more.*price list of \d{4}-.*1 of 3 calls has no price.*900 ms/s,
    );
    expect(await table(page, "Tools").getByRole("rowheader").allInnerTexts()).toEqual([
      "track_parcel",
      "get_order",
    ]);
    await page.getByText(String.raw`prices set '<b>it'\''s $HOME</b>' --input N --output N`).waitFor();
    await expectAccessible(page, "usage");

    const link = (within: string, name: string): Locator => table(page, within).getByRole("link", { name });
    expect(await daysBehind(page, link("Failures", "503 <i>Unavailable</i>"))).toEqual(["2026-03-02"]);
    expect(await daysBehind(page, link("Tools", "get_order"))).toEqual(["2026-03-04", "2026-03-03"]);
    expect(await daysBehind(page, link("Models", oddModel))).toEqual(["2026-03-04"]);
    await page.getByRole("link", { name: "Mar 31: no calls" }).press("Home");
    await page.keyboard.press("ArrowRight");
    await page.getByRole("list", { name: "Legend" }).getByText("Mar 2").waitFor();
    expect(await daysBehind(page, page.locator(":focus"))).toEqual(["2026-03-02"]);
    expect(await daysBehind(page, link("Most expensive users", "C-2"))).toEqual(["2026-03-03"]);
  });

  test("many models and a long period fit", async () => {
    await using tab = await open(`${server.url}/console/usage?during=all`);
    const { page } = tab;
    await page.getByRole("link", { name: "Tokens", exact: true }).press("Enter");
    const bars = page.getByRole("toolbar", { name: "Tokens by week" }).getByRole("link");
    expect(await daysBehind(page, bars.last())).toHaveLength(3);
    await page.getByText("9 other models").waitFor();
    await page.getByText(/ -- -0-$/).waitFor();
    await expectAccessible(page, "usage-long");
  });

  test("a missing rate is named beside the cost, with a command that asks for all rates", async () => {
    const [call] = spansOf({ day: "2025-12-05", model: "gpt-4o" }, 98);
    const attributes = {
      "gen_ai.operation.name": "chat",
      "gen_ai.request.model": "gpt-4o",
      "gen_ai.conversation.id": "scaled",
      "gen_ai.usage.input_tokens": 1000,
      "gen_ai.usage.cache_read.input_tokens": 500,
      "openai.response.service_tier": "scale",
    };
    await send(server.url, [{ ...call, attributes }]);
    await using tab = await open(`${server.url}/console/usage?during=2025-12`);
    const { page } = tab;
    expect(await page.getByRole("list", { name: "Totals" }).innerText()).toContain(
      "no rate for the tier scale",
    );
    await page.getByText("prices set gpt-4o@scale --input N --output N --cached N").waitFor();
    await expectAccessible(page, "usage-missing-rate");
  });

  test("costs and times in words fit their places", async () => {
    const model = "claude-sonnet-4-5";
    const [call, tool] = spansOf({ day: "2025-10-05", model, toolMs: 0 }, 97);
    const [other] = spansOf({ day: "2025-10-05", model }, 96);
    const attributes = {
      "gen_ai.operation.name": "chat",
      "gen_ai.request.model": model,
      "gen_ai.conversation.id": "lacking",
    };
    await send(server.url, [
      { ...call },
      { ...tool, endTimeUnixNano: `${Date.parse("2025-10-05T12:00Z") + 900}200000` },
      { ...other, attributes, status: { code: 2, message: "429" } },
    ]);
    await using tab = await open(`${server.url}/console/usage?during=2025-10`);
    const { page } = tab;
    await page.locator(".share-meter").getByText("under 1 ms").waitFor();
    await page
      .getByRole("list", { name: "Legend" })
      .getByText(/or more/)
      .last()
      .waitFor();
    const cut = `[...document.querySelectorAll(".day-legend a, .share-meter")]
      .filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.textContent)`;
    expect(await page.evaluate<string[]>(cut)).toEqual([]);
    const [count, , cost] = await page.evaluate<number[]>(
      `[...document.querySelectorAll(".usage-totals strong")].map((each) => each.clientHeight)`,
    );
    expect(cost).toBeLessThan(1.5 * (count ?? 0));
  });

  test("a refused call is not taken for an application that sends no tokens", async () => {
    const [call] = spansOf({ day: "2025-11-05", model: "gpt-4o" }, 99);
    const attributes = {
      "gen_ai.operation.name": "chat",
      "gen_ai.request.model": "gpt-4o",
      "gen_ai.conversation.id": "refused",
    };
    await send(server.url, [{ ...call, attributes, status: { code: 2, message: "429" } }]);
    await using tab = await open(`${server.url}/console/usage?during=2025-11`);
    expect(await tab.page.getByRole("list", { name: "Calls without tokens" }).innerText()).toContain(
      "no tokens for 1 of 1 call. A failed call usually has none.",
    );
  });
});

test.each([
  ["2026-03-01", "day", 31],
  ["2026-01-01", "week", 14],
  ["2024-02-29", "month", 26],
  ["1970-01-01", "year", 57],
] as const)("the bars from %s on are by %s, and leave out no day", (first, unit, amount) => {
  const rows = [first, "2026-03-31"].map((day) => ({ day, model: "" }));
  const { bars, ...chart } = barsOf(rows, []);
  expect([chart.unit, bars.length, bars.flatMap((bar) => bar.rows)]).toEqual([unit, amount, rows]);
  expect([...bars.map(({ since }) => since), "2026-04-01"]).toEqual([
    first,
    ...bars.map(({ until }) => until),
  ]);
});

test.skipIf(lacksChromium)(
  "each name of a model's row leads to its conversations (needs Chromium)",
  async () => {
    await using other = await startInProcessServer(
      new URL("../../src/server/store-writer.ts", import.meta.url),
    );
    const dated = "gpt-4o-mini-2024-07-18";
    await send(other.url, modelCalls("names", [["gpt-4o-mini"], ["gpt-4o-mini", dated]]));
    await using tab = await open(`${other.url}/console/usage?during=all`);
    const { page } = tab;
    const row = page.locator("tr", { has: page.locator(".joined-names") });
    expect(await row.innerText()).toMatch(
      /^gpt-4o-mini-2024-07-18 1 call\s+with gpt-4o-mini 1 call\s+2\s+1\s/,
    );
    expect(await row.getByRole("link", { name: dated }).getAttribute("href")).toContain(`model=${dated}`);
    await row.getByRole("link", { name: "gpt-4o-mini", exact: true }).click();
    await page.getByText("1 conversation shown").waitFor();
    expect(new URL(page.url()).searchParams.get("model")).toBe("gpt-4o-mini");
  },
);
