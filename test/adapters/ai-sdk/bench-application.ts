/**
 * For the benchmark: an application whose users all ask at once. Arguments: the ledger's address, and `store` or
 * `adapter`. It answers each `Command` on standard input with a `Reply`, and exits with an error if the ledger gets anything wrong.
 *
 * @module
 */

import { deepStrictEqual } from "node:assert";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { createUIMessageStreamResponse, generateId, streamText, toUIMessageStream, type UIMessage } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { proseWriter } from "../../../scripts/bench/rows/agents/messages.ts";
import { createChatStore, createResumableStreamContext } from "../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";

export type Storage = "store" | "adapter";

export type Command =
  /** Begins a turn for each user, and holds it at its first write. So the history is loaded, and nothing is stored. */
  | {
      readonly name: "load";
      readonly users: readonly string[];
      readonly tokens: number;
      readonly countsRequests?: true;
    }
  /** Runs those turns to their end. A sidebar lists its user's chats in the middle of the answer and after it. */
  | { readonly name: "store"; readonly hasSidebar: boolean }
  /** Compares the ledger's reading of each chat with its last turn, and with the tokens of all its turns. */
  | { readonly name: "check"; readonly turns: number };

export interface Reply {
  readonly cpuMs: number;
  /** Of the turns that count them. */
  readonly requests: number;
  readonly contextIds: readonly string[];
}

interface Backend {
  readonly contextId: Promise<string>;
  respond(question: UIMessage, answer: string): Promise<Response>;
  /** Resolves when the answer is stored. */
  stored(): Promise<unknown>;
  countChats(): Promise<number>;
  /** Undefined if it keeps no history. */
  load(): Promise<readonly { readonly parts: readonly object[] }[]> | undefined;
}

interface Turn {
  readonly backend: Backend;
  readonly answer: string;
  readonly release: () => void;
  readonly received: Promise<string>;
}

const tokenMs = 20;
const tokenLength = 5;
const inputTokens = 100;
/** The turns begin within this part of an answer's time, so that their writes do not share all commits. */
const staggerPart = 0.2;

const [url = "", storage] = process.argv.slice(2);
const prose = proseWriter();
let requests = 0;
let turns: Turn[] = [];
const plainClient = createLedgerClient({ url });
const countingClient = createLedgerClient({
  url,
  fetch: (input, init) => {
    requests += 1;
    return fetch(input, init);
  },
});

for await (const line of createInterface({ input: process.stdin })) {
  const before = process.cpuUsage();
  await run(JSON.parse(line) as Command);
  const { user, system } = process.cpuUsage(before);
  const contextIds = await Promise.all(turns.map(({ backend }) => backend.contextId));
  console.log(
    `reply ${JSON.stringify({ cpuMs: (user + system) / 1000, requests, contextIds } satisfies Reply)}`,
  );
}

async function run(command: Command): Promise<void> {
  if (command.name === "load") {
    const client = command.countsRequests ? countingClient : plainClient;
    turns = [];
    for (const user of command.users) turns.push(await begin(client, user, command.tokens));
  } else if (command.name === "store")
    await Promise.all(turns.map((turn, at) => finish(turn, at / turns.length, command.hasSidebar)));
  else for (const turn of turns) await check(turn, command.turns);
}

async function begin(client: LedgerClient, userId: string, tokens: number): Promise<Turn> {
  let [release, onHeld] = [(): void => {}, (): void => {}];
  const released = new Promise<void>((resolve) => (release = resolve));
  const held = new Promise<void>((resolve) => (onHeld = resolve));
  const hold = (): Promise<void> => {
    onHeld();
    return released;
  };
  const backend = (storage === "store" ? storeBackend : adapterBackend)(
    withHeldWrites(client, hold),
    userId,
    hold,
  );
  const question: UIMessage = { id: generateId(), role: "user", parts: [{ type: "text", text: prose(80) }] };
  const answer = prose(tokens * tokenLength);
  const received = backend.respond(question, answer).then((response) => response.text());
  await Promise.race([held, received]);
  return { backend, answer, release, received };
}

function withHeldWrites(client: LedgerClient, hold: () => Promise<void>): LedgerClient {
  return new Proxy(client, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== "function") return member;
      const call = (...given: unknown[]): unknown => Reflect.apply(member, target, given);
      return /^(?:append|put)/.test(String(name))
        ? (...given: unknown[]) => hold().then(() => call(...given))
        : call;
    },
  });
}

