// A chat from an application's old table, with the traces that other providers and careless storing leave.
import type { UIMessage } from "ai";

type Part = UIMessage["parts"][number];

const step: Part = { type: "step-start" };
const call = (toolCallId: string): Part => ({
  type: "tool-weather",
  toolCallId,
  state: "output-available",
  input: { city: "Oslo" },
  output: "rain",
});
const expired = (itemId: string): object => ({ providerMetadata: { openai: { itemId } } });

/** The parts of an answer, each of which some provider refuses. */
export const oldAnswers: Record<string, Part[]> = {
  "foreign call id": [step, call("functions.weather:0")],
  "repeated call id": [step, call("call_0"), step, call("call_0")],
  "long call id": [step, call(`call_${"0".repeat(80)}`)],
  "expired items": [
    step,
    { type: "reasoning", text: "", ...expired("rs_old") },
    { type: "text", text: "Rain.", ...expired("msg_old") },
  ],
  "text before a step with a call": [step, { type: "text", text: "One moment." }, step, call("call_1")],
  "call without a result": [
    step,
    { type: "tool-weather", toolCallId: "call_2", state: "input-available", input: { city: "Oslo" } },
  ],
  "no parts": [],
};

export function oldChat(question: string, parts: Part[]): UIMessage[] {
  return [
    { id: "old-question", role: "user", parts: [{ type: "text", text: question }] },
    { id: "old-answer", role: "assistant", parts },
  ];
}
