// A LangGraph agent with a tool and a subagent, whose threads are in the ledger.

import { ChatOpenAI } from "@langchain/openai";
import { createAgent, createMiddleware, tool } from "langchain";
import { z } from "zod";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { connections, findOrder, inTurn, modelUrl, serve } from "./serve.mjs";

const modelOf = (model) => new ChatOpenAI({ model, apiKey: "none", configuration: { baseURL: modelUrl } });
/** With `streamMode: "messages"`, LangChain leaves the model's name out of its answers: see docs/reference/langgraph.md. */
const nameModel = createMiddleware({
  name: "nameModel",
  async wrapModelCall(request, handler) {
    const answer = await handler(request);
    answer.response_metadata.model_name ??= request.model.model;
    return answer;
  },
});
const orders = tool(findOrder, {
  name: "find_order",
  description: "Finds an order.",
  schema: z.object({ order: z.string() }),
});
const researcher = createAgent({
  name: "researcher",
  model: modelOf("day-small"),
  tools: [orders],
  middleware: [nameModel],
});
const research = tool(
  async ({ task }) =>
    (await researcher.invoke({ messages: [{ role: "user", content: task }] })).messages.at(-1).text,
  { name: "research", description: "Asks a researcher.", schema: z.object({ task: z.string() }) },
);
const nextAgent = inTurn(
  connections.map((connection) =>
    createAgent({
      model: modelOf("day-large"),
      tools: [orders, research],
      middleware: [nameModel],
      systemPrompt: "You help with orders.",
      checkpointer: new LedgerSaver({ client: createLedgerClient(connection) }),
    }),
  ),
);

await serve(async (request, user) => {
  const { id, messages } = await request.json();
  const input = { messages: [{ role: "user", content: messages[0].parts[0].text }] };
  const config = { configurable: { thread_id: id, user_id: user }, streamMode: "messages" };
  let answer = "";
  for await (const [chunk] of await nextAgent().stream(input, config)) answer += chunk.text;
  return new Response(answer);
});
