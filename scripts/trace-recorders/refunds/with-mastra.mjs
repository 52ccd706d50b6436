// Mastra with its OtelExporter. A processor has each question judged, and the memory keeps its last messages.

import { openai } from "@ai-sdk/openai";
import { Agent } from "@mastra/core/agent";
import { Mastra } from "@mastra/core/mastra";
import { InMemoryStore } from "@mastra/core/storage";
import { createTool } from "@mastra/core/tools";
import { Memory } from "@mastra/memory";
import { Observability } from "@mastra/observability";
import { OtelExporter } from "@mastra/otel-exporter";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder, searchPolicy } from "./shop.mjs";

function newAgent(id, options) {
  const instructions = scenario.prompts[id];
  return new Agent({ id, name: id, instructions, model: openai.chat(scenario.model), ...options });
}

const judge = newAgent("judge");
const expert = newAgent("expert", {
  description: "Knows the policy.",
  tools: { search_policy: createTool({ id: "search_policy", ...searchPolicy }) },
});
const guardrail = {
  id: "guardrail",
  async processInput({ messages, tracingContext }) {
    await judge.generate(messages.at(-1).content.parts[0].text, { tracingContext });
    return messages;
  },
};
const support = newAgent("support", {
  tools: {
    find_order: createTool({ id: "find_order", ...findOrder }),
    refund_order: createTool({ id: "refund_order", ...refundOrder }),
  },
  agents: { expert },
  inputProcessors: [guardrail],
  memory: new Memory({ options: { lastMessages: 4 } }),
});
const endpoint = `${process.env.OTEL_EXPORTER_OTLP_ENDPOINT}/v1/traces`;
const exporter = new OtelExporter({ provider: { custom: { endpoint, protocol: "http/protobuf" } } });
const mastra = new Mastra({
  agents: { support },
  storage: new InMemoryStore(),
  observability: new Observability({ configs: { otel: { serviceName: "shop", exporters: [exporter] } } }),
});

await converse(async (question) => {
  const memory = { thread: scenario.chat, resource: scenario.user };
  const { steps } = await mastra.getAgent("support").generate(question, { memory });
  return steps.at(-1).text;
});
await mastra.shutdown();
