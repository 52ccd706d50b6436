/** An application makes the title of a chat with the real SDK, in the request of its first answer. */

import { afterAll, describe, expect, test } from "bun:test";
import { SpanKind, trace } from "@opentelemetry/api";
import { convertToModelMessages, generateId, generateText, streamText, type UIMessage } from "ai";
import { createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { startInProcessServer } from "../../../support/in-process-server.ts";
import { withRepeats } from "../../../support/release-tier.ts";
import { integrationsOf, sendSpans, service, startTracing } from "../chats/tracing.ts";
import { claudeStandIn, textBlock } from "./claude-stand-in.ts";

const server = await startInProcessServer(new URL("../../../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const ledger = createLedgerClient({ url });

interface Setup {
  readonly isStored: boolean;
  readonly integration: keyof typeof integrationsOf;
  readonly hasRouteSpan: boolean;
  readonly order: "before" | "beside" | "after";
}

interface Script {
  /** The questions, each with its answer. An empty answer is a failure. */
  readonly turns: readonly (readonly [string, string])[];
  readonly instructions?: string;
  readonly titleCallOf: (question: UIMessage, text: string) => { instructions?: string; prompt: string };
}

const title = "Parcel delivery status inquiry";
const titleInstructions = "Generate a short chat title (2-5 words) summarizing the user's message.";
const plainCall: Script["titleCallOf"] = (_, prompt) => ({ instructions: titleInstructions, prompt });
const instructions = "You are a friendly assistant!";
const first = ["Where is my parcel?", "It has left our store, and reaches you on Monday."] as const;
const scripts: Record<string, Script> = {
  "one turn": { turns: [first], instructions, titleCallOf: plainCall },
  "two turns": {
    turns: [first, ["And the invoice?", "It is inside."]],
    instructions,
    titleCallOf: plainCall,
  },
  "an answer shorter than the title": { turns: [["hi", "Hello!"]], instructions, titleCallOf: plainCall },
  "no answer": { turns: [["Where is my parcel?", ""]], instructions, titleCallOf: plainCall },
  "no answer, then one": {
    turns: [
      ["Where is my parcel?", ""],
      ["Hello?", "It comes on Monday."],
    ],
    instructions,
    titleCallOf: plainCall,
  },
  "the question as JSON": {
    turns: [["hi", "Hello!"]],
    instructions,
    titleCallOf: (question) => ({
      instructions:
        "\n - you will generate a short title based on the first message a user begins a conversation with",
      prompt: JSON.stringify(question),
    }),
  },
  "no instructions": {
    turns: [["hi", "Hello!"]],
    titleCallOf: (_, text) => ({ prompt: `Write a title for a chat that begins with: ${text}` }),
  },
  "instructions in another language": {
    turns: [["hej", "Hej!"]],
    instructions,
    titleCallOf: (_, prompt) => ({ instructions: "Ge samtalet en kort rubrik.", prompt }),
  },
  "a chat about titles": {
    turns: [["Write a title for my chat about parcels", "Boxes"]],
    instructions: "You suggest a title for each book.",
    titleCallOf: plainCall,
  },
};

const setups = withRepeats<Setup, Setup>(
  [
    { isStored: true, integration: "current", hasRouteSpan: true, order: "beside" },
    { isStored: false, integration: "current", hasRouteSpan: false, order: "before" },
  ],
  [
    { isStored: true, integration: "legacy", hasRouteSpan: false, order: "after" },
    { isStored: false, integration: "both", hasRouteSpan: true, order: "after" },
  ],
);

describe.each(setups)("%j", (setup) => {
  test.each(Object.entries(scripts))("%s", (_, script) => expectTitleApart(setup, script));
});

async function expectTitleApart(setup: Setup, script: Script): Promise<void> {
  const { isStored, integration, hasRouteSpan, order } = setup;
  using tracing = startTracing();
  const [id, userId, claude] = [generateId(), generateId(), claudeStandIn()];
  const chats = createChatStore<UIMessage>({ url, userId, onError() {} });
  const traced = {
    runtimeContext: { sessionId: id, userId },
    telemetry: {
      integrations: integrationsOf[integration](),
      includeRuntimeContext: { sessionId: true, userId: true },
    },
  };
  const history: UIMessage[] = [];
  for (const [at, [text, answer]] of script.turns.entries()) {
    // Spans begin at whole milliseconds, and no person asks twice within one.
    if (at > 0) await Bun.sleep(2);
    const message: UIMessage = { id: generateId(), role: "user", parts: [{ type: "text", text }] };
    history.push(message);
    const generate = async (messages: UIMessage[]): Promise<ReturnType<typeof streamText>> =>
      streamText({
        model: claude.modelOf({ content: answer === "" ? [] : [textBlock(answer)] }),
        ...(script.instructions !== undefined && { instructions: script.instructions }),
        messages: await convertToModelMessages(messages),
        ...traced,
      });
    const respond = async (): Promise<unknown> =>
      isStored
        ? (await chats.respond({ id, message }, generate)).text()
        : (await generate(history)).consumeStream();
    const makeTitle = async (): Promise<unknown> =>
      at === 0 &&
      generateText({
        model: claude.modelOf({ content: [textBlock(title)] }),
        ...script.titleCallOf(message, text),
        ...traced,
      });
    const handle = {
      before: () => makeTitle().then(respond),
      beside: () => Promise.all([makeTitle(), respond()]),
      after: () => respond().then(makeTitle),
    }[order];
    await (hasRouteSpan ? inRouteSpan(handle) : handle());
    if (answer !== "")
      history.push({ id: generateId(), role: "assistant", parts: [{ type: "text", text: answer }] });
  }
  await sendSpans(url, await tracing.take());

  const chat = await ledger.conversation(isStored ? await chats.contextOf(id) : `otel/${service}/${id}`);
  const said = chat.messages.filter(({ role }) => role === "user" || role === "assistant");
  const textsOf = (isSideCall: boolean): string[] =>
    said
      .filter((message) => message.sideCall === isSideCall)
      .map(({ parts }) => parts.flatMap(({ kind, text }) => (kind === "text" ? text : [])).join(""));
  const { turns, failures } = chat;
  const { inputTokens } = (await ledger.usage({ user: userId })).totals;
  expect({ main: textsOf(false), side: textsOf(true), turns, failures, inputTokens }).toEqual({
    main: script.turns.flat(),
    side: [title],
    turns: script.turns.length,
    failures: script.turns.filter(([, answer]) => answer === "").length,
    inputTokens: claude.inputTokens,
  });
}

function inRouteSpan(handle: () => Promise<unknown>): Promise<unknown> {
  const attributes = { "http.method": "POST", "http.route": "/api/chat" };
  return trace
    .getTracer("next.js")
    .startActiveSpan("POST /api/chat", { kind: SpanKind.SERVER, attributes }, (span) =>
      handle().finally(() => span.end()),
    );
}

test("a streamed answer is no title, even if its instructions speak of a chat and of titles", async () => {
  using tracing = startTracing();
  const [id, claude, prompt] = [generateId(), claudeStandIn(), "Which book has Captain Ahab?"];
  const callOf = (system: string, answer: string) => ({
    model: claude.modelOf({ content: [textBlock(answer)] }),
    instructions: system,
    prompt,
    runtimeContext: { sessionId: id },
    telemetry: { integrations: integrationsOf.current(), includeRuntimeContext: { sessionId: true } },
  });
  await inRouteSpan(async () => {
    await generateText(callOf("Classify the input as SAFE or UNSAFE.", "SAFE"));
    await streamText(
      callOf("You are a chat assistant. Give each book's title.", "That is Moby-Dick."),
    ).consumeStream();
  });
  await sendSpans(url, await tracing.take());
  const { messages } = await ledger.conversation(`otel/${service}/${id}`);
  const answers = messages.filter(({ role, sideCall }) => role === "assistant" && !sideCall);
  expect(answers.map(({ parts }) => parts[0]?.text)).toEqual(["That is Moby-Dick."]);
});

test("a prompt for a title needs no question if it is in the trace of the answer", () =>
  expectTitleApart(
    { isStored: true, integration: "current", hasRouteSpan: true, order: "after" },
    { turns: [first], instructions, titleCallOf: () => ({ prompt: "Write a short title for this chat" }) },
  ));
