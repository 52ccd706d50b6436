// OpenAI Agents for TypeScript with OpenInference: a guardrail, an agent as a tool, a handoff and a session.

import { OpenAIAgentsInstrumentation } from "@arizeai/openinference-instrumentation-openai-agents";
import * as agents from "@openai/agents";
import { exportTraces, traced } from "./export-traces.mjs";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder, searchPolicy } from "./shop.mjs";

const provider = exportTraces();
// The default processor sends traces to OpenAI.
agents.setTraceProcessors([]);
new OpenAIAgentsInstrumentation({ tracerProvider: provider }).manuallyInstrument(agents);

function toolOf(name, { description, inputSchema, execute }) {
  return agents.tool({ name, description, parameters: inputSchema, execute });
}

function newAgent(name, options) {
  return new agents.Agent({ name, instructions: scenario.prompts[name], model: scenario.model, ...options });
}

const judge = newAgent("judge");
const expert = newAgent("expert", { tools: [toolOf("search_policy", searchPolicy)] });
const finder = toolOf("find_order", findOrder);
const guardrail = {
  name: "guardrail",
  runInParallel: false,
  async execute({ input }) {
    const { finalOutput } = await agents.run(judge, input);
    return { outputInfo: finalOutput, tripwireTriggered: finalOutput !== "acceptable" };
  },
};
const support = newAgent("support", {
  tools: [
    finder,
    toolOf("refund_order", refundOrder),
    expert.asTool({ toolName: "ask_expert", toolDescription: "Asks the expert." }),
  ],
  handoffs: [newAgent("complaints", { instructions: "You take complaints.", tools: [finder] })],
  inputGuardrails: [guardrail],
});
const session = new agents.MemorySession({ sessionId: scenario.chat });
const runner = new agents.Runner({ groupId: scenario.chat });

await converse(
  traced(provider, async (question) => (await runner.run(support, question, { session })).finalOutput),
);
await provider.shutdown();
