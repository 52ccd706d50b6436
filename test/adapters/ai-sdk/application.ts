// An application server whose model says each line of standard input, up to a full stop.
import {
  convertToModelMessages,
  createUIMessageStreamResponse,
  generateId,
  jsonSchema,
  JsonToSseTransformStream,
  simulateReadableStream,
  streamText,
  tool,
  toUIMessageStream,
  type UIMessage,
} from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { createResumableStreamContext } from "../../../src/adapters/ai-sdk/index.ts";
import { holdTimers } from "../../support/held-timers.ts";
import { lines } from "../../support/lines.ts";
import { shortSilenceMs } from "./short-silence.ts";

const [url = "", script = "", port = "", silenceMs = "", continues = ""] = process.argv.slice(2);
const silence = holdTimers(shortSilenceMs);
const streams = createResumableStreamContext({
  url,
  silenceMs: Number(silenceMs),
  // A test ends an outage only after steps in the browser, which may take longer than a client retries by default.
  retryMs: 3_600_000,
  onRetry: () => {},
});

function words(id: string, isNew: boolean) {
  return new ReadableStream({
    async start(controller) {
      if (isNew) controller.enqueue({ type: "text-start", id });
      for await (const delta of lines(Bun.stdin.stream())) {
        controller.enqueue({ type: "text-delta", id, delta });
        if (delta === ".") break;
      }
      controller.enqueue({ type: "text-end", id });
      controller.close();
    },
  });
}

/** Calls a tool at first if the question names one, and then says the lines. */
function answerTo(messages: UIMessage[]) {
  const last = messages.at(-1);
  const question = last?.role === "user" && last.parts[0]?.type === "text" ? last.parts[0].text : "";
  const usage = { inputTokens: {}, outputTokens: {} };
  const call = [
    { type: "text-start", id: "text" },
    { type: "text-delta", id: "text", delta: "Wait." },
    { type: "text-end", id: "text" },
    { type: "tool-call", toolCallId: "call", toolName: question, input: "{}" },
    { type: "finish", finishReason: { unified: "tool-calls" }, usage },
  ];
  return question in tools ? simulateReadableStream({ chunks: call as never[] }) : words("text", true);
}

const inputSchema = jsonSchema<object>({ type: "object" });
const tools = {
  locate: tool({ inputSchema, outputSchema: jsonSchema<string>({ type: "string" }) }),
  pay: tool({ inputSchema, execute: () => "paid" }),
};

const server = Bun.serve({
  hostname: "127.0.0.1",
  port: Number(port),
  idleTimeout: 0,
  routes: {
    "/": new Response('<main></main><script type="module" src="/page.js"></script>', {
      headers: { "content-type": "text/html" },
    }),
    "/page.js": () => new Response(Bun.file(script)),
    "/notice-silence": () => {
      silence.release();
      return new Response();
    },
    "/api/chat": async (request) => {
      const { id, messages } = (await request.json()) as { id: string; messages: UIMessage[] };
      const model = new MockLanguageModelV4({ doStream: { stream: answerTo(messages) } });
      const { stream } = streamText({
        model,
        tools,
        toolApproval: { pay: "user-approval" },
        messages: await convertToModelMessages(messages),
      });
      return createUIMessageStreamResponse({
        stream: toUIMessageStream({ stream, originalMessages: messages, generateMessageId: generateId }),
        consumeSseStream: streams.record(id, undefined, { messages }),
      });
    },
    "/api/chat/:id/stream": async ({ params: { id }, url: address }) => {
      if (continues === "true")
        await streams.continueStream(id, () =>
          words("text", false).pipeThrough(new JsonToSseTransformStream()),
        );
      const query = new URL(address).searchParams;
      return await streams.resumeResponse(id, {
        lastMessageId: query.get("last"),
        lastPartCount: query.get("parts"),
      });
    },
    "/api/chat/:id/delete": async ({ params: { id } }) => {
      await streams.deleteStreams(id);
      return new Response();
    },
  },
});
await Bun.write(Bun.stdout, `${server.port}\n`);
