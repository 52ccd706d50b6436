/** Which conversations of several users are flagged, and whose each turn is. */

import { expect, test } from "bun:test";
import type { Conversation } from "../../src/readers/conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { summaryOf } from "../../src/readers/summary.ts";
import { callOf, type SharedTurn, spansOfTurns } from "./shared-turns.ts";
import { conversationIn, linesOf, storedSpans, traceContext, type WrittenSpan } from "./written-traces.ts";

async function read(spans: readonly WrittenSpan[], id = "otel/shop/1"): Promise<Conversation> {
  return await conversationIn(await storedSpans(spans), id);
}

const readTurns = (turns: readonly SharedTurn[]): Promise<Conversation> => read(spansOfTurns("1", turns));
const isFlagged = ({ caveats }: Conversation): boolean => caveats.some(({ kind }) => kind === "shared");
const chargesOf = (conversation: Conversation): string[] =>
  stepsOf(conversation).flatMap(({ message, tokens }) => (tokens ? `${message.user} ${tokens.input}` : []));

const greeting = ["Hello there", "Welcome to the desk! How can I help you today?"] as const;
const boiler = ["The boiler in flat 1 leaks.", "A plumber will come to flat 1 at nine tomorrow."] as const;
const bell = ["The bell of flat 2 is mute.", "An electrician will come to flat 2 at noon."] as const;
const turn = (user: string | undefined, [question, answer]: readonly string[], more = {}): SharedTurn => ({
  user,
  question: question ?? "",
  answer: answer ?? "",
  ...more,
});

test.each<[string, SharedTurn[]]>([
  ["a common system prompt", [turn("a", boiler), turn("b", bell)]],
  [
    "equal greetings",
    [
      turn("a", greeting),
      turn("b", greeting),
      turn("a", boiler, { history: greeting }),
      turn("b", bell, { history: greeting }),
    ],
  ],
  ["a greeting that is traced for only one", [turn("a", greeting), turn("b", bell, { history: greeting })]],
  ["the same first question", [turn("a", boiler), turn("b", boiler), turn("b", bell, { history: boiler })]],
  [
    "an example that one of them asks",
    [turn("a", boiler, { history: boiler }), turn("b", bell, { history: boiler })],
  ],
  ["a question within another", [turn("a", boiler), turn("b", [`${boiler[0]} So does mine.`, "Oh."])]],
  [
    "an answer from the instructions",
    [
      turn("a", boiler, { instructions: `At 9:00. Say: ${boiler[1]}` }),
      turn("b", bell, { instructions: `At 9:01. Say: ${boiler[1]}` }),
    ],
  ],
  [
    "a third user beside a group",
    [turn("a", boiler), turn("b", bell, { history: boiler }), turn("c", greeting)],
  ],
])("users are unrelated despite %s", async (_, turns) => {
  const conversation = await readTurns(turns);
  expect(summaryOf(conversation).problem).toStartWith("unrelated users share this conversation's id");
  expect(conversation.caveats.filter(({ affectsSums }) => affectsSums)).toEqual([]);
  expect(chargesOf(conversation)).toEqual(turns.map(({ user }) => `${user} 9`));
});

test.each<[string, SharedTurn[]]>([
  ["a history", [turn("a", boiler), turn("b", bell, { history: boiler })]],
  [
    "a window that has lost the first",
    [turn("a", boiler), turn("b", bell, { history: boiler }), turn("c", greeting, { history: bell })],
  ],
  [
    "canned answers",
    [turn("a", [boiler[0], "Noted."]), turn("b", [bell[0], "Noted."], { history: [boiler[0], "Noted."] })],
  ],
  [
    "short words",
    [
      turn("a", ["tea?", "Yes."]),
      turn("a", ["now?", "Soon."], { history: ["tea?", "Yes."] }),
      turn("b", bell, { history: ["tea?", "Yes.", "now?", "Soon."] }),
    ],
  ],
  [
    "names in the history",
    [turn("a", [boiler[0], "Ok."]), turn("b", bell, { history: [`a: ${boiler[0]}`, "Ok."] })],
  ],
  [
    "a history as one text",
    [turn("a", boiler), turn("b", bell, { instructions: `So far: ${boiler.join("\n")}` })],
  ],
])("a group chat or a handover with %s is not flagged, and each pays for their turns", async (_, turns) => {
  const conversation = await readTurns(turns);
  expect(isFlagged(conversation)).toBe(false);
  expect(chargesOf(conversation)).toEqual(turns.map(({ user }) => `${user} 9`));
});

