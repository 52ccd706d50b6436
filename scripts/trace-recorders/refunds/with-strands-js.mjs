// Strands Agents for TypeScript with its own telemetry: a subagent, and a judge that reads each answer.

import { Agent, tool } from "@strands-agents/sdk";
import { OpenAIModel } from "@strands-agents/sdk/models/openai";
import { exportTraces, ids, traced } from "./export-traces.mjs";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder, searchPolicy } from "./shop.mjs";

const provider = exportTraces();

function toolOf(name, { description, inputSchema, execute }) {
  return tool({ name, description, inputSchema, callback: execute });
}

function newAgent(name, options) {
  const model = new OpenAIModel({ api: "chat", modelId: scenario.model });
  return new Agent({ name, model, systemPrompt: scenario.prompts[name], printer: false, ...options });
}

const expert = newAgent("expert", { tools: [toolOf("search_policy", searchPolicy)] });
const support = newAgent("support", {
  tools: [toolOf("find_order", findOrder), toolOf("refund_order", refundOrder), expert.asTool()],
  traceAttributes: ids,
});

async function turn(question) {
  const answer = String(await support.invoke(question)).trim();
  await newAgent("judge").invoke(answer);
  return answer;
}

await converse(traced(provider, turn));
await provider.shutdown();