async function finish(
  { backend, answer, release, received }: Turn,
  place: number,
  hasSidebar: boolean,
): Promise<void> {
  const answerMs = (answer.length / tokenLength) * tokenMs;
  await sleep(place * staggerPart * answerMs);
  release();
  const during = hasSidebar ? sleep(answerMs / 2).then(() => backend.countChats()) : undefined;
  const deltas = (await received).matchAll(/"delta":"([^"]*)"/g);
  deepStrictEqual(Array.from(deltas, ([, delta]) => delta).join(""), answer);
  await backend.stored();
  if (hasSidebar) deepStrictEqual([await during, await backend.countChats()], [1, 1]);
}

async function check({ backend, answer }: Turn, turnCount: number): Promise<void> {
  const contextId = await backend.contextId;
  const { conversations } = await plainClient.conversations({ prefix: contextId });
  const tokens = conversations.map((row) => [row.inputTokens, row.outputTokens]);
  deepStrictEqual(tokens, [[turnCount * inputTokens, (turnCount * answer.length) / tokenLength]]);
  const isAnswer = (parts: readonly object[] = []): boolean =>
    parts.some((part) => "text" in part && part.text === answer);
  const { messages } = await plainClient.conversation(contextId);
  deepStrictEqual(messages.filter(({ parts }) => isAnswer(parts)).length, 1);
  const loaded = await backend.load();
  if (loaded !== undefined)
    deepStrictEqual([loaded.length, isAnswer(loaded.at(-1)?.parts)], [2 * turnCount, true]);
}

function storeBackend(client: LedgerClient, userId: string): Backend {
  const chats = createChatStore({ client, userId });
  const id = `${userId}-chat`;
  return {
    contextId: chats.contextOf(id),
    respond: (message, answer) => chats.respond({ id, message }, (_, signal) => generate(answer, signal)),
    stored: async () => {},
    countChats: async () => (await chats.list()).chats.length,
    load: () => chats.load(id),
  };
}

/** Stores only the answers, as in 0.5.0. The application's own database would have the history. */
function adapterBackend(client: LedgerClient, userId: string, hold: () => Promise<void>): Backend {
  const pending: Promise<unknown>[] = [];
  const streams = createResumableStreamContext({
    client,
    userId,
    waitUntil: (stored) => pending.push(stored),
  });
  const id = `${userId}-chat`;
  return {
    contextId: streams.contextOf(id),
    async respond(question, answer) {
      await hold();
      const [messages, generation] = [[question], new AbortController()];
      const stream = toUIMessageStream({
        stream: generate(answer, generation.signal).stream,
        originalMessages: messages,
        generateMessageId: generateId,
        messageMetadata: ({ part }) => (part.type === "finish" ? { totalUsage: part.totalUsage } : undefined),
      });
      return createUIMessageStreamResponse({
        stream,
        consumeSseStream: streams.record(id, generation, { messages }),
      });
    },
    stored: () => Promise.all(pending),
    countChats: async () =>
      (await client.conversations({ prefix: `streams/${userId}-` })).conversations.length,
    load: () => undefined,
  };
}

/** The model gets no history, because the SDK's work on it is the same with any storage. */
function generate(answer: string, abortSignal: AbortSignal) {
  const model = new MockLanguageModelV4({ doStream: async () => ({ stream: pacedStream(answer) }) });
  return streamText({ model, prompt: "Go on.", abortSignal });
}

function pacedStream(answer: string): ReadableStream {
  const [id, tokens, beganMs] = ["0", answer.length / tokenLength, performance.now()];
  let sent = 0;
  return new ReadableStream({
    start(controller) {
      controller.enqueue({
        type: "response-metadata",
        id: `chatcmpl-${generateId()}`,
        modelId: "gpt-4o-mini",
      });
      controller.enqueue({ type: "text-start", id });
    },
    async pull(controller) {
      const waitMs = beganMs + (sent + 1) * tokenMs - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      controller.enqueue({
        type: "text-delta",
        id,
        delta: answer.slice(sent * tokenLength, ++sent * tokenLength),
      });
      if (sent < tokens) return;
      controller.enqueue({ type: "text-end", id });
      const usage = { inputTokens: { total: inputTokens }, outputTokens: { total: tokens } };
      controller.enqueue({ type: "finish", finishReason: { unified: "stop" }, usage });
      controller.close();
    },
  });
}
