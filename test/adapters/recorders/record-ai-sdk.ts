// Streams of the AI SDK: an answer of two steps that ends with a tool of the page, and its continuation. Also the messages as plain payloads.
import * as ai from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { createResumableStreamContext } from "../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { plants, plantSchema, report, url, water } from "./report.ts";

const streams = createResumableStreamContext({ url });
const inputSchema = ai.jsonSchema<{ plant: string }>(plantSchema);
const tools = {
  water: ai.tool({ inputSchema, execute: water }),
  locate: ai.tool({ inputSchema, outputSchema: ai.jsonSchema<string>({ type: "string" }) }),
};
const said = (kind: string, text: string): object[] => [
  { type: `${kind}-start`, id: "0" },
  ...text.split(/(?= )/).map((delta) => ({ type: `${kind}-delta`, id: "0", delta })),
  { type: `${kind}-end`, id: "0" },
];
const call = (toolName: string, plant: string): object => ({
  type: "tool-call",
  toolCallId: `${toolName}-${plant}`,
  toolName,
  input: JSON.stringify({ plant }),
});
const finish = (unified: string): object => ({
  type: "finish",
  finishReason: { unified },
  usage: { inputTokens: { total: 10 }, outputTokens: { total: 5 } },
});
const steps = [
  [
    ...said("reasoning", "Both are dry."),
    ...plants.map((plant) => call("water", plant)),
    finish("tool-calls"),
  ],
  [...said("text", "Where is the moss?"), call("locate", "moss"), finish("tool-calls")],
  [...said("text", "It is by the pond."), finish("stop")],
];
const model = new MockLanguageModelV4({
  doStream: () =>
    Promise.resolve({
      stream: ai.simulateReadableStream({ chunks: steps.shift() as never[], chunkDelayInMs: 30 }),
    }),
});

/** Returns the message that the page has after the answer. */
async function answer(messages: ai.UIMessage[]): Promise<ai.UIMessage> {
  const result = ai.streamText({
    model,
    tools,
    messages: await ai.convertToModelMessages(messages),
    stopWhen: () => false,
  });
  const [stream, forPage] = ai
    .toUIMessageStream({
      stream: result.stream,
      originalMessages: messages,
      generateMessageId: ai.generateId,
      onError: String,
    })
    .tee();
  const consumeSseStream = streams.record("garden", new AbortController(), { messages });
  await ai.createUIMessageStreamResponse({ stream, consumeSseStream }).text();
  while ((await streams.hasExistingStream("garden")) !== "DONE") await Bun.sleep(20);
  const last = messages.at(-1);
  const versions = ai.readUIMessageStream({
    stream: forPage,
    ...(last?.role === "assistant" && { message: structuredClone(last) }),
  });
  const whole = (await Array.fromAsync(versions)).at(-1);
  if (whole === undefined) throw new Error("the stream has no message");
  return whole;
}

function linesOf({ role, parts }: ai.UIMessage): string[] {
  return parts.flatMap((part) => {
    if (part.type === "text" || part.type === "reasoning")
      return [`${part.type === "text" ? role : "reasoning"}: ${part.text}`];
    if (!ai.isToolUIPart(part)) return [];
    const result =
      part.state === "output-error"
        ? `error ${part.toolCallId} ${part.errorText}`
        : `result ${part.toolCallId} ${String(part.output)}`;
    return [`call ${part.toolCallId} ${ai.getToolName(part)} ${JSON.stringify(part.input)}`, result];
  });
}

const question: ai.UIMessage = {
  id: "question",
  role: "user",
  parts: [{ type: "text", text: "Water the plants" }],
};
const first = await answer([question]);
Object.assign(first.parts.at(-1) ?? {}, { state: "output-available", output: "pond" });
const whole = await answer([question, first]);
report("ai-sdk", await streams.contextOf("garden"), linesOf(whole));

const ledger = createLedgerClient({ url });
for (const message of [question, whole]) await ledger.append("plain", message.role, { ...message });
report("plain-ui-messages", "plain", [question, whole].flatMap(linesOf));