test("the turn of one user is no repetition or branch of another's", async () => {
  const { messages } = await readTurns([
    turn("a", greeting),
    turn("b", greeting),
    turn("b", bell, { history: greeting }),
    turn("a", boiler, { history: greeting }),
  ]);
  const told = messages.filter(({ role, dropped }) => role !== "system" && dropped === undefined);
  expect(linesOf(told).map((line) => line.replace(/^\w+: /, ""))).toEqual([
    ...greeting,
    ...greeting,
    ...bell,
    ...boiler,
  ]);
});

test("a turn without a user is nobody's among several, and needs no user beside one", async () => {
  const unnamed = turn(undefined, greeting, { history: boiler });
  const shared = await readTurns([turn("a", boiler), unnamed, turn("b", bell)]);
  expect([chargesOf(shared), summaryOf(shared).turns]).toEqual([["a 9", " 9", "b 9"], 3]);
  const own = await readTurns([turn("a", boiler), unnamed]);
  expect([isFlagged(own), own.users, chargesOf(own)]).toEqual([false, ["a"], ["undefined 9", "undefined 9"]]);
});

test("an answer that only another's history has is charged to its own turn", async () => {
  const spans = spansOfTurns("1", [turn("a", boiler), turn("b", bell, { history: boiler, tokens: 20 })]);
  delete spans[1]?.attributes?.["gen_ai.output.messages"];
  expect(chargesOf(await read(spans))).toEqual(["a 9", "b 20"]);
});

test.each([
  ["a-researcher", "chain"],
  ["researcher", "tool"],
])("the subagent of the user %s in a %s works for the user of its turn", async (user, kind) => {
  const conversation = await read([
    ...spansOfTurns("1", [turn("a", boiler)]),
    { id: 14, end: 15, parent: 10, attributes: { "openinference.span.kind": kind.toUpperCase() } },
    { id: 15, parent: 14, attributes: { ...callOf(turn(user, bell, { tokens: 5 })), "user.id": user } },
  ]);
  expect([isFlagged(conversation), chargesOf(conversation)]).toEqual([false, ["a 9", "a 5"]]);
});

test.each([
  ["one id", { "session.id": "1" }, "otel/shop/1", "this conversation's id"],
  [
    "one id and a user of its own",
    { "session.id": "1", "user.id": "cron" },
    "otel/shop/1",
    "this conversation's id",
  ],
  ["no id", {}, traceContext(1), "this trace"],
])("a batch with %s is flagged, and its total is not counted again", async (_, ids, id, cause) => {
  const total = {
    "openinference.span.kind": "AGENT",
    "gen_ai.usage.input_tokens": 29,
    "output.value": "Done.",
  };
  const conversation = await read(
    [
      { id: 1, end: 99, attributes: { ...ids, ...total } },
      { id: 10, end: 15, parent: 1, attributes: { "user.id": "a" } },
      { id: 11, end: 14, parent: 10, attributes: callOf(turn("a", boiler)) },
      { id: 20, end: 25, parent: 1 },
      {
        id: 21,
        end: 24,
        parent: 20,
        attributes: { ...callOf(turn("b", bell, { tokens: 20 })), "user.id": "b" },
      },
    ],
    id,
  );
  expect(summaryOf(conversation).problem).toStartWith(`unrelated users share ${cause}`);
  expect(chargesOf(conversation)).toEqual(["a 9", "b 20"]);
});

test.each([
  [["a", "b"], true],
  [[undefined, undefined], true],
  [["a", "a"], false],
])("a scrubbed id with the users %j names Logfire's remedy: %p", async ([one, other], isNamed) => {
  const session = "[Scrubbed due to 'session']";
  const spans = spansOfTurns(session, [turn(one, boiler), turn(other, bell)]);
  const { problem } = summaryOf(await read(spans, `otel/shop/${session}`));
  expect(/^Logfire .*: put the id into gen_ai\.conversation\.id/.test(problem)).toBe(isNamed);
});
