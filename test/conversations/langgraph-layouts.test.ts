/** A thread with borrowed pieces and shared values is read like one without. */

import { describe, expect, test } from "bun:test";
import { sharedType } from "../../src/adapters/langgraph/shared-value.ts";
import { readerOf } from "../../src/readers/formats/recognise.ts";
import type { StoredMessage } from "../../src/readers/message.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { entryTextOf } from "../../src/indexes/search/documents/passages.ts";
import { conversationOf, linesOf } from "../console/message-lines.ts";
import { entryWith } from "../search/documents/entries.ts";
import { layoutPairs, ownWordsIn } from "./langgraph-layouts.ts";
import { ThreadWriter } from "./langgraph-thread.ts";

function factsOf(message: StoredMessage): object {
  const { agent, isSideCall, dropped, durationMs, earlier } = message;
  return { lines: linesOf(message), agent, isSideCall, dropped, durationMs, earlier: earlier?.map(factsOf) };
}

function readingOf(entries: readonly Entry[]): object {
  const { messages, users, caveats, unreadable, foreign, lacksBeginning } = conversationOf(
    entries,
    "langgraph",
  );
  return { messages: messages.map(factsOf), users, caveats, unreadable, foreign, lacksBeginning };
}

function searchedTextsOf(entries: readonly Entry[]): Set<string> {
  const passages = entries
    .filter(({ key }) => /^(?:checkpoint|write|value):/.test(key))
    .flatMap(({ payload, key, metadata }) => entryTextOf(entryWith(payload, key, metadata)).passages);
  return new Set(passages.map(({ text }) => text).filter(Boolean));
}

const pairs = layoutPairs();

describe.each(pairs)("$name", ({ shared, whole }) => {
  test("is the same conversation in both layouts", () => {
    expect(readingOf(shared)).toEqual(readingOf(whole));
  });

  test("has each message in the entry that it names", () => {
    const { messages } = conversationOf(shared, "langgraph");
    expect(messages).not.toBeEmpty();
    for (const message of messages.flatMap((each) => [each, ...(each.earlier ?? [])])) {
      const stored = new TextDecoder().decode(shared[Number(message.sequence) - 1]?.payload);
      expect(ownWordsIn(stored)).toEqual(expect.arrayContaining(ownWordsIn(linesOf(message).join())));
    }
  });

  test("has the same texts for search", () => {
    expect(searchedTextsOf(shared)).toEqual(searchedTextsOf(whole));
  });
});

describe("a pruned thread with subgraphs", () => {
  const read = (name: string): ReturnType<typeof conversationOf> =>
    conversationOf(pairs.find((pair) => pair.name === name)?.shared ?? [], "langgraph");

  test.each([
    ["python", "without-ids"],
    ["javascript", "functional"],
  ])("has each message without an id once, and a caveat for sums: %s, %s", (language, graph) => {
    const pruned = read(`${language}/pruned/${graph}`);
    const full = read(`${language}/full/${graph}`);
    expect(pruned.messages.flatMap(linesOf)).toEqual(full.messages.flatMap(linesOf));
    expect(pruned.caveats).toMatchObject([{ affectsSums: false }, { affectsSums: true }]);
  });

  test("has no caveat for sums if its messages have ids", () => {
    expect(read("python/pruned/swarm").caveats).toMatchObject([{ affectsSums: false }]);
  });
});

describe("a shared value", () => {
  const key = "value:botanist:__start__:abcdefgh";
  const question = { type: "human", content: "Hello", id: "q" };
  const answer = { type: "ai", content: "Welcome", id: "a" };
  const reply = { lists: [{ path: [], keys: [key] }], value: [answer] };

  function threadWith(piece: unknown, value: unknown, channel = "messages"): ThreadWriter {
    const thread = new ThreadWriter();
    thread.checkpoint({});
    if (piece !== undefined) thread.add(key, piece);
    thread.write("botanist", value, channel, sharedType);
    return thread;
  }

  const read = ({ entries }: ThreadWriter): object => conversationOf(entries, "langgraph");

  test("takes its beginning from a channel that is not shown", () => {
    expect(read(threadWith([question], reply))).toMatchObject({
      messages: [
        { role: "user", sequence: 2n },
        { role: "assistant", sequence: 3n },
      ],
      caveats: [],
    });
  });

  test("without its piece has its own messages and a caveat, until the write is repeated", () => {
    const thread = threadWith(undefined, reply);
    expect(read(thread)).toMatchObject({ messages: [{ role: "assistant" }], caveats: [{ kind: "missing" }] });
    thread.write("botanist", [question, answer]);
    expect(read(thread)).toMatchObject({ messages: [{ role: "user" }, { role: "assistant" }], caveats: [] });
  });

  test("without messages is shown raw, with each piece once", () => {
    const thread = threadWith(["fern"], { ...reply, value: ["rose"] }, "plants");
    thread.write("keeper", { ...reply, value: [] }, "plants", sharedType);
    expect(read(thread)).toMatchObject({
      messages: [2n, 3n].map((sequence) => ({ sequence, parts: [{ label: "plants" }] })),
    });
  });

  test("as an entrypoint's input has the question of a failed run", () => {
    const thread = new ThreadWriter();
    const inputKey = "value::__start__:abcdefgh";
    thread.add(key, [question]);
    thread.add(
      inputKey,
      { lists: [{ path: ["messages"], keys: [key] }], value: { messages: [] } },
      { type: sharedType },
    );
    thread.checkpoint({}, { source: "input", large: { __start__: [key, inputKey] } });
    expect(read(thread)).toMatchObject({ messages: [{ role: "user", sequence: 1n }] });
  });

  const paths = Array.from({ length: 1000 }, (_, at) => ({ path: [at], keys: [key] }));
  test.each([
    ["has no lists", [question], { value: [] }],
    ["has a path without a list", [question], { ...reply, value: {} }],
    ["names too many bytes", ["x".repeat(300_000)], { lists: paths, value: paths.map(() => []) }],
    [
      "cuts a message",
      ["Hello"],
      { lists: [{ path: ["content"], keys: [key] }], value: { ...answer, content: ["again"] } },
    ],
  ])("that %s is unreadable", (_, piece, value) => {
    expect(read(threadWith(piece, value))).toMatchObject({
      unreadable: [3n],
      caveats: [{ kind: "unknown" }],
    });
  });

  test("keeps little, however long its beginning is", () => {
    const history = Array.from({ length: 1000 }, (_, at) => ({ ...question, id: `q${at}` }));
    const thread = threadWith(history, reply);
    const reader = readerOf("langgraph");
    for (const entry of thread.entries) reader.add(entry);
    const before = reader.keptBytes;
    thread.write("keeper", reply, "messages", sharedType);
    for (const entry of thread.entries) reader.add(entry);
    expect(reader.keptBytes - before).toBeLessThan(256);
  });
});
