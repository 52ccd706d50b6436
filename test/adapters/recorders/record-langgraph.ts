// Threads of LangGraph for JavaScript: tools and subgraphs, edits and a branch, a pruned one, and one whose messages have no ids.
import {
  AIMessage,
  type BaseMessage,
  HumanMessage,
  RemoveMessage,
  ToolMessage,
  type UsageMetadata,
} from "@langchain/core/messages";
import { tool } from "@langchain/core/tools";
import { Annotation, END, interrupt, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { ToolNode, toolsCondition } from "@langchain/langgraph/prebuilt";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { plants, plantSchema, report, url, water } from "./report.ts";

type State = typeof MessagesAnnotation.State;

const checkpointer = new LedgerSaver({ url });

function model({ messages }: State): State {
  const prompt = messages.at(-1)?.text;
  if (prompt === "Cut the fern") interrupt("May I?");
  const facts = {
    usage_metadata: {
      input_tokens: 10 + messages.length,
      output_tokens: 5,
      total_tokens: 15 + messages.length,
    },
    response_metadata: { model_name: "stand-in" },
  };
  const tool_calls =
    prompt === "Water the plants"
      ? plants.map((plant) => ({ id: plant, name: "water", args: { plant } }))
      : [];
  return {
    messages: [new AIMessage({ content: `Answer ${messages.length}`, tool_calls, ...facts } as never)],
  };
}

const botanist = new StateGraph(MessagesAnnotation)
  .addNode("think", () => ({ messages: [new AIMessage("Ferns like shade")] }))
  .addEdge(START, "think")
  .compile();
const graph = new StateGraph(MessagesAnnotation)
  .addNode("model", model)
  .addNode(
    "tools",
    new ToolNode([
      tool((input) => water(input as { plant: string }), { name: "water", schema: plantSchema }),
    ]),
  )
  .addNode("botanist", botanist)
  // The messages of this call stay in the subgraph.
  .addNode("library", async () => {
    await botanist.invoke({ messages: [new HumanMessage("Look up ferns")] });
    return { messages: [new AIMessage("The library agrees")] };
  })
  .addConditionalEdges(
    START,
    ({ messages }) => /botanist|library/.exec(messages.at(-1)?.text ?? "")?.[0] ?? "model",
  )
  .addConditionalEdges("model", toolsCondition, ["tools", END])
  .addEdge("tools", "model")
  .compile({ checkpointer });

function linesOf(message: BaseMessage): string[] {
  if (ToolMessage.isInstance(message))
    return [`${message.status === "error" ? "error" : "result"} ${message.tool_call_id} ${message.text}`];
  if (!AIMessage.isInstance(message)) return [`user: ${message.text}`];
  const { text, tool_calls = [], response_metadata } = message;
  const usage = message.usage_metadata as UsageMetadata | undefined;
  return [
    `assistant: ${text}`,
    ...tool_calls.map(({ id, name, args }) => `call ${id} ${name} ${JSON.stringify(args)}`),
    ...(usage
      ? [`tokens ${usage.input_tokens} ${usage.output_tokens} ${String(response_metadata["model_name"])}`]
      : []),
  ];
}

type Config = Parameters<typeof graph.getState>[0];

const say = (config: Config, content: string): Promise<State> =>
  graph.invoke({ messages: [{ role: "user", content }] }, config);

async function record(name: string, converse: (config: Config) => Promise<unknown>): Promise<void> {
  const config = { configurable: { thread_id: name } };
  await converse(config);
  const { values, tasks } = await graph.getState(config);
  const waits = tasks.flatMap(({ interrupts }) => interrupts.map(() => "notice"));
  report(name, await checkpointer.contextOf(name), [
    ...(values as State).messages.flatMap(linesOf),
    ...waits,
  ]);
}

await record("langgraph", async (config) => {
  for (const prompt of ["Water the plants", "Ask the botanist", "Ask the library", "Cut the fern"])
    await say(config, prompt);
});
await record("langgraph-edited", async (config) => {
  await say(config, "Hello");
  const fork = (await graph.getState(config)).config;
  await say(config, "Sell the fern");
  const [first, , , last] = (await say(fork, "Keep the fern")).messages;
  const edits = [
    new RemoveMessage({ id: first?.id ?? "" }),
    new AIMessage({ id: last?.id ?? "", content: "It stays" }),
  ];
  await graph.updateState(config, { messages: edits });
});
await record("langgraph-pruned", async (config) => {
  for (const prompt of ["Water the plants", "Thanks"]) await say(config, prompt);
  await checkpointer.prune(["langgraph-pruned"]);
  await say(config, "Thanks");
});

const chat = Annotation<{ role: string; content: string }[]>({
  reducer: (all, added) => [...all, ...added],
  default: () => [],
});
const echo = new StateGraph(Annotation.Root({ chat }))
  .addNode("agree", () => ({
    chat: [{ role: "assistant", content: "Watered, as on every other day of this week." }],
  }))
  .addEdge(START, "agree")
  .compile({ checkpointer });
const again = (): ReturnType<typeof echo.invoke> =>
  echo.invoke({ chat: [{ role: "user", content: "Again" }] }, { configurable: { thread_id: "echo" } });
for (let turn = 0; turn < 4; turn += 1) await again();
const lines = (await again()).chat.map(({ role, content }) => `${role}: ${content}`);
report("langgraph-without-ids", await checkpointer.contextOf("echo"), lines);
