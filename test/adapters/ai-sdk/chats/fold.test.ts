import { expect, test } from "bun:test";
import {
  parsePartialJson as sdkPartialJson,
  readUIMessageStream,
  type UIMessage,
  type UIMessageChunk,
} from "ai";
import * as fc from "fast-check";
import { PendingEvents } from "../../../../src/adapters/ai-sdk/chats/pending-events.ts";
import { eventsOf } from "../../../../src/adapters/ai-sdk/message.ts";
import { MessageFold } from "../../../../src/core/ui-message/fold.ts";
import type { UiEvent, UiMessage } from "../../../../src/core/ui-message/message.ts";
import { parsePartialJson } from "../../../../src/core/ui-message/partial-json.ts";
import { sized } from "../../../support/sized.ts";

const asJson = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;
const perhaps = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(value, { nil: undefined, freq: 2 });
const word = fc.constantFrom("a", "b c", 'é"\\\n', "😀", "");
const { json } = fc.letrec<{ json: unknown; object: unknown }>((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    word,
    fc.constantFrom(0, -12.5, 1e-7, true, false, null),
    fc.array(tie("json"), { maxLength: 3 }),
    tie("object"),
  ),
  object: fc.dictionary(fc.constantFrom("k", "l m"), tie("json")),
}));
const metadata = fc.dictionary(fc.constantFrom("k", "l"), json);
const providerMetadata = perhaps(fc.record({ maker: fc.record({ mark: word }) }));

/** The events of one part, in their order. */
type Thread = readonly UiEvent[];

const text = fc
  .record({
    type: fc.constantFrom("text", "reasoning"),
    deltas: fc.array(word),
    first: providerMetadata,
    last: providerMetadata,
  })
  .map(({ type, deltas, first, last }) => (id: string): Thread => [
    { type: `${type}-start`, id, providerMetadata: first },
    ...deltas.map((delta, at) => ({
      type: `${type}-delta`,
      id,
      delta,
      providerMetadata: [first, last][at % 3],
    })),
    { type: `${type}-end`, id, providerMetadata: last },
  ]);

const call = fc
  .record({
    input: metadata,
    cut: fc.nat(30),
    isStreamed: fc.boolean(),
    approved: fc.constantFrom("unasked", "unasked", "open", true, false),
    outcome: fc.constantFrom("none", "output", "preliminary", "error", "invalid"),
    output: json,
    common: fc.record({
      dynamic: perhaps(fc.boolean()),
      title: perhaps(word),
      providerExecuted: perhaps(fc.boolean()),
      toolMetadata: perhaps(metadata),
      providerMetadata,
    }),
  })
  .map(({ input, cut, isStreamed, approved, outcome, output, common }) => (toolCallId: string): Thread => {
    const named = { toolCallId, toolName: "find", ...common };
    const inputText = JSON.stringify(input);
    const deltas = [inputText.slice(0, cut), inputText.slice(cut)].map((inputTextDelta) => ({
      type: "tool-input-delta",
      toolCallId,
      inputTextDelta,
    }));
    const events: UiEvent[] = isStreamed ? [{ type: "tool-input-start", ...named }, ...deltas] : [];
    if (outcome === "invalid")
      return [...events, { type: "tool-input-error", ...named, input, errorText: "bad" }];
    events.push({ type: "tool-input-available", ...named, input });
    const approvalId = crypto.randomUUID();
    if (approved !== "unasked")
      events.push({ type: "tool-approval-request", toolCallId, approvalId, reason: common.title });
    if (approved === "open") return events;
    if (approved !== "unasked")
      events.push({ type: "tool-approval-response", approvalId, approved, reason: common.title });
    if (approved === false) return [...events, { type: "tool-output-denied", toolCallId }];
    const result = { ...common, toolCallId, type: "tool-output-available", output };
    if (outcome === "error")
      events.push({ ...common, toolCallId, type: "tool-output-error", errorText: "down" });
    if (outcome === "preliminary") events.push({ ...result, preliminary: true });
    return outcome === "output" || outcome === "preliminary" ? [...events, result] : events;
  });

const single = fc
  .oneof(
    fc.record({
      type: fc.constantFrom("data-a", "data-b"),
      id: perhaps(word),
      data: json,
      transient: perhaps(fc.boolean()),
    }),
    fc.record({
      type: fc.constantFrom("file", "reasoning-file"),
      url: word,
      mediaType: word,
      providerMetadata,
    }),
    fc.record({ type: fc.constant("source-url"), sourceId: word, url: word, title: perhaps(word) }),
    fc.record({ type: fc.constant("source-document"), sourceId: word, mediaType: word, title: word }),
    fc.record({ type: fc.constant("custom"), kind: word, providerMetadata }),
    fc.record({
      type: fc.constant("steering-message"),
      id: word,
      parts: fc.constant([{ type: "text", text: "wait" }]),
    }),
    fc.record({ type: fc.constant("message-metadata"), messageMetadata: metadata }),
  )
  .map((event) => (): Thread => [event]);

