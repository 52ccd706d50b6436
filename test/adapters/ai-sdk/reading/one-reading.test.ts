/** A `UIMessage` gives the same messages, however and whenever it was stored. */

import { expect, test } from "bun:test";
import type { UIMessage } from "ai";
import * as fc from "fast-check";
import { requestOf } from "../../../../src/adapters/ai-sdk/message.ts";
import { textOf } from "../../../../src/core/json-view.ts";
import type { Format } from "../../../../src/readers/formats/recognise.ts";
import { type Line, read } from "../../../conversations/stored-lines.ts";
import { sized } from "../../../support/sized.ts";
import { type ChatRequest, chatPlans, requestsOf } from "./random-chats.ts";

const numRuns = sized(30, 400);
const draws = fc.iterator(fc.nat(1000), { minLength: Infinity });

/** Returns a whole number below its argument. */
type Draw = (below: number) => number;

interface Storing {
  /** Without it, each request is stored whole before the next. */
  readonly draw?: Draw;
  /** True if a producer may lose its last batches once its message is continued. */
  readonly losesBatches?: boolean;
  readonly before?: (request: ChatRequest) => Line[];
  readonly after?: (request: ChatRequest) => Line[];
  readonly namesQuestions?: boolean;
}

/** Returns the entries of `record`. A slow producer's batches come at any time after its start. */
function recorded(requests: readonly ChatRequest[], storing: Storing = {}): Line[] {
  const { draw, losesBatches = false, before = () => [], after = () => [], namesQuestions = true } = storing;
  const lines: Line[] = [];
  const producers: Line[][] = [];
  const storeSome = (count: number): void => {
    for (let left = count; left > 0 && producers.length > 0; left -= 1) {
      const at = draw?.(producers.length) ?? 0;
      lines.push(...(producers[at]?.splice(0, 1) ?? []));
      if (producers[at]?.length === 0) producers.splice(at, 1);
    }
  };
  for (const [at, request] of requests.entries()) {
    const { continued, ...questions } = requestOf(request.messages);
    lines.push(...before(request));
    const continues = continued && { sequence: lines.push({ key: "message", json: continued }) };
    const start = { silenceMs: 15_000, continues, ...(namesQuestions && questions) };
    const metadata = { producer: String(lines.push({ key: "start", json: start })), batch: "1" };
    const batches: Line[] = [];
    for (const events = [...request.events]; events.length > 0;)
      batches.push({ key: "chunks", metadata, json: events.splice(0, 1 + (draw?.(6) ?? 4)) });
    const isContinued = requests[at + 1]?.messages.at(-1)?.role === "assistant";
    if (losesBatches && isContinued) batches.length = draw?.(batches.length + 1) ?? 0;
    producers.push([...batches, { key: `state:${metadata.producer}`, json: { state: "finished" } }]);
    storeSome(draw?.(12) ?? Infinity);
    lines.push(...after(request));
  }
  storeSome(Infinity);
  return lines;
}

function readingOf(format: Format, lines: readonly Line[]): string[] {
  return read(format, lines).messages.map(({ role, parts, tokens, model, dropped, earlier }) =>
    JSON.stringify({ role, parts, tokens, model, dropped, earlier }, (_, value: unknown) =>
      value instanceof Uint8Array ? textOf(value) : value,
    ),
  );
}

function drawOf(numbers: Iterator<number>): Draw {
  return (below) => (numbers.next().value as number) % below;
}

function wholeChat({ messages, answer }: ChatRequest): UIMessage[] {
  return [...messages.slice(0, messages.findLastIndex(({ role }) => role === "user") + 1), answer];
}

function savedLists(requests: readonly ChatRequest[]): Line[] {
  return requests.flatMap((request) =>
    [request.messages, wholeChat(request)].map((json) => ({ key: "messages", json })),
  );
}

const isAnswer = (line: string): boolean => !line.startsWith('{"role":"user"');

test("saved in lists, saved one by one or streamed, an answer has the same steps, tokens and approvals", async () => {
  await fc.assert(
    fc.property(chatPlans, async (plan) => {
      const requests = await requestsOf({ ...plan, hasIds: true });
      const streamed = readingOf("ai-sdk", recorded(requests));
      const singly = requests.flatMap(({ messages, answer }) =>
        [messages.at(-1), answer].map((json) => ({ key: "message", json })),
      );
      const runs = plan.turns.flatMap((turn) => turn.runs);
      const answers = streamed.filter((line) => line.startsWith('{"role":"assistant"'));
      expect(answers).toHaveLength(runs.flatMap(({ steps }) => steps).length);
      expect(answers.filter((line) => line.includes('"tokens"'))).toHaveLength(runs.length);
      expect(readingOf("plain", savedLists(requests)).filter(isAnswer)).toEqual(streamed);
      expect(readingOf("plain", singly).filter(isAnswer)).toEqual(streamed);
    }),
    { numRuns },
  );
});

test("the reading does not depend on when a producer's batches arrive, or on their loss before a continuation", async () => {
  await fc.assert(
    fc.property(chatPlans, draws, fc.boolean(), async (plan, numbers, losesBatches) => {
      const requests = await requestsOf(plan);
      const slow = recorded(requests, { draw: drawOf(numbers), losesBatches });
      expect(readingOf("ai-sdk", slow)).toEqual(readingOf("ai-sdk", recorded(requests)));
    }),
    { numRuns },
  );
});

const question = (key: string) => (request: ChatRequest) =>
  request.messages.slice(-1).flatMap((json) => (json.role === "user" ? { key, json } : []));

test.each<[string, Storing]>([
  ["its questions", { before: question("message") }],
  ["its questions under another key", { before: question("question"), namesQuestions: false }],
  [
    "each message",
    { before: question("message"), after: ({ answer }) => [{ key: "message", json: answer }] },
  ],
  [
    "each message by its role",
    { before: question("user"), after: ({ answer }) => [{ key: "assistant", json: answer }] },
  ],
  [
    "each turn after its answer",
    { after: (request) => [{ key: "turn", json: wholeChat(request).slice(-2) }] },
  ],
  [
    "the list after each answer",
    { after: (request) => [{ key: "chat", json: { messages: wholeChat(request) } }] },
  ],
  [
    "the list before and after each answer",
    {
      before: ({ messages }) => [{ key: "messages", json: messages }],
      after: (request) => [{ key: "messages", json: wholeChat(request) }],
    },
  ],
])("an application that saves %s beside the streams has each message once", async (_, storing) => {
  await fc.assert(
    fc.property(chatPlans, draws, async (plan, numbers) => {
      const expected = readingOf("plain", savedLists(await requestsOf({ ...plan, hasIds: true })));
      const lines = recorded(await requestsOf(plan), { ...storing, draw: drawOf(numbers) });
      expect(readingOf("ai-sdk", lines)).toEqual(expected);
    }),
    { numRuns: numRuns / 3 },
  );
});
