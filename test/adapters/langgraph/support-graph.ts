import { AIMessage, ToolMessage } from "@langchain/core/messages";
import { END, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import type { BaseCheckpointSaver } from "@langchain/langgraph-checkpoint";

// With `exactOptionalPropertyTypes`, LangChain's types do not know this field.
const usage: object = { usage_metadata: { input_tokens: 400, output_tokens: 25, total_tokens: 425 } };

function modelSays(content: string, calls: AIMessage["tool_calls"] = []): AIMessage {
  return new AIMessage({
    content,
    tool_calls: calls,
    ...usage,
    response_metadata: { model_name: "small-1" },
  });
}

const answer = `## Order 7731

The parcel was **damaged** in Hamburg. You can choose:

1. a replacement, by \`express\`
2. a refund, see [our terms](https://shop.example/terms)

| item | price |
| ---- | ----: |
| lamp | 49.00 |`;

/** Answers a question about an order with two tools, of which one fails, and a subgraph. It answers anything else at once. */
export function supportGraph(checkpointer: BaseCheckpointSaver) {
  const billing = new StateGraph(MessagesAnnotation)
    .addNode("check", () => ({ messages: [modelSays("The invoice is paid.")] }))
    .addEdge(START, "check")
    .compile();
  const calls = [
    { id: "call-1", name: "track_parcel", args: { order: 7731, fields: ["state", "depot"] } },
    { id: "call-2", name: "call_carrier", args: { depot: "Hamburg" } },
  ];
  return new StateGraph(MessagesAnnotation)
    .addNode("plan", () => ({ messages: [modelSays("I will look it up.", calls)] }))
    .addNode("tools", () => ({
      messages: [
        new ToolMessage({ tool_call_id: "call-2", content: "The carrier is unavailable", status: "error" }),
        new ToolMessage({ tool_call_id: "call-1", content: '{"state":"damaged","depot":"Hamburg"}' }),
      ],
    }))
    .addNode("billing", billing)
    .addNode("answer", () => ({ messages: [modelSays(answer)] }))
    .addNode("agree", () => ({ messages: [modelSays("It is on its way.")] }))
    .addConditionalEdges(START, ({ messages }) =>
      messages.at(-1)?.text.includes("order") ? "plan" : "agree",
    )
    .addEdge("plan", "tools")
    .addEdge("tools", "billing")
    .addEdge("billing", "answer")
    .addEdge("answer", END)
    .compile({ checkpointer });
}
