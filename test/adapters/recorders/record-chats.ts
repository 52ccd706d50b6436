// One chat with a failing tool through each framework for JavaScript.
import { query } from "@anthropic-ai/claude-agent-sdk";
import { AIMessage } from "@langchain/core/messages";
import { tool } from "@langchain/core/tools";
import { Annotation, END, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { ToolNode, toolsCondition } from "@langchain/langgraph/prebuilt";
import * as agents from "@openai/agents";
import * as ai from "ai";
import { createResumableStreamContext } from "../../../src/adapters/ai-sdk/index.ts";
import { LedgerSessionStore } from "../../../src/adapters/claude-agent/index.ts";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { LedgerSession } from "../../../src/adapters/openai-agents/index.ts";
import type { ChatReport } from "../../conversations/recorded-chats.ts";
import { complete, streamingModel } from "./completions.ts";
import { plantSchema, url, water } from "./report.ts";

const prompts = ["Water the plants", "Thanks"];
const userId = "user/7";
const execute = (input: unknown): string => water(input as { plant: string });

function report(chat: ChatReport): void {
  console.log(JSON.stringify(chat));
}

async function recordLangGraph(name: string): Promise<void> {
  const checkpointer = new LedgerSaver({ url, prefix: `${name}/` });
  const graph = new StateGraph(Annotation.Root({ ...MessagesAnnotation.spec, userId: Annotation<string>() }))
    .addNode("model", async ({ messages }) => {
      const { id, choices, usage } = await complete(name, messages);
      const { content, tool_calls = [] } = choices[0].message;
      const fields = {
        id,
        content: content ?? "",
        tool_calls: tool_calls.map((call) => ({
          id: call.id,
          name: call.function.name,
          args: JSON.parse(call.function.arguments) as object,
        })),
        response_metadata: { model_name: name },
        usage_metadata: {
          input_tokens: usage.prompt_tokens,
          output_tokens: usage.completion_tokens,
          total_tokens: usage.total_tokens,
          input_token_details: { cache_read: usage.prompt_tokens_details.cached_tokens },
        },
      };
      return { messages: [new AIMessage(fields as never)] };
    })
    .addNode("tools", new ToolNode([tool(execute, { name: "water", schema: plantSchema })]))
    .addEdge(START, "model")
    .addConditionalEdges("model", toolsCondition, ["tools", END])
    .addEdge("tools", "model")
    .compile({ checkpointer });
  const config = { configurable: { thread_id: "garden" } };
  for (const content of prompts)
    await graph.invoke({ messages: [{ role: "user", content }], userId }, config);
  report({ name, context: await checkpointer.contextOf("garden"), prompts });
}

async function recordOpenAiAgents(name: string): Promise<void> {
  agents.setTracingDisabled(true);
  agents.setOpenAIAPI("chat_completions");
  const tools = [agents.tool({ name: "water", description: "Waters", parameters: plantSchema, execute })];
  const agent = new agents.Agent({ name: "gardener", model: name, tools });
  const session = new LedgerSession({ url, sessionId: "garden", prefix: `${name}/` });
  for (const prompt of prompts) await agents.run(agent, prompt, { session });
  report({ name, context: await session.getContextId(), prompts });
}

/** The application sends the usage of each step, and that of the whole answer too. */
async function recordAiSdk(name: string): Promise<void> {
  const streams = createResumableStreamContext({ url, prefix: `${name}/` });
  const tools = { water: ai.tool({ inputSchema: ai.jsonSchema(plantSchema), execute }) };
  for (const prompt of prompts) {
    const result = ai.streamText({ model: streamingModel(name), tools, prompt, stopWhen: () => false });
    const stream = ai.toUIMessageStream({
      stream: result.stream,
      onError: String,
      messageMetadata({ part }) {
        if (part.type === "finish") return { userId, totalUsage: part.totalUsage };
        if (part.type !== "finish-step") return undefined;
        return { usage: part.usage, modelId: part.response.modelId, responseId: part.response.id };
      },
    });
    const consumeSseStream = streams.record("garden", new AbortController());
    await ai.createUIMessageStreamResponse({ stream, consumeSseStream }).text();
    while ((await streams.hasExistingStream("garden")) !== "DONE") await Bun.sleep(20);
  }
  report({ name, context: await streams.contextOf("garden"), prompts });
}

async function recordClaude(name: string): Promise<void> {
  const sessionStore = new LedgerSessionStore({ url, prefix: `${name}/` });
  const [sessionId, prompt] = [crypto.randomUUID(), "Read the notes"];
  await Bun.write("notes.txt", "Ferns like shade");
  await Array.fromAsync(
    query({ prompt, options: { sessionStore, sessionId, model: name, tools: ["Read"] } }),
  );
  const projectKey = process.cwd().replaceAll(/[^a-z\d]/gi, "-");
  report({ name, context: await sessionStore.contextOf({ projectKey, sessionId }), prompts: [prompt] });
}

await recordLangGraph("langgraph");
await recordOpenAiAgents("openai-agents");
await recordAiSdk("ai-sdk");
await recordClaude("claude");
