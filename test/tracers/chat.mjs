// The chat of test/conversations/trace-recording.ts with Langfuse's SDK for JavaScript.

import { observeOpenAI } from "@langfuse/openai";
import { LangfuseSpanProcessor } from "@langfuse/otel";
import { observe, propagateAttributes } from "@langfuse/tracing";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import OpenAI from "openai";

const provider = new NodeTracerProvider({
  resource: resourceFromAttributes({ "service.name": "shop" }),
  spanProcessors: [new LangfuseSpanProcessor()],
});
provider.register();

const openai = observeOpenAI(new OpenAI());
const tools = {
  find_order: () => Promise.resolve("lost on Monday"),
  refund_order: () => Promise.reject(new Error("the gateway timed out")),
};
const history = [{ role: "system", content: "You help with orders." }];

async function turn(content) {
  history.push({ role: "user", content });
  for (;;) {
    const { choices } = await openai.chat.completions.create({ model: "small-1", messages: [...history] });
    const [{ message }] = choices;
    history.push(message);
    if (message.tool_calls === undefined) return message.content;
    const [{ id, function: called }] = message.tool_calls;
    const tool = observe(tools[called.name], { asType: "tool" });
    const result = await tool(JSON.parse(called.arguments)).catch(String);
    history.push({ role: "tool", tool_call_id: id, content: result });
  }
}

await propagateAttributes({ sessionId: "chat-7", userId: "user-42" }, async () => {
  for (const question of ["Where is order 7?", "Yes.", "Yes."])
    await observe(turn, { asType: "agent" })(question);
});
await provider.shutdown();
