// The Claude Agent SDK with the telemetry of the Claude Code that it starts: tools in an MCP server, a subagent, and a resumed session.

import { createSdkMcpServer, query, tool } from "@anthropic-ai/claude-agent-sdk";
import { trace } from "@opentelemetry/api";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import scenario from "./scenario.json" with { type: "json" };
import { converse, findOrder, refundOrder, searchPolicy } from "./shop.mjs";

const tools = Object.entries({
  find_order: findOrder,
  refund_order: refundOrder,
  search_policy: searchPolicy,
}).map(([name, own]) =>
  tool(name, own.description, own.inputSchema.shape, async (input) => ({
    content: [{ type: "text", text: await own.execute(input) }],
  })),
);
const expert = {
  description: "Knows the policy.",
  prompt: scenario.prompts.expert,
  tools: ["mcp__shop__search_policy"],
};
const sessionId = process.env.SHOP_SESSION;
let session = { sessionId };

async function answer(prompt) {
  const options = {
    ...session,
    model: "claude-sonnet-4-6",
    systemPrompt: scenario.prompts.support,
    tools: ["Agent"],
    agents: { expert },
    mcpServers: { shop: createSdkMcpServer({ name: "shop", tools, alwaysLoad: true }) },
    allowedTools: ["Agent", "mcp__shop__*"],
    settingSources: [],
  };
  session = { resume: sessionId };
  const messages = await Array.fromAsync(query({ prompt, options }));
  const { is_error: isError, result } = messages.findLast(({ type }) => type === "result");
  if (isError) throw new Error(result);
  return result;
}

// The SDK hands the active span to Claude Code, whose spans then belong to the application's trace.
if (process.argv.includes("traces")) {
  const provider = new NodeTracerProvider({
    resource: resourceFromAttributes({ "service.name": "shop" }),
    spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
  });
  provider.register();
  await converse((question) =>
    trace
      .getTracer("shop")
      .startActiveSpan("POST /chat", (span) => answer(question).finally(() => span.end())),
  );
  await provider.shutdown();
} else await converse(answer);
