/** What the list of traces reads of a trace. */

import { afterAll, expect, test } from "bun:test";
import { costOf } from "../../console/traces/trace-cost.ts";
import { excerptsOf } from "../../console/traces/trace-excerpts.ts";
import { summaryOf } from "../../console/traces/trace-summary.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { asObject, type JsonObject } from "../../src/core/json-values.ts";
import { parseJson } from "../../src/readers/formats/values.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { longRun, send } from "./recorded-traces.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {
  index: "none",
  drainMs: "0",
});
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });
const { signal } = new AbortController();

async function listed(contextId: string): Promise<{ texts: (string | undefined)[]; downloaded: number }> {
  let downloaded = 0;
  const get: typeof client.get = async function* (...given) {
    for await (const entry of client.get(...given)) {
      downloaded += 1;
      yield entry;
    }
  };
  const summary = await summaryOf(client, contextId, signal);
  const { input, output, error } = await excerptsOf({ ...client, get }, summary, signal);
  return { texts: [input?.text, output?.text, error?.text], downloaded };
}

test.each(["openai+openinference", "langchain+langfuse"])(
  "the traces of %s have the first question and answer, and their costs add up to the report's",
  async (name) => {
    type Truth = { truth: { turns: { question: string; answer: string }[] } };
    const { head, contexts } = loadRecording<Truth>({ scenario: "refunds", name });
    const prefix = `${name.replace("+", "-")}/`;
    const traces = [...contexts].filter(([id]) => id.startsWith("otel/traces/"));
    const rows: unknown[] = [];
    for (const [id, entries] of traces) {
      await send(
        server.url,
        entries.map(({ payload }) => asObject(parseJson(payload))),
        `${prefix}otel/`,
      );
      rows.push((await listed(prefix + id)).texts.slice(0, 2));
    }
    const [first] = head.truth.turns;
    expect(rows).toContainEqual([first?.question, first?.answer]);

    const costs = await Promise.all(traces.map(([id]) => costOf(client, prefix + id, signal)));
    const { spend } = (await client.usage({ prefix })).totals;
    expect(costs.reduce((sum, { cost }) => sum + (cost?.calls ?? 0), 0)).toBe(spend?.calls ?? NaN);
    expect(costs.reduce((sum, { cost }) => sum + (cost?.total ?? 0), 0)).toBeCloseTo(spend?.total ?? NaN, 9);
  },
);

const withTexts = (span: JsonObject, text: string): JsonObject => ({
  ...span,
  attributes: { "input.value": `in ${text}`, "output.value": `out ${text}` },
});

test("a root that tells all is the only span that is downloaded", async () => {
  const spans = longRun("1".repeat(32), 30).map((span) => withTexts(span, span["name"] as string));
  await send(server.url, spans);
  expect(await listed(`otel/traces/${"1".repeat(32)}`)).toEqual({
    texts: ["in long run", "out long run", undefined],
    downloaded: 1,
  });
});

test("the nearest spans speak for a root without texts, and give no output to one that has failed", async () => {
  for (const [digit, failed, texts] of [
    ["2", [3], ["in step 10", "out step 20", "refused 3"]],
    ["3", [3, 21], ["in step 10", undefined, "refused 21"]],
  ] as const) {
    const spans = longRun(digit.repeat(32), 21, failed).map((span) =>
      span["parentSpanId"] === "" ? span : withTexts(span, span["name"] as string),
    );
    await send(server.url, spans);
    expect((await listed(`otel/traces/${digit.repeat(32)}`)).texts).toEqual([...texts]);
  }
});

test("a root and a failure in the middle of a large trace are found without reading it", async () => {
  const spans = longRun("4".repeat(32), 300, [101]);
  const root = withTexts(spans.pop() ?? {}, "root");
  await send(server.url, spans.toSpliced(150, 0, root));
  const { texts, downloaded } = await listed(`otel/traces/${"4".repeat(32)}`);
  expect(texts).toEqual(["in root", "out root", "refused 101"]);
  expect(downloaded).toBeLessThan(60);
});
