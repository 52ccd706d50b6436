// The routes of a chat whose answers survive a reload, and the SDK's client that calls them. It needs no API key.
// This is for an application that keeps its messages in its own database. For a new chat, see chat/start.mjs.
//
//   npm install git+file:///path/to/converge-ledger ai
//   npx --no-install converge-ledger serve    in one terminal
//   node ai-sdk.mjs                           in another
import { createUIMessageStream, createUIMessageStreamResponse, DefaultChatTransport } from "ai";
import { createResumableStreamContext } from "converge-ledger/ai-sdk";

const streams = createResumableStreamContext({
  url: process.env.LEDGER_URL ?? "http://127.0.0.1:8080",
  token: process.env.CONVERGE_LEDGER_TOKEN, // if the server asks for one
});

// POST /api/chat
async function POST(request) {
  const { id, messages } = await request.json();
  const generation = new AbortController(); // aborted by streams.stopStream(id), from any process
  return createUIMessageStreamResponse({
    stream: answer(messages, generation.signal),
    consumeSseStream: streams.record(id, generation, { messages }),
  });
}

// GET /api/chat/ID/stream
function GET(request) {
  const { pathname, searchParams } = new URL(request.url);
  const id = decodeURIComponent(pathname.split("/").at(-2));
  return streams.resumeResponse(id, {
    lastMessageId: searchParams.get("last"),
    lastPartCount: searchParams.get("parts"),
  });
}

// Yours would call streamText({ model, messages, abortSignal }) and toUIMessageStream.
function answer(originalMessages, abortSignal) {
  return createUIMessageStream({
    originalMessages,
    async execute({ writer }) {
      writer.write({ type: "start" });
      writer.write({ type: "text-start", id: "text" });
      for (const delta of "Ferns like shade, damp soil and a little patience.".split(/(?= )/)) {
        await new Promise((resolve) => setTimeout(resolve, 100));
        if (abortSignal.aborted) return;
        writer.write({ type: "text-delta", id: "text", delta });
      }
      writer.write({ type: "text-end", id: "text" });
    },
  });
}

// The page. useChat({ id, transport, resume: true }) makes these calls.
const chatId = crypto.randomUUID();
/** @type {import("ai").UIMessage[]} */
const messages = [{ id: "question", role: "user", parts: [{ type: "text", text: "What do ferns like?" }] }];
// The last message that the page has whole, never a partial answer: see docs/reference/ai-sdk-streams.md for how onFinish moves it on.
const lastWhole = messages.at(-1);
const transport = new DefaultChatTransport({
  api: "http://localhost/api/chat",
  fetch: (url, init) => ({ GET, POST })[init.method](new Request(url, init)), // in place of a web server
  prepareReconnectToStreamRequest: ({ api, id }) => ({
    api: `${api}/${id}/stream?last=${lastWhole?.id ?? ""}&parts=${lastWhole?.parts.length ?? 0}`,
  }),
});

let text = "";
const chunks = await transport.sendMessages({
  chatId,
  messages,
  trigger: "submit-message",
  messageId: undefined,
  abortSignal: undefined,
});
for await (const chunk of chunks) {
  if (chunk.type === "text-delta") text += chunk.delta;
  if (text.includes(",") && (await streams.hasExistingStream(chatId))) break;
}
console.log(`before the reload: ${text}`);

text = "";
for await (const chunk of await transport.reconnectToStream({ chatId })) {
  if (chunk.type === "text-delta") text += chunk.delta;
}
console.log(`after the reload: ${text}`);
