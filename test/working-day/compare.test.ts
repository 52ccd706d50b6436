// The working day's comparison must notice every kind of difference. One side is a real server's reading of two chats.
import { afterAll, describe, expect, test } from "bun:test";
import { differencesOf, historyDifferences } from "../../scripts/working-day/compare.ts";
import { fileDifferences, wordsInDirectory } from "../../scripts/working-day/files.ts";
import { levelLines } from "../../scripts/working-day/levels.ts";
import { observe } from "../../scripts/working-day/observed.ts";
import {
  type Chat,
  conversationIdOf,
  type ModelCall,
  prices,
  type Turn,
} from "../../scripts/working-day/truth.ts";
import { verdictOf } from "../../scripts/bench/line.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { startServerProcess } from "../support/server-process.ts";

const tokens = { input: 300, cached: 128, output: 20 };

function chatOf(number: number): Chat {
  const word = `zq00000000000${number}`;
  const question = `q${number} ${word} Where is my kettle?`;
  const output = `a${number} ${word} It has left the depot.`;
  const call: ModelCall = {
    model: "day-large",
    reply: "text",
    history: [`q${number}`],
    lastInput: question,
    output,
    tokens,
  };
  const turn: Turn = {
    kind: "ask",
    questionId: "1",
    question,
    startedMs: 0,
    replies: ["text"],
    calls: [call],
  };
  const person = { id: `u-${number}`, isForgotten: false };
  return { id: `chat-${number}`, application: "chat", person, word, expires: false, turns: [turn] };
}

const kept = chatOf(1);
const forgotten: Chat = { ...chatOf(2), person: { id: "u-2", isForgotten: true } };
const [turn] = kept.turns as [Turn];
const [call] = turn.calls as [ModelCall];

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });
for (const [model, price] of Object.entries(prices)) await ledger.prices.set(model, price);
for (const chat of [kept, forgotten]) {
  const [{ lastInput, output, model }] = chat.turns.flatMap(({ calls }) => calls) as [ModelCall];
  const usage = { prompt_tokens: 300, completion_tokens: 20, prompt_tokens_details: { cached_tokens: 128 } };
  await ledger.append(conversationIdOf(chat), "message", {
    role: "user",
    content: lastInput,
    user_id: chat.person.id,
  });
  await ledger.append(conversationIdOf(chat), "message", {
    role: "assistant",
    content: output,
    model,
    usage,
  });
}
const beforeErasure = await observe(ledger, [kept, forgotten]);
const wordsBeforeErasure = wordsInDirectory(server.data, [kept, forgotten]);
await ledger.eraseUser("u-2", { allApplications: true });
const seen = await observe(ledger, [kept, forgotten]);

const withTurn = (changes: Partial<Turn>): Chat => ({ ...kept, turns: [{ ...turn, ...changes }] });
const withCall = (changes: Partial<ModelCall>): Chat => withTurn({ calls: [{ ...call, ...changes }] });
const keptId = "chats/u-1/chat-1";

