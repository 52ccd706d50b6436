// ADK for TypeScript with its own telemetry, and an `AgentTool`.

import { AgentTool, FunctionTool, InMemoryRunner, LlmAgent } from "@google/adk";
import { exportTraces, traced } from "./export-traces.mjs";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder, searchPolicy } from "./shop.mjs";

const provider = exportTraces();

function toolOf(name, { description, inputSchema, execute }) {
  return new FunctionTool({ name, description, parameters: inputSchema, execute });
}

function newAgent(name, tools) {
  return new LlmAgent({ name, model: "gemini-2.5-flash", instruction: scenario.prompts[name], tools });
}

const expert = newAgent("expert", [toolOf("search_policy", searchPolicy)]);
const agent = newAgent("support", [
  toolOf("find_order", findOrder),
  toolOf("refund_order", refundOrder),
  new AgentTool({ agent: expert }),
]);
const runner = new InMemoryRunner({ appName: "shop", agent });
const session = { userId: scenario.user, sessionId: scenario.chat };
await runner.sessionService.createSession({ appName: "shop", ...session });

async function turn(text) {
  const newMessage = { role: "user", parts: [{ text }] };
  const { content, errorMessage } = (await Array.fromAsync(runner.runAsync({ ...session, newMessage }))).at(
    -1,
  );
  if (errorMessage !== undefined) throw new Error(errorMessage);
  return content.parts[0].text;
}

await converse(traced(provider, turn));
await provider.shutdown();
