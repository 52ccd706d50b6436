// OpenAI's SDK for TypeScript with a tracer, which the option names. Both tracers support only version 6. A judge reads each answer.

import OpenAI from "openai-6";
import { z } from "zod";
import { exportTraces, traced } from "./export-traces.mjs";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder } from "./shop.mjs";

const provider = exportTraces();
// Bun has no hooks for the loading of modules, so the SDK is patched by hand.
const tracers = {
  async openllmetry() {
    const { OpenAIInstrumentation } = await import("@traceloop/instrumentation-openai");
    new OpenAIInstrumentation().manuallyInstrument(OpenAI);
  },
  async otel() {
    const { OpenAIInstrumentation } = await import("@opentelemetry/instrumentation-openai");
    const [sdk] = new OpenAIInstrumentation({ captureContent: "span_only" }).getModuleDefinitions();
    sdk.patch({ OpenAI });
  },
};
await tracers[process.argv[2]]();

const client = new OpenAI();
const tools = { find_order: findOrder, refund_order: refundOrder };
const declarations = Object.entries(tools).map(([name, { inputSchema }]) => ({
  type: "function",
  function: { name, parameters: z.toJSONSchema(inputSchema) },
}));
const turns = [];

async function complete(prompt, history, options) {
  const messages = [{ role: "system", content: scenario.prompts[prompt] }, ...history];
  const { choices } = await client.chat.completions.create({ model: scenario.model, messages, ...options });
  return choices[0].message;
}

async function resultOf({ id, function: call }) {
  const content = await tools[call.name].execute(JSON.parse(call.arguments)).catch(String);
  return { role: "tool", tool_call_id: id, content };
}

async function turn(question) {
  const added = [{ role: "user", content: question }];
  while (added.at(-1).role !== "assistant") {
    const answer = await complete("support", [...turns.slice(-2).flat(), ...added], { tools: declarations });
    added.push(answer, ...(await Promise.all((answer.tool_calls ?? []).map(resultOf))));
  }
  turns.push(added);
  const { content } = added.at(-1);
  await complete("judge", [{ role: "user", content }]);
  return content;
}

await converse(traced(provider, turn));
await provider.shutdown();
