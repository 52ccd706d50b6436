/** The nearest instructions above an answer are those of its call, and unchanged ones are shown once. */

import { expect, test } from "bun:test";
import type { PlacedMessage } from "../../src/readers/conversation.ts";
import type { Message } from "../../src/readers/message.ts";
import { joinedMessages } from "../../src/readers/twins/joined-messages.ts";
import { model, type Node, ofKind, read, request, said } from "./span-trees.ts";
import { type Line, read as readStored } from "./stored-lines.ts";

const promptOf = (letter: string): string => `You sell tickets. Tariff: ${letter}`;
const textsUpTo = (turn: number): string[] =>
  Array.from({ length: turn + 1 }, (_, at) => [
    `What does trip ${at} cost?`,
    `Trip ${at} costs a euro.`,
  ]).flat();
const callOf = (letter: string, turn: number): Node =>
  model(promptOf(letter), textsUpTo(turn).slice(0, -1), textsUpTo(turn).at(-1));

/** The letter of each shown instruction, and a dot for each answer. */
function outlineOf(messages: readonly Message[], isSideCall?: true): string {
  return messages
    .filter((message) => message.isSideCall === isSideCall)
    .map(({ role, parts: [part] }) => {
      if (role === "system" && part?.kind === "text") return part.text.at(-1);
      return role === "assistant" ? "." : "";
    })
    .join("");
}

function chatOf(turn: number): object[] {
  return textsUpTo(turn).map((content, at) => ({ role: at % 2 === 0 ? "user" : "assistant", content }));
}

function requestsOf(letters: readonly string[]): Line[] {
  const requests = letters.map((letter, turn) => [
    { role: "system", content: promptOf(letter) },
    ...chatOf(turn).slice(0, -1),
  ]);
  return [...requests, chatOf(letters.length - 1).slice(-1)].map((messages) => ({
    key: "call",
    json: { messages },
  }));
}

/** With `copy`, the ids are those of a history that is stored again. */
function pydanticOf(letters: readonly string[], copy = 0): Line[] {
  const idOf = (at: number): string => String(1000 * copy + at).padStart(40, "0");
  return textsUpTo(letters.length - 1).map((content, at) => {
    const timestamp = `2027-01-01T10:00:${10 + at}Z`;
    const message =
      at % 2 === 0
        ? {
            kind: "request",
            instructions: promptOf(letters[at / 2] ?? ""),
            parts: [{ part_kind: "user-prompt", content, timestamp }],
          }
        : { kind: "response", model_name: "small-1", timestamp, parts: [{ part_kind: "text", content }] };
    return { key: `message:${idOf(at)}`, json: { parent: at === 0 ? null : idOf(at - 1), message } };
  });
}

const cases = [
  ["AAB", "A..B."],
  ["ABA", "A.B.A."],
  ["ABBAAB", "A.B..A..B."],
];

test.each(cases)("calls with the instructions %s read as %s", async (given, shown) => {
  const letters = given.split("");
  const traced = await read(...letters.map(callOf));
  const withOneCopy = readStored("plain", [
    { key: "chat", json: [{ role: "system", content: promptOf("A") }, ...chatOf(letters.length - 1)] },
  ]).messages.map((message): PlacedMessage => ({ ...message, contextId: "chat", timeNs: 0n }));
  expect({
    traced: outlineOf(traced.messages),
    requests: outlineOf(readStored("plain", requestsOf(letters)).messages),
    pydantic: outlineOf(readStored("pydantic-ai", pydanticOf(letters)).messages),
    storedAgain: outlineOf(
      readStored("pydantic-ai", [...pydanticOf(letters), ...pydanticOf(letters, 1)]).messages,
    ),
    joined: outlineOf(joinedMessages({ source: "plain", messages: withOneCopy }, traced)),
  }).toEqual({ traced: shown, requests: shown, pydantic: shown, storedAgain: shown, joined: shown });
});

test.each(cases)(
  "a side call with the instructions %s reads as %s, and leaves the chat's alone",
  async (given, shown) => {
    const judge = (letter: string, turn: number): Node =>
      ofKind("GUARDRAIL", {}, model(`Judge it by list ${letter}`, [`Draft ${turn}`], `Verdict ${turn}`));
    const { messages } = await read(
      ...given.split("").map((letter, turn) => request(callOf("C", turn), judge(letter, turn))),
    );
    expect([outlineOf(messages, true), outlineOf(messages)]).toEqual([shown, `C${".".repeat(given.length)}`]);
  },
);

test("instructions are shown again when a second part is taken away", async () => {
  const withPart = ({ attributes = {} }: Node): Node => {
    const [first, ...others] = JSON.parse(String(attributes["gen_ai.input.messages"])) as object[];
    const input = [first, said("system", "Document D"), ...others];
    return { attributes: { ...attributes, "gen_ai.input.messages": JSON.stringify(input) } };
  };
  const { messages } = await read(callOf("A", 0), withPart(callOf("A", 1)), callOf("A", 2), callOf("A", 3));
  expect(outlineOf(messages)).toBe("A.D.A..");
});
