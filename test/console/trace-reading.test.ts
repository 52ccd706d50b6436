import { describe, expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import type { Get } from "../../console/context/stretch.ts";
import { jsonOf, type Message, type Part } from "../../src/readers/message.ts";
import { textOf } from "../../src/core/json-view.ts";
import { spansIn } from "../../console/traces/records.ts";
import { recordOf } from "../../console/traces/records.ts";
import { contentsOf, type SpanContents } from "../../src/readers/formats/otel/span-contents.ts";
import { valueIn, valueKeyOf } from "../../src/readers/formats/values.ts";
import { TraceReader } from "../../console/traces/trace-reader.ts";
import type { WatchItem } from "../../src/client/watch.ts";
import { erasureRecord } from "../../src/core/erasure.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { until } from "../support/until.ts";
import { longRun, recordings } from "./recorded-traces.ts";

function entriesOf(records: readonly JsonObject[], history = 0): Entry[] {
  return records.map((record, at) =>
    create(EntrySchema, {
      sequence: BigInt(at + 1),
      key: "name" in record ? "span" : "log",
      payload: jsonOf({ scope: {}, ...record }),
      contentHash: new Uint8Array([history, at]),
    }),
  );
}

function contentsByKind(records: readonly JsonObject[], kind: string): SpanContents[] {
  const logs = records.filter((record) => !("name" in record));
  return entriesOf(records)
    .flatMap(spansIn)
    .filter((span) => span.kind === kind)
    .map(({ json, id }) =>
      contentsOf(
        recordOf(json),
        logs.filter((log) => log["spanId"] === id).map((log) => recordOf(jsonOf(log))),
      ),
    );
}

function partText(part: Part): string {
  if (part.kind === "call") return `${part.id} ${part.name}${textOf(part.arguments)}`;
  if (part.kind === "result") return `${part.callId} ${textOf(part.value)}`;
  return part.kind === "text" ? part.text : `(${part.kind})`;
}

const lines = (messages: readonly Message[] = []): string[] =>
  messages.map(({ role, parts }) => `${role}: ${parts.map(partText).join(" | ")}`);

describe.each(Object.entries(recordings))("%s", (name, records) => {
  const calls = contentsByKind(records, "llm");
  const call = 'assistant: call_1 lookup{"invoice":4711}';
  const opening = ["system: You are a careful bookkeeper.", "user: Is invoice 4711 paid?"];
  const asksForTool = !/^(?:openinference\S+ [\d.]+|traceloop.*)$/.test(name);

  test("a model's span has its input and output as messages", () => {
    expect(lines(calls[0]?.input.messages)).toEqual(opening);
    const answer = calls[asksForTool ? 1 : 0];
    expect(lines(answer?.output.messages)).toEqual(["assistant: It is overdue since March."]);
    if (!asksForTool) return;
    expect(lines(calls[0]?.output.messages)).toEqual([call]);
    expect(lines(answer?.input.messages)).toEqual([...opening, call, 'tool: call_1 {"state":"unsettled"}']);
  });

  test("tokens are counted once for each call of the model", () => {
    const spans = entriesOf(records).flatMap(spansIn);
    expect(spans.flatMap(({ totalTokens }) => totalTokens ?? [])).toEqual(calls.map(() => 15));
  });

  const [lookup, failed] = contentsByKind(records, "tool");
  if (lookup === undefined) return;
  test("a tool's span has its arguments, result and error", () => {
    expect(valueKeyOf(jsonOf(lookup.input.value))).toContain('{"invoice":4711}');
    expect(valueIn(jsonOf(lookup.output.value))).toEqual({ state: "unsettled" });
    expect(failed?.failures.map(({ message }) => message)).toEqual(
      name.startsWith("ai ") ? ["Error: mailbox full"] : undefined,
    );
  });
});

test("attributes of any shape give contents, and messages that were cut off stay raw", () => {
  const attributes = Object.values(recordings).flatMap((records) =>
    records.flatMap((record) => Object.entries(recordOf(jsonOf(record)).attributes)),
  );
  const odd = [
    null,
    7,
    "",
    "[",
    "[[null,[]],7]",
    "[".repeat(20_000) + "]".repeat(20_000),
    [null],
    { message: 1 },
    { parts: [{ type: 1 }], tool_calls: 3 },
  ];
  for (const name of new Set(attributes.map(([each]) => each)))
    for (const value of odd) {
      const { input, output } = contentsOf(
        recordOf(jsonOf({ attributes: { [name]: value }, events: value })),
        [],
      );
      expect(lines([...input.messages, ...output.messages]).join("")).not.toContain("undefined");
    }
  const cut = '[{"role":"user","parts":[{"ty';
  const { input } = contentsOf(recordOf(jsonOf({ attributes: { "gen_ai.input.messages": cut } })), []);
  expect(lines(input.messages)).toEqual(["notice: (data)"]);
});

describe("the reader of a trace", () => {
  const run = longRun("a".repeat(32), 25);

  function readerOf(stored: () => readonly Entry[], bound?: { entries: number; bytes: number }): TraceReader {
    const get: Get = async function* ({ after = 0n, before = 0n, limit }) {
      yield* await Promise.resolve(
        stored()
          .slice(Number(after), Number(before) - 1)
          .slice(0, limit),
      );
    };
    return new TraceReader({ get, explain: String }, "", bound);
  }

  async function catchUp(reader: TraceReader, latestSequence: bigint): Promise<void> {
    await reader.follow(async function* (): AsyncGenerator<WatchItem> {
      yield await Promise.resolve({ kind: "caught-up", latestSequence } as const);
    });
    await until(
      "it has read",
      () => reader.state.value.isFull || reader.state.value.through === latestSequence,
    );
  }

  const entries = entriesOf(run);
  test.each([
    ["entries", { entries: 9, bytes: 1e9 }],
    ["bytes", { entries: 1e9, bytes: 9 * (entries[0]?.payload.length ?? 0) }],
  ])("stops at its bound of %s, and goes on when asked", async (_, bound) => {
    const reader = readerOf(() => entries, bound);
    await catchUp(reader, 25n);
    expect(reader.state.value).toMatchObject({ isFull: true, through: 9n, spans: { length: 9 } });
    reader.readMore();
    await until("it has read more", () => reader.state.value.isFull);
    expect(reader.state.value.spans.map(({ name }) => name)).toEqual(
      run.slice(0, 18).map((span) => span["name"] as string),
    );
  });

  test("drops a span that was erased while no watch was open, also at its bound", async () => {
    const stored = entriesOf(run.slice(0, 5));
    const reader = readerOf(() => stored, { entries: 3, bytes: 1e9 });
    await catchUp(reader, 5n);
    const record = erasureRecord({
      from: 2,
      to: 2,
      lastAtNs: 0n,
      isWhole: false,
      erasedAtNs: 1n,
      by: "",
      reason: "",
    });
    stored.push(
      create(EntrySchema, { ...record, metadata: Object.fromEntries(record.metadata), sequence: 6n }),
    );
    await catchUp(reader, 6n);
    expect(reader.state.value).toMatchObject({ erased: [2n], spans: { length: 2 } });
  });

  test("starts again if the history was replaced while no watch was open", async () => {
    let stored = entriesOf(run.slice(0, 5));
    const reader = readerOf(() => stored);
    await catchUp(reader, 5n);
    stored = entriesOf(run.slice(10, 17), 1);
    await catchUp(reader, 7n);
    const { spans, wasReset } = reader.state.value;
    expect([wasReset, spans.length, spans[0]?.name]).toEqual([true, 7, "call 11"]);
  });
});

test("a span that is nested too deeply for its attributes keeps its place in the tree", () => {
  const [entry = create(EntrySchema)] = entriesOf([{ ...longRun("a".repeat(32), 1)[0], attributes: "deep" }]);
  const text = new TextDecoder().decode(entry.payload).replace('"deep"', "[".repeat(9999) + "]".repeat(9999));
  const [span] = spansIn({ ...entry, payload: new TextEncoder().encode(text) });
  expect([span?.name, span && recordOf(span.json).record]).toEqual(["long run", {}]);
});
