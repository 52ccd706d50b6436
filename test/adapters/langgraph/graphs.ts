import { AIMessage } from "@langchain/core/messages";
import { Annotation, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import type { BaseCheckpointSaver } from "@langchain/langgraph-checkpoint";

/** Answers each message, and keeps them all. */
export function chatGraph(
  checkpointer: BaseCheckpointSaver,
  answerTo = (text: string): string => `about ${text}`,
) {
  return new StateGraph(MessagesAnnotation)
    .addNode("answer", ({ messages }) => ({
      messages: [new AIMessage(answerTo(messages.at(-1)?.text ?? ""))],
    }))
    .addEdge(START, "answer")
    .compile({ checkpointer });
}

/** Counts its turns: the state stays small. */
export function countingGraph(checkpointer: BaseCheckpointSaver) {
  const state = Annotation.Root({
    said: Annotation<unknown>(),
    turns: Annotation<number>({ reducer: (sum, more) => sum + more, default: () => 0 }),
  });
  return new StateGraph(state)
    .addNode("count", () => ({ turns: 1 }))
    .addEdge(START, "count")
    .compile({ checkpointer });
}

export function onThread(thread_id: string | number): { configurable: { thread_id: string | number } } {
  return { configurable: { thread_id } };
}
