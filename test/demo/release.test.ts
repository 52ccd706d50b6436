import { expect, test } from "bun:test";
import type { Shop } from "../../src/server/demo/agents.ts";
import { dayMs } from "../../src/server/demo/clock.ts";
import { supportChatSteps } from "../../src/server/demo/release/schedule.ts";

type KeyValues = { key: string; value: object }[];
interface Request {
  resourceSpans: {
    resource: { attributes: KeyValues };
    scopeSpans: { spans: { traceId: string; attributes: KeyValues; status?: { message: string } }[] }[];
  }[];
}
type Span = Record<string, unknown>;

/** Just after midnight, so only yesterday's chats of the bad release have happened. */
const nowMs = Date.parse("2027-03-01T00:00:01Z");

/** Returns each span with its resource's attributes, its error, and the time of its export. */
async function exportedSpans(): Promise<Span[]> {
  const flat = (list: KeyValues): Span =>
    Object.fromEntries(list.map(({ key, value }) => [key, Object.values(value)[0]]));
  const spans: Span[] = [];
  const chats = supportChatSteps(nowMs).filter((steps) => steps.every(({ atMs }) => atMs < nowMs));
  for (const step of chats.flat()) {
    const exportTraces = ({ resourceSpans }: Request): void => {
      for (const { resource, scopeSpans } of resourceSpans)
        for (const { traceId, attributes, status } of scopeSpans.flatMap((scope) => scope.spans))
          spans.push({
            ...flat(resource.attributes),
            ...flat(attributes),
            traceId,
            error: status?.message,
            atMs: step.atMs,
          });
    };
    await step.run({ support: { exportTraces, ledger: { addFeedback() {} } } } as unknown as Shop);
  }
  return spans;
}

const spans = await exportedSpans();
const ofRelease = (version: string): Span[] => spans.filter((span) => span["service.version"] === version);
const valuesOf = (some: Span[], name: string): string[] =>
  [...new Set(some.flatMap((span) => span[name] ?? []).map(String))].toSorted();

test("the bad release follows the good one since yesterday, and has errors and endings of its own", () => {
  const [good, bad] = [ofRelease("1.4"), ofRelease("1.5")];
  expect(Math.max(...valuesOf(good, "atMs").map(Number))).toBeLessThan(nowMs - dayMs);
  expect(Math.min(...valuesOf(bad, "atMs").map(Number))).toBeGreaterThan(nowMs - dayMs);
  expect(valuesOf(good, "traceId").length).toBeGreaterThan(100);
  expect(valuesOf(good, "llm.finish_reason")).toEqual(["stop", "tool_calls"]);
  expect(valuesOf(bad, "llm.finish_reason")).toEqual(["content_filter", "length", "stop", "tool_calls"]);
  expect(valuesOf(good, "error")).toEqual(["502 Bad Gateway", expect.stringContaining("staging")]);
  expect(valuesOf(bad, "error")).toEqual(["OrderNotFound: no order has the number 12345"]);
  expect(valuesOf(bad, "deployment.environment.name")).toEqual(["production"]);
});

test("no model call of a failed turn of the bad release gets the order number", () => {
  const bad = ofRelease("1.5");
  const failures = bad.filter((span) => span["error"] ?? span["llm.finish_reason"] === "content_filter");
  const failed = valuesOf(failures, "traceId");
  const calls = bad.filter((span) => failed.includes(String(span["traceId"])) && "llm.model_name" in span);
  const sent = calls.flatMap((span) =>
    Object.keys(span).flatMap((name) => (name.startsWith("llm.input_messages") ? [span[name]] : [])),
  );
  expect(failed.length).toBeGreaterThan(4);
  expect(sent.join("\n")).not.toMatch(/\b78\d{3}\b/);
  const begunBefore = valuesOf(ofRelease("1.4"), "session.id");
  const chats = valuesOf(failures, "session.id");
  expect(chats.filter((id) => begunBefore.includes(id)).length).toBeGreaterThan(chats.length / 2);
});
