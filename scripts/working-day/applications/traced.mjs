// An agent on OpenAI's SDK that keeps its chats in memory. The ledger gets only the spans of OpenInference.

import { setSession, setUser, traceAgent, traceTool } from "@arizeai/openinference-core";
import { OpenAIInstrumentation } from "@arizeai/openinference-instrumentation-openai";
import { context } from "@opentelemetry/api";
import OpenAI from "openai";
import { findOrder, modelUrl, serve } from "./serve.mjs";
import { startTracing } from "./tracing.mjs";

const flush = startTracing();
new OpenAIInstrumentation().manuallyInstrument(OpenAI);

const openai = new OpenAI({ baseURL: modelUrl, apiKey: "none" });
const tracedFindOrder = traceTool(findOrder, { name: "find_order" });
const parameters = { type: "object", properties: { order: { type: "string" } } };
const tools = [{ type: "function", function: { name: "find_order", parameters } }];
const histories = new Map();

async function answer(history, question) {
  history.push({ role: "user", content: question });
  for (;;) {
    const request = {
      model: "day-large",
      messages: [...history],
      tools,
      stream_options: { include_usage: true },
    };
    const { content, tool_calls } = await openai.chat.completions.stream(request).finalMessage();
    history.push({ role: "assistant", content, tool_calls });
    if (tool_calls === undefined) return content;
    for (const { id, function: called } of tool_calls)
      history.push({
        role: "tool",
        tool_call_id: id,
        content: tracedFindOrder(JSON.parse(called.arguments)),
      });
  }
}

await serve(async (request, userId) => {
  const { id, messages } = await request.json();
  if (!histories.has(id)) histories.set(id, [{ role: "system", content: "You help with orders." }]);
  const turn = traceAgent((question) => answer(histories.get(id), question), { name: "turn" });
  const named = setUser(setSession(context.active(), { sessionId: id }), { userId });
  return new Response(await context.with(named, () => turn(messages[0].parts[0].text)));
}, flush);
