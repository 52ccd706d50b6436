/** Real libraries have run one chat whose answers are whole, cut, cut before any text, filtered, refused, empty, stopped and whole. */

import { describe, expect, test } from "bun:test";
import { allItemsOf } from "../../src/api/mcp/conversation-items.ts";
import { readableTranscript } from "../../src/client/conversations.ts";
import type { Conversation } from "../../src/readers/conversation.ts";
import { isFlagged } from "../../src/readers/endings.ts";
import { noAnswer, noText } from "../../src/readers/formats/otel/lack-caveats.ts";
import { type Step, stepsOf } from "../../src/readers/steps.ts";
import { transcriptText } from "../../src/readers/transcript-text.ts";
import { responsesOf } from "../../src/readers/transcript.ts";
import { joinedChat, readHalves, stepsOfHalves } from "../../src/readers/twins/chat.ts";
import { joinedSteps } from "../../src/readers/twins/step-pairs.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { portOf } from "./contexts-port.ts";

const all = "length length! filtered! refused empty!";
const withoutRefusal = "length length! filtered! empty!";
const withoutText = "length length filtered!";
const ofAiSdk = "length length! filtered! filtered empty!";
const ofAgents = "length! length! filtered! refused empty!";
const ofPydantic = "length length run! refused run! refused empty empty run!";

/** The marks and failures of the traces, of the store, and of both. Where they are fewer than `all`, the library tells no more. */
const outcomes: Readonly<Record<string, readonly [traced: string, stored?: string, joined?: string]>> = {
  adk: [withoutRefusal, withoutRefusal, withoutRefusal],
  "ai-sdk": [ofAiSdk, ofAiSdk, ofAiSdk],
  "anthropic-sdk": ["length length! refused! refused empty!"],
  "anthropic-sdk+no-text": ["length length refused! refused"],
  "langchain+langfuse": ["empty! empty! refused empty! model!", all, `${all} model!`],
  "langchain+langsmith": [all, all, all],
  "langchain+openinference": [all, all, all],
  "langchain+openinference+no-text": [withoutText, all, all],
  "langchain+openinference+responses": [all, all, all],
  "langchain+openllmetry": ["length length! empty! empty!", all, all],
  openai: [all],
  "openai+no-text": [withoutText],
  "openai+responses": [all],
  "openai+stream": [all],
  "openai-agents": [ofAgents, "", ofAgents],
  "openai-sdk+logfire": [withoutRefusal],
  "openai-sdk+openllmetry": [all],
  "pydantic-ai": [ofPydantic, "length refused", ofPydantic],
};

function outcomeOf(steps: readonly Pick<Step, "kind" | "finish" | "status">[]): string {
  return steps
    .filter(({ finish, status }) => isFlagged(finish) || status === "error")
    .map(({ kind, finish, status }) => (isFlagged(finish) ? finish : kind) + (status === "error" ? "!" : ""))
    .join(" ");
}

/** The traced half is the first. */
function halvesOf(name: string): Promise<Conversation[]> {
  const { contexts } = loadRecording({ scenario: "endings", name });
  const stored = [...contexts.keys()].filter((id) => id.endsWith("/chat-7") && !id.startsWith("otel/"));
  return readHalves(portOf(contexts), ["otel/shop/chat-7", ...stored], {});
}

describe.each(recordingFiles("endings").map(({ name }) => name))("%s", (name) => {
  const [traced = "", stored, joined = traced] = outcomes[name] ?? [];

  test("each half has the endings that it can know", async () => {
    const told = (await halvesOf(name)).map((half) => outcomeOf(stepsOf(half)));
    expect(told).toEqual(stored === undefined ? [traced] : [traced, stored]);
  });

  test("the messages and the counts of the chat have each ending once, and the tokens of each call", async () => {
    const halves = await halvesOf(name);
    const shown = stepsOf(joinedChat(halves) ?? { source: "plain", messages: [] });
    const counted = joinedSteps(stepsOfHalves(halves)).toSorted((a, b) => a.timeMs - b.timeMs);
    const inputOf = (steps: readonly Step[]): number =>
      steps.reduce((sum, { tokens }) => sum + (tokens?.input ?? 0), 0);
    expect([outcomeOf(shown), outcomeOf(counted)]).toEqual([joined, joined]);
    expect(inputOf(counted)).toBe(inputOf(halves.slice(0, 1).flatMap(stepsOf)));
  });

  test("only a sender without texts is advised to record them", async () => {
    const [{ caveats }] = (await halvesOf(name)) as [Conversation];
    expect(caveats.some(({ text }) => text === noText.text)).toBe(name === "anthropic-sdk+no-text");
  });
});

test.each(["openai", "langchain+openinference"])(
  "%s is shown with its marks, and the words of its refusal",
  async (name) => {
    const transcript = readableTranscript([...(responsesOf((await halvesOf(name)).slice(-1)) ?? [])]);
    const text = transcriptText(transcript, { isPlain: true });
    expect(text.match(/(?<=^assistant .*  \().*(?=\)$)/gm)).toEqual([
      "cut at the token limit",
      "cut at the token limit",
      "filtered",
      "refused",
      "empty",
    ]);
    expect(text).toContain("(refused)\n    I cannot help with that.");
    expect(text).not.toContain("not recorded");
    expect(transcript.problem).not.toContain(noAnswer.text);
    expect(transcript).toMatchObject({
      failed: true,
      failures: 3,
      lastError: "The model ended its turn without an answer.",
    });
  },
);

test("the items of MCP have the marks, also of an empty answer that was asked for again", async () => {
  const transcript = readableTranscript([...(responsesOf(await halvesOf("pydantic-ai")) ?? [])]);
  const marks = allItemsOf(transcript).flatMap(({ fields }) => ("finish" in fields ? fields.finish : []));
  expect(marks).toEqual(["length", "length", "refused", "refused", "empty", "empty"]);
});
