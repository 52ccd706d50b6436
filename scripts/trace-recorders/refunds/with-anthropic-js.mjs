// Anthropic's SDK for TypeScript with its own spans: its tool runner, with streams.

import Anthropic from "@anthropic-ai/sdk";
import { betaZodTool } from "@anthropic-ai/sdk/helpers/beta/zod";
import { trace } from "@opentelemetry/api";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder } from "./shop.mjs";

const provider = new NodeTracerProvider({
  resource: resourceFromAttributes({ "service.name": "shop" }),
  spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
});
provider.register();

const client = new Anthropic();
const tools = Object.entries({ find_order: findOrder, refund_order: refundOrder }).map(([name, tool]) =>
  betaZodTool({
    name,
    description: tool.description,
    inputSchema: tool.inputSchema,
    run: (input) => tool.execute(input),
  }),
);
const attributes = { "session.id": scenario.chat, "user.id": scenario.user };
const history = [];

async function answer(question) {
  const asked = { role: "user", content: question };
  const { content } = await client.beta.messages.toolRunner({
    model: "claude-sonnet-4-6",
    max_tokens: 1000,
    system: scenario.prompts.support,
    messages: [...history.slice(-4), asked],
    tools,
    stream: true,
  });
  history.push(asked, { role: "assistant", content });
  return content[0].text;
}

await converse((question) =>
  trace
    .getTracer("shop")
    .startActiveSpan("turn", { attributes }, (span) => answer(question).finally(() => span.end())),
);
await provider.shutdown();
