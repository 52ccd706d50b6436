// The model and its tools. Nothing here knows of the ledger.
import { convertToModelMessages, isStepCount, streamText, tool } from "ai";
import { z } from "zod";
import { scriptedModel } from "./scripted-model.mjs";

const { AI_GATEWAY_API_KEY, MODEL = "openai/gpt-5-mini" } = process.env;

const tools = {
  weather: tool({
    description: "Returns sample weather for a city.",
    inputSchema: z.object({ city: z.string() }),
    execute: ({ city }) => ({ city, celsius: 8 + city.length, sky: "sunny" }),
  }),
  // Without `execute`, the page gives the output.
  timeZone: tool({
    description: "Returns the user's time zone.",
    inputSchema: z.object({}),
    outputSchema: z.string(),
  }),
  refund: tool({
    description: "Refunds an order. No money moves in this example.",
    inputSchema: z.object({ order: z.string() }),
    execute: ({ order }) => ({ order, refunded: true }),
  }),
};

export async function generate(history, abortSignal) {
  return streamText({
    model: AI_GATEWAY_API_KEY ? MODEL : scriptedModel,
    messages: await convertToModelMessages(history),
    tools,
    toolApproval: { refund: "user-approval" },
    stopWhen: isStepCount(5),
    abortSignal,
  });
}
