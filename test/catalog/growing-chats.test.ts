/** Kept readers go on with what they have told. However the entries arrive, the result is that of a fresh reading. */

import { describe, expect, spyOn, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { endlessChat } from "../../scripts/bench/rows/catalog/month.ts";
import { Thread } from "../../scripts/bench/rows/catalog/stored-chats.ts";
import { Tracer } from "../../scripts/bench/rows/catalog/traced-chats.ts";
import { erasureKey } from "../../src/core/erasure.ts";
import { shares } from "../../src/core/memory-shares.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { Player } from "../../src/readers/formats/langgraph/replay.ts";
import { pointerPayloadOf } from "../../src/readers/formats/otel/pointers.ts";
import { Narrator } from "../../src/readers/formats/otel/turns/narrator.ts";
import { KeptReaders } from "../../src/readers/kept-readers.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { OutdatedProgress, ReadProgress } from "../../src/readers/read-progress.ts";
import { conversationSteps } from "../../src/readers/rows/step-rows.ts";
import { lineOf } from "../../src/readers/summary.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { sized, sizedLimitMs } from "../support/sized.ts";
import { type Arrival, type Chat, disordered, joined, type NamedChat, recordedChats } from "./arrivals.ts";
import { plain } from "./shown-chats.ts";

const encoder = new TextEncoder();

class GrowingChat {
  progress = new ReadProgress(undefined, { packsSpans: true });
  readonly #id: string;
  readonly #contexts = new Map<string, Entry[]>();

  constructor(id: string) {
    this.#id = id;
  }

  add(piece: readonly Arrival[]): void {
    for (const [contextId, entry] of piece) {
      const entries = this.#contexts.getOrInsert(contextId, []);
      entries.push({ ...entry, sequence: BigInt(entries.length + 1) });
    }
  }

  /** Returns a function that copies the transcript and the row. */
  async read(progress = this.progress): Promise<() => unknown> {
    const conversation = await readConversation(portOf(this.#contexts), this.#id, { progress });
    if (conversation === undefined) return () => undefined;
    const owners = { ownerOf: () => Promise.resolve(this.#id) };
    const steps = await conversationSteps(conversation, owners, () => undefined);
    return () => ({ transcript: plain([conversation]), steps, line: lineOf(conversation) });
  }
}

async function expectFreshResults({ id, pieces }: Chat): Promise<void> {
  const chat = new GrowingChat(id);
  let [earlier, earlierCopy]: [() => unknown, unknown] = [() => undefined, undefined];
  for (const [at, piece] of pieces.entries()) {
    chat.add(piece);
    const kept = await chat.read().catch((error: unknown) => {
      // Only an erasure may outdate the readers. A server then begins with new ones.
      if (!(error instanceof OutdatedProgress && piece.some(([, { key }]) => key === erasureKey)))
        throw error;
      chat.progress = new ReadProgress(undefined, { packsSpans: true });
      return chat.read();
    });
    const fresh = (await chat.read(new ReadProgress(undefined, { packsSpans: true })))();
    expect(kept(), `after piece ${at}`).toEqual(fresh);
    expect(earlier(), `the result before piece ${at}`).toEqual(earlierCopy);
    [earlier, earlierCopy] = [kept, fresh];
  }
}

/** Each piece is one turn of the chats that the benchmarks send. */
function generated(source: "traced" | "thread", turns: number): Chat {
  const chat = endlessChat(1, source, Date.UTC(2026, 0));
  const id = `${source === "traced" ? "otel/desk" : "langgraph"}/${chat.name}`;
  const [thread, tracer] = [new Thread(chat), new Tracer(chat)];
  const entryOf = (key: string, payload: string, metadata = {}): Entry =>
    create(EntrySchema, { key, payload: encoder.encode(payload), metadata });
  const pieces = Array.from({ length: turns }, (): Arrival[] => {
    const steps = chat.nextTurn();
    if (source === "thread")
      return steps
        .flatMap((step) => thread.add(step).flat())
        .map(({ key, payload, metadata }) => [id, entryOf(key, payload, metadata)]);
    const spans = steps.flatMap((step) => tracer.add(step, step === steps.at(-1)));
    const traceId = `otel/traces/${String(spans[0]?.["traceId"])}`;
    return [
      ...spans.map((span): Arrival => [traceId, entryOf("span", JSON.stringify({ ...span, scope: {} }))]),
      [id, create(EntrySchema, { key: "trace", payload: pointerPayloadOf(traceId) })],
    ];
  });
  return { id, pieces };
}

const chats: NamedChat[] = [
  ...(["traced", "thread"] as const).map((source) => [source, () => generated(source, 8)] as const),
  ...recordedChats(/\/(?:otel|langgraph)\/[^/]+$/, 5),
];

test.each(chats.map(([name, load], seed) => [name, load, seed] as const))(
  "the kept reading of %s equals a fresh one after each piece",
  async (_, load, seed) => {
    const [chat, random] = [load(), new SeededRandom(1, seed)];
    const pieces = joined(chat.pieces, random, sized(12, 200)).map((run) => run.flat());
    await expectFreshResults({ ...chat, pieces });
    for (let run = 0; run < sized(1, 2); run += 1)
      await expectFreshResults(disordered(chat, random, sized(8, 24)));
  },
  sizedLimitMs(120_000),
);

describe.each(["traced", "thread"] as const)("a growing %s chat", (source) => {
  test("has each event told once, however long it is", async () => {
    using told =
      source === "traced" ? spyOn(Narrator.prototype, "tell") : spyOn(Player.prototype, "playEvent");
    const { id, pieces } = generated(source, 30);
    const chat = new GrowingChat(id);
    for (const [turn, piece] of pieces.entries()) {
      // The first reading keeps nothing of its telling.
      if (turn === 1) told.mockClear();
      chat.add(piece);
      await chat.read();
    }
    const ofAllReadings = told.mock.calls.length;
    told.mockClear();
    await chat.read(new ReadProgress());
    expect(ofAllReadings).toBeGreaterThan(pieces.length);
    expect(ofAllReadings).toBe(told.mock.calls.length);
  });

  test("keeps its readers without the telling if there is no room for both", async () => {
    const { id, pieces } = generated(source, 12);
    const [chat, kept] = [new GrowingChat(id), new KeptReaders()];
    const { progress } = chat;
    for (const piece of [pieces.slice(0, -2).flat(), pieces.at(-2) ?? []]) {
      chat.add(piece);
      await chat.read();
    }
    const { keptReadersBytes } = shares;
    using restore = new DisposableStack();
    restore.defer(() => Object.assign(shares, { keptReadersBytes }));
    const readersBytes = Math.max(progress.kept.bytes, progress.kept.entries * 512);
    Object.assign(shares, { keptReadersBytes: readersBytes + progress.toldBytes / 2 });
    {
      using loan = await kept.borrow(id, { mayWait: true });
      loan.keep({ detail: "whole", progress }, "shown");
    }
    expect([kept.isEmpty, progress.toldBytes]).toEqual([false, 0]);
    chat.add(pieces.at(-1) ?? []);
    expect((await chat.read())()).toEqual((await chat.read(new ReadProgress()))());
  });

  test("takes memory for its telling only from its second turn until it is discarded", async () => {
    const { id, pieces } = generated(source, 2);
    const chat = new GrowingChat(id);
    const hasMemory: boolean[] = [];
    for (const piece of pieces) {
      chat.add(piece);
      await chat.read();
      hasMemory.push(chat.progress.toldBytes > 0);
    }
    chat.progress.discard();
    expect([...hasMemory, chat.progress.toldBytes > 0]).toEqual([false, true, false]);
  });
});
