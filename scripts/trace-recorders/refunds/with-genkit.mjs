// Genkit with its own spans. Each turn is a flow, or with the option `agent` a turn of an agent that stores its session.

import { openAI } from "@genkit-ai/compat-oai/openai";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import { genkit, InMemorySessionStore, z } from "genkit/beta";
import { disableGenkitOTelInitialization, disableOTelRootSpanDetection } from "genkit/tracing";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder } from "./shop.mjs";

disableGenkitOTelInitialization();
// Otherwise Genkit starts a trace of its own, apart from the span that names the conversation.
disableOTelRootSpanDetection();
const provider = new NodeTracerProvider({
  resource: resourceFromAttributes({ "service.name": "shop" }),
  spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
});
provider.register();

const ai = genkit({ plugins: [openAI()], model: openAI.model(scenario.model) });
// Genkit has its own version of Zod.
const inputSchema = z.object({ order: z.number() });
const tools = Object.entries({ find_order: findOrder, refund_order: refundOrder }).map(([name, tool]) =>
  ai.defineTool({ name, description: tool.description, inputSchema }, (input) => tool.execute(input)),
);
const system = scenario.prompts.support;

function agentTurns() {
  const agent = ai.defineAgent({ name: "support", system, tools, store: new InMemorySessionStore() });
  return async (question) => (await agent.chat({ sessionId: scenario.chat }).send(question)).text;
}

function flowTurns() {
  let messages = [];
  return ai.defineFlow("turn", async (prompt) => {
    const response = await ai.generate({ system, messages, prompt, tools });
    messages = response.messages.filter(({ role }) => role !== "system");
    await ai.generate({ system: scenario.prompts.judge, prompt: response.text });
    return response.text;
  });
}

const turn = process.argv.includes("agent") ? agentTurns() : flowTurns();
const attributes = { "gen_ai.conversation.id": scenario.chat, "user.id": scenario.user };
await converse((question) =>
  provider
    .getTracer("shop")
    .startActiveSpan("request", { attributes }, (span) => turn(question).finally(() => span.end())),
);
await provider.shutdown();
