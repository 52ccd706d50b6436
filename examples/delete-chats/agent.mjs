// An agent whose chats are stored by LangGraph and traced with OpenTelemetry. It needs no API key.
import { MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { LedgerSaver } from "converge-ledger/langgraph";

export const url = process.env.LEDGER_URL ?? "http://127.0.0.1:8080";
export const token = process.env.CONVERGE_LEDGER_TOKEN; // if the server asks for one
// One prefix covers the threads and the traces of this application.
export const prefix = "shop/";
export const threadPrefix = `${prefix}chats/`;

const headers = { "ledger-prefix": `${prefix}otel/`, ...(token && { authorization: `Bearer ${token}` }) };
const exporter = new OTLPTraceExporter({ url: `${url}/v1/traces`, headers });
const traces = new TracerProvider({
  resource: resourceFromAttributes({ "service.name": "assistant" }),
  spanProcessors: [new BatchSpanProcessor({ exporter })],
});

const traced = (role, content) => JSON.stringify([{ role, parts: [{ type: "text", content }] }]);

// Yours would call a model, and a library would write the span.
function answer({ messages }, config) {
  const span = traces.getTracer("example").startSpan("chat");
  const question = messages.at(-1).text;
  const reply = { id: crypto.randomUUID(), role: "assistant", content: `You wrote: ${question}` };
  span.setAttributes({
    "gen_ai.operation.name": "chat",
    "gen_ai.conversation.id": config.configurable.thread_id,
    "user.id": config.configurable.user_id,
    "gen_ai.response.id": reply.id,
    "gen_ai.input.messages": traced("user", question),
    "gen_ai.output.messages": traced("assistant", reply.content),
  });
  span.end();
  return { messages: [reply] };
}

const graph = new StateGraph(MessagesAnnotation)
  .addNode("answer", answer)
  .addEdge(START, "answer")
  .compile({ checkpointer: new LedgerSaver({ url, token, prefix: threadPrefix }) });

export async function ask(user, chat, content) {
  await graph.invoke(
    { messages: [{ role: "user", content }] },
    { configurable: { thread_id: chat, user_id: user } },
  );
}

export async function messagesOf(chat) {
  const { values } = await graph.getState({ configurable: { thread_id: chat } });
  return (values.messages ?? []).map(({ text }) => text);
}

export const flushTraces = () => traces.forceFlush();
