/** What the providers' packages add to an answer for their own use, in the views of a server. */

import { afterAll, describe, expect, test } from "bun:test";
import { anthropic } from "@ai-sdk/anthropic";
import {
  convertToModelMessages,
  generateId,
  streamText,
  type ToolSet,
  type UIMessage,
  type UIMessageChunk,
} from "ai";
import { createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { uncitedTextsOf } from "../../../../src/answers/evidence/cite.ts";
import { proveConversation } from "../../../../src/answers/evidence/make.ts";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { loadHasher } from "../../../../src/hash/load-hasher.ts";
import { parseJson } from "../../../../src/readers/formats/values.ts";
import { citedReadingIn } from "../../../conversations/evidence-forgery.ts";
import { read } from "../../../conversations/stored-lines.ts";
import { startInProcessServer } from "../../../support/in-process-server.ts";
import { integrationsOf, sendSpans, service, startTracing } from "../chats/tracing.ts";
import { type ClaudeReply, claudeStandIn, textBlock } from "./claude-stand-in.ts";

const worker = new URL("../../../../src/server/store-writer.ts", import.meta.url);
const server = await startInProcessServer(worker, { logIntervalMs: "100" });
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const ledger = createLedgerClient({ url });

/** A word that search would find, unlike real encrypted data. */
const opaque = "zebrafish";
const bookkeeping = new RegExp(`${opaque}|message_start|providerMetadata`);
const page = { url: "https://example.com/post", title: "Delivery times" };
const thoughts = [
  { type: "thinking", thinking: "", signature: opaque },
  { type: "redacted_thinking", data: opaque },
];
const searchedAnswer: ClaudeReply = {
  content: [
    ...thoughts,
    { type: "server_tool_use", id: "srvtoolu_1", name: "web_search", input: { query: "post" } },
    {
      type: "web_search_tool_result",
      tool_use_id: "srvtoolu_1",
      content: [{ ...page, type: "web_search_result", encrypted_content: opaque, page_age: null }],
    },
    {
      ...textBlock("On Monday."),
      citations: [
        { ...page, type: "web_search_result_location", cited_text: "Two days", encrypted_index: opaque },
      ],
    },
  ],
};

interface Setup {
  readonly isStored: boolean;
  readonly integration?: keyof typeof integrationsOf;
}

/** Asks once for each reply, and returns the conversation's id with its user. */
async function chatWith(
  { isStored, integration }: Setup,
  ...replies: ClaudeReply[]
): Promise<[string, string]> {
  using tracing = startTracing();
  const [id, userId, model] = [generateId(), generateId(), claudeStandIn().modelOf(...replies)];
  const chats = createChatStore<UIMessage>({ url, userId, onError() {} });
  const generate = async (messages: UIMessage[]): Promise<ReturnType<typeof streamText>> =>
    streamText({
      model,
      messages: await convertToModelMessages(messages),
      tools: { web_search: anthropic.tools.webSearch_20250305() } as unknown as ToolSet,
      runtimeContext: { sessionId: id, userId },
      telemetry: {
        integrations: integration === undefined ? [] : integrationsOf[integration](),
        includeRuntimeContext: { sessionId: true, userId: true },
      },
    });
  const history: UIMessage[] = [];
  for (const at of replies.keys()) {
    const message: UIMessage = {
      id: `q${at}`,
      role: "user",
      parts: [{ type: "text", text: `Where is parcel ${at}?` }],
    };
    history.push(message);
    const stream = async (messages: UIMessage[]): Promise<ReadableStream<UIMessageChunk>> =>
      (await generate(messages)).toUIMessageStream({
        sendSources: true,
        onFinish: ({ responseMessage }) => void history.push(responseMessage),
      });
    if (isStored) await (await chats.respond({ id, message }, stream)).text();
    else await Array.fromAsync(await stream(history));
  }
  if (integration !== undefined) await sendSpans(url, await tracing.take());
  return [isStored ? await chats.contextOf(id) : `otel/${service}/${id}`, userId];
}

function textOf(value: unknown): string {
  return JSON.stringify(value, (_, member: unknown) => (typeof member === "bigint" ? 0 : member));
}

describe.each<Setup>([
  { isStored: true },
  { isStored: true, integration: "current" },
  { isStored: false, integration: "current" },
  { isStored: false, integration: "legacy" },
])("%j", (setup) => {
  test.each<[string, ClaudeReply]>([
    ["nothing", { content: [] }],
    ["an empty text", { content: [textBlock("")] }],
    ["a refusal", { content: [], stopReason: "refusal" }],
    ["signed thoughts up to the limit", { content: thoughts, stopReason: "max_tokens" }],
  ])("a turn in which Claude gives %s has failed", async (_, reply) => {
    const chat = await ledger.conversation((await chatWith(setup, reply))[0]);
    expect(chat).toMatchObject({ turns: 1, failures: 1 });
    expect(textOf(chat.messages)).not.toMatch(bookkeeping);
  });

  test("views, Download and search have the contents alone", async () => {
    const [id, user] = await chatWith(setup, searchedAnswer, {
      content: [textBlock("On Fri")],
      stopReason: "max_tokens",
    });
    const chat = await ledger.conversation(id);
    expect(chat).toMatchObject({ turns: 2, failures: 0 });
    expect(textOf(chat.messages)).not.toMatch(bookkeeping);
    const parts = chat.messages.flatMap((message) => message.parts);
    expect(parts.filter(({ kind }) => kind === "reasoning")).toEqual([]);
    // The older spans lack the results of the provider's tools.
    const result =
      setup.integration === "legacy" ? {} : { result: { text: expect.stringContaining(page.title) } };
    expect(parts.filter(({ kind }) => kind === "call")).toMatchObject([result]);
    const lines = await Array.fromAsync(ledger.flaggedAnswers({ user, finish: "length" }));
    expect(lines).toMatchObject([{ answer: { content: "On Fri" } }]);
    expect(textOf(lines)).not.toMatch(bookkeeping);
    for (const word of [opaque, "message_start"]) expect((await ledger.search(word)).hits).toEqual([]);
    expect((await ledger.search(`"${page.title}"`)).hits).not.toEqual([]);
  });
});

test("evidence cites every text of an answer with sources", async () => {
  const [id] = await chatWith({ isStored: true }, searchedAnswer);
  const { text } = await proveConversation(ledger, id, { hasher: await loadHasher() });
  expect(uncitedTextsOf(citedReadingIn(text))).toEqual([]);
});

test("Claude's summary of the history is no answer", async () => {
  const [id] = await chatWith(
    { isStored: true },
    { content: [{ type: "compaction", content: "A parcel is late." }] },
  );
  const { failures, messages } = await ledger.conversation(id);
  expect([failures, messages[1]?.parts[0]]).toMatchObject([
    1,
    { kind: "reasoning", text: "A parcel is late." },
  ]);
});

test.each<[string, object, object | undefined]>([
  ["openai.compaction", { type: "compaction", itemId: "cmp_1", encryptedContent: opaque }, undefined],
  ["google.processing_call", { signature: opaque, interactionId: "i" }, undefined],
  ["acme.start", { requestId: "r", usage: { tokens: 3 }, steps: [{ thoughtSignature: opaque }] }, undefined],
  ["acme.verse", { text: "Roses are red", signature: opaque }, { text: "Roses are red" }],
  ["anthropic.container_upload", { fileId: "file_1" }, { fileId: "file_1" }],
])("a recorded stream and a saved message keep only the content of %s", (kind, fields, content) => {
  const part = { type: "custom", kind, providerMetadata: { [kind.split(".")[0] ?? ""]: fields } };
  const streamed = read("ai-sdk", [{ key: "chunks", metadata: { producer: "0", batch: "1" }, json: [part] }]);
  const saved = read("plain", [{ key: "message", json: { id: "a", role: "assistant", parts: [part] } }]);
  for (const { messages } of [streamed, saved]) {
    const values = messages
      .flatMap(({ parts }) => parts)
      .map((each) => "value" in each && parseJson(each.value));
    expect(values).toEqual(content === undefined ? [] : [{ ...content, type: "custom", kind }]);
  }
});
