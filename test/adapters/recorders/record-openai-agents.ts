// Sessions of the OpenAI Agents SDK for JavaScript, with a handoff, a popped item and both kinds of compaction.
import * as sdk from "@openai/agents";
import { assistantMessage, functionCall, modelResponse, ScriptedModel } from "@openai/agents/testing";
import { LedgerSession } from "../../../src/adapters/openai-agents/index.ts";
import { plants, plantSchema, report, url, water } from "./report.ts";

sdk.setTracingDisabled(true);

function lineOf(item: sdk.AgentInputItem): string {
  if (item.type === "function_call") return `call ${item.callId} ${item.name} ${item.arguments}`;
  if (item.type === "function_call_result")
    return `${item.callId === "cactus" ? "error" : "result"} ${item.callId} ${(item.output as { text: string }).text}`;
  if (item.type === "reasoning") return `reasoning: ${item.content[0]?.text}`;
  if (!("role" in item)) return "notice";
  return `${item.role}: ${typeof item.content === "string" ? item.content : (item.content[0] as { text: string }).text}`;
}

function compacting(underlyingSession: LedgerSession): sdk.OpenAIResponsesCompactionSession {
  const output = [
    { type: "message", role: "user", content: [{ type: "input_text", text: "Water the plants" }] },
    { type: "compaction", id: "summary", encrypted_content: "opaque" },
  ];
  const client = { responses: { compact: () => Promise.resolve({ output, usage: {} }) } };
  return new sdk.OpenAIResponsesCompactionSession({
    client: client as never,
    underlyingSession,
    compactionMode: "input",
  });
}

async function record(name: string, wrap?: typeof compacting): Promise<void> {
  const outputs: sdk.ModelResponse["output"][] = [
    [
      { type: "reasoning", id: "thought", content: [{ type: "input_text", text: "Both are dry." }] },
      ...plants.map((plant) => functionCall("water", { plant }, { callId: plant })),
    ],
    [functionCall("transfer_to_botanist", {}, { callId: "handoff" })],
    ...[0, 1, 2].map((count) => [assistantMessage(`Answer ${count}`)]),
  ];
  const model = new ScriptedModel(outputs.map((output) => modelResponse(output)));
  const tools = [
    sdk.tool({
      name: "water",
      description: "Waters",
      parameters: plantSchema,
      execute: (input) => water(input as { plant: string }),
    }),
  ];
  const agent = new sdk.Agent({
    name: "gardener",
    model,
    tools,
    handoffs: [new sdk.Agent({ name: "botanist", model })],
  });
  const session = new LedgerSession({ url, sessionId: name });
  for (const prompt of ["Water the plants", "Thanks"]) await sdk.run(agent, prompt, { session });
  await session.popItem();
  await wrap?.(session).runCompaction({ force: true });
  await sdk.run(agent, "Thanks", { session });
  report(name, await session.getContextId(), (await session.getItems()).map(lineOf));
}

await record("openai-agents");
// The recording "openai-agents-compacted" has the clear and the add of version 0.7.0.
await record("openai-agents-compacted-atomically", compacting);
