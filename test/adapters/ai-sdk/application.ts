// An application server whose model says each line of standard input, up to a full stop.
import {
  createUIMessageStreamResponse,
  generateId,
  JsonToSseTransformStream,
  streamText,
  toUIMessageStream,
} from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { createResumableStreamContext } from "../../../src/adapters/ai-sdk/index.ts";
import { lines } from "../../support/lines.ts";

const [url = "", script = "", port = "", silenceMs = ""] = process.argv.slice(2);
const streams = createResumableStreamContext({ url, silenceMs: Number(silenceMs), onRetry: () => {} });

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

const server = Bun.serve({
  hostname: "127.0.0.1",
  port: Number(port),
  idleTimeout: 0,
  routes: {
    "/": new Response('<script type="module" src="/page.js"></script>', {
      headers: { "content-type": "text/html" },
    }),
    "/page.js": () => new Response(Bun.file(script)),
    "/api/chat": async (request) => {
      const { id } = (await request.json()) as { id: string };
      const model = new MockLanguageModelV4({ doStream: { stream: words("text", true) } });
      const { stream } = streamText({ model, prompt: "count" });
      return createUIMessageStreamResponse({
        stream: toUIMessageStream({ stream, originalMessages: [], generateMessageId: generateId }),
        consumeSseStream: streams.record(id),
      });
    },
    "/api/chat/:id/stream": async ({ params: { id }, url: address }) => {
      await streams.continueStream(id, () =>
        words("text", false).pipeThrough(new JsonToSseTransformStream()),
      );
      return await streams.resumeResponse(id, { lastMessageId: new URL(address).searchParams.get("last") });
    },
  },
});
await Bun.write(Bun.stdout, `${server.port}\n`);