/** The parts of a step are interleaved, and their ids repeat in other steps. */
const step = fc
  .record({
    threads: fc.array(fc.oneof(text, call, single), { maxLength: 4 }),
    turns: fc.array(fc.nat()),
    isReset: fc.nat(5),
  })
  .map(({ threads, turns, isReset }): UiEvent[] => {
    const queues = threads.map((thread, at) => [...thread(`id-${at}`)]);
    const mixed = turns.flatMap((turn) => queues[turn % queues.length]?.shift() ?? []);
    return [
      { type: "start-step" },
      ...mixed,
      ...queues.flat(),
      { type: isReset === 0 ? "reset-step" : "finish-step" },
    ];
  });

const stream = fc
  .record({ steps: fc.array(step, { maxLength: 3 }), length: perhaps(fc.nat(40)) })
  .map(({ steps, length }): UiEvent[] =>
    asJson([{ type: "start", messageId: "answer" }, ...steps.flat().slice(0, length)]),
  );

async function sdkFold(events: readonly UiEvent[], message?: UiMessage): Promise<UiMessage> {
  // The SDK shows a trailing step only with the next change.
  const all = asJson([...events, { type: "start", messageId: "answer" }]) as UIMessageChunk[];
  const source = new ReadableStream<UIMessageChunk>({
    start(controller) {
      for (const event of all) controller.enqueue(event);
      controller.close();
    },
  });
  const messages = readUIMessageStream({
    stream: source,
    terminateOnError: true,
    ...(message && { message: asJson(message) as UIMessage }),
  });
  return asJson((await Array.fromAsync(messages)).at(-1)) as UiMessage;
}

function fold(events: readonly UiEvent[], start: string | UiMessage = "unnamed"): UiMessage {
  const folding = new MessageFold(start);
  for (const event of events) folding.add(event);
  return folding.message;
}

test("events give the message that the SDK builds, also when they continue one", async () => {
  await fc.assert(
    fc.property(stream, stream, async (first, second) => {
      const message = fold(first);
      expect(asJson(message)).toEqual(await sdkFold(first));
      expect(asJson(fold(second, message))).toEqual(await sdkFold(second, message));
    }),
    { numRuns: sized(150, 1500) },
  );
});

test("a message that was read stays as it was, and reading changes nothing", async () => {
  await fc.assert(
    fc.property(stream, (events) => {
      const folding = new MessageFold("unnamed");
      const seen = events.map((event) => (folding.add(event), [folding.message, asJson(folding.message)]));
      for (const [message, copy] of seen) expect(message).toEqual(copy as UiMessage);
      expect(folding.message).toEqual(fold(events));
    }),
    { numRuns: sized(150, 1500) },
  );
});

test("the replay of a stored message builds that message", async () => {
  await fc.assert(
    fc.property(stream, async (events) => {
      const message = asJson(fold(events));
      expect(
        await sdkFold([{ type: "start", messageId: "answer" }, ...(eventsOf(message) as UiEvent[])]),
      ).toEqual(message);
    }),
    { numRuns: sized(150, 1500) },
  );
});

test("the stored form of events builds the same message, wherever batches end", async () => {
  await fc.assert(
    fc.property(stream, fc.array(fc.boolean()), async (events, endsBatch) => {
      const pending = new PendingEvents();
      const stored = events.flatMap((event, at) => (pending.add(event), endsBatch[at] ? pending.take() : []));
      expect(await sdkFold([...stored, ...pending.take()])).toEqual(await sdkFold(events));
    }),
    { numRuns: sized(100, 1000) },
  );
});

test("a provider's long id of a text is not stored, and its repeated metadata only once", () => {
  const [pending, id] = [new PendingEvents(), `msg_${"0123456789".repeat(5)}`];
  const batches = ["start", "delta", "delta", "end"].map((phase) => {
    pending.add({ type: `text-${phase}`, id, delta: "word", providerMetadata: { openai: { itemId: id } } });
    return pending.take();
  });
  expect(JSON.stringify(batches).split(id)).toHaveLength(2);
});

test("each beginning of a JSON text has the SDK's value", async () => {
  await fc.assert(
    fc.property(json, fc.constantFrom(0, 1), async (value, indent) => {
      const whole = JSON.stringify(value, null, indent).replaceAll("é", String.raw`\u00e9`);
      for (let length = 0; length <= whole.length; length += 1) {
        const beginning = whole.slice(0, length);
        expect([beginning, parsePartialJson(beginning)]).toEqual([
          beginning,
          (await sdkPartialJson(beginning)).value,
        ]);
      }
    }),
    { numRuns: sized(100, 3000) },
  );
});

test("any text, and events in any order, are read without an error", async () => {
  const garbled = fc.string({ unit: fc.constantFrom(...'{}[]",:\\u0e-.tn '.split("")) });
  const shuffled = stream.chain((events) => fc.shuffledSubarray(events));
  await fc.assert(
    fc.property(garbled, shuffled, (input, events) => {
      expect(() => parsePartialJson(input)).not.toThrow();
      expect(fold(events).parts.length).toBeLessThanOrEqual(events.length);
    }),
    { numRuns: sized(200, 3000) },
  );
});