describe("the comparison with the truth", () => {
  test("finds no difference in a ledger that is right", () => {
    expect(differencesOf([kept, forgotten], seen)).toEqual([]);
    expect(historyDifferences(kept)).toEqual([]);
    expect(fileDifferences([kept, forgotten], wordsInDirectory(server.data, [kept, forgotten]))).toEqual([]);
  });

  test.each<[string, Chat, string]>([
    ["another word", withCall({ output: `${call.output}!` }), "current messages: item 2 is"],
    ["a lost turn", { ...kept, turns: [turn, turn] }, "current messages: item 3 is null"],
    ["a further answer", withTurn({ calls: [] }), "current messages: item 2 is"],
    [
      "a lost regeneration",
      { ...kept, turns: [turn, { ...turn, kind: "regenerate" }] },
      "abandoned messages: item 1",
    ],
    [
      "a lost subagent",
      withTurn({ calls: [call, { ...call, model: "day-small" }] }),
      "subagent messages: item 1",
    ],
    [
      "one token in show",
      withCall({ tokens: { ...tokens, output: 21 } }),
      "show: outputTokens is 20, not 21",
    ],
    [
      "one token in the list",
      withCall({ tokens: { ...tokens, input: 301 } }),
      "the list: inputTokens is 300, not 301",
    ],
    ["a cost", withCall({ tokens: { ...tokens, cached: 127 } }), "usage: nanodollars is 568000, not 569500"],
    ["a user's cost", withCall({ tokens: { ...tokens, cached: 127 } }), "usage of u-1: nanodollars"],
    ["a model's cost", withCall({ tokens: { ...tokens, cached: 127 } }), "usage of day-large: nanodollars"],
    ["lost traces", { ...kept, application: "shop" }, "inSpans is false, not true"],
    ["a chat that nobody held", { ...kept, id: "other" }, `${keptId} is listed, but is no chat of the day`],
  ])("finds %s", (_, falsified, difference) => {
    expect(differencesOf([falsified, forgotten], seen)).toContainEqual(expect.stringContaining(difference));
  });

  test("finds a person who was erased without asking", () => {
    expect(differencesOf([kept, chatOf(2)], seen)).toContain("chats/u-2/chat-2: show has no message");
  });

  test("finds a forgotten person in every place", () => {
    const differences = differencesOf([kept, forgotten], beforeErasure);
    expect(differences.slice(0, 4)).toEqual(
      ["the list", "show", "search", "an entry"].map(
        (place) => `chats/u-2/chat-2: u-2 is forgotten, but ${place} has it`,
      ),
    );
    expect(differences).toContainEqual(expect.stringContaining("usage of u-2: inputTokens is 300, not 0"));
    expect(fileDifferences([kept, forgotten], wordsBeforeErasure)).toEqual([
      "chats/u-2/chat-2 is erased, but a file has its word zq000000000002",
    ]);
  });

  test("finds a trace that has not expired, and files in which it can see nothing", () => {
    const expired: Chat = { ...kept, application: "kiosk", expires: true };
    expect(differencesOf([expired], seen)).toContain(
      "otel/kiosk/chat-1: it has expired, but an entry has it",
    );
    expect(fileDifferences([kept], new Set())).toEqual(["the files have the words of only 0 of 1 chats"]);
  });

  test("finds a history that an application did not get back", () => {
    expect(historyDifferences({ ...kept, turns: [turn, turn] })).toEqual([
      `${keptId}: the history of turn 2: item 2 is null, not "a1"`,
    ]);
  });

  test.each([
    [1999, 1],
    [2000, 0],
  ])("after a stop of %d ms, a lost partial answer is %d differences", (stopMs, count) => {
    const stopped: ModelCall = {
      model: "day-large",
      reply: "stopped",
      history: [],
      lastInput: "",
      output: "It",
    };
    const chat = withTurn({ stopMs, calls: [stopped] });
    const shown = new Map(
      [...seen.shown].map(([id, each]) => [
        id,
        { ...each, lines: { ...each.lines, current: each.lines.current.slice(0, 1) } },
      ]),
    );
    const differences = differencesOf([chat, forgotten], { ...seen, shown });
    expect(differences.filter((text) => text.includes("current messages"))).toHaveLength(count);
  });
});

describe("memory and lag", () => {
  const flat = Array.from({ length: 100 }, () => 200);
  const rising = flat.map((level, at) => level + 10 * at);
  const levels = { name: "server", seconds: 600, lags: flat, megabytes: flat, peakMegabytes: 300 };

  test.each([
    ["level", {}, ["ok", "ok", "ok"]],
    ["a rising lag", { lags: rising }, ["MISSED", "ok", "ok"]],
    ["rising memory", { megabytes: rising }, ["ok", "MISSED", "ok"]],
    [
      "a short day above the limit",
      { seconds: 599, megabytes: rising, peakMegabytes: 600 },
      ["-", "-", "MISSED"],
    ],
  ])("%s", (_, changes, verdicts) => {
    expect<string[]>(
      levelLines({ ...levels, ...changes }, { chats: 100, memoryMib: 512 }).map(verdictOf),
    ).toEqual(verdicts);
  });
});
