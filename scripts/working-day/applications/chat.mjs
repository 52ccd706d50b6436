// A chat of the AI SDK, with the route of docs/guide/chat.md. The application "shop" also sends its telemetry.

import { createOpenAI } from "@ai-sdk/openai";
import { OpenTelemetry } from "@ai-sdk/otel";
import { convertToModelMessages, registerTelemetry, stepCountIs, streamText, tool } from "ai";
import { z } from "zod";
import { createChatStore } from "../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { connections, findOrder, inTurn, modelUrl, name, serve } from "./serve.mjs";
import { startTracing } from "./tracing.mjs";

const flush = name === "shop" ? startTracing() : undefined;
if (flush !== undefined) registerTelemetry(new OpenTelemetry());

const model = createOpenAI({ baseURL: modelUrl, apiKey: "none" }).chat("day-large");
const tools = { find_order: tool({ inputSchema: z.object({ order: z.string() }), execute: findOrder }) };
const nextClient = inTurn(connections.map((connection) => createLedgerClient(connection)));

async function answer(history, abortSignal) {
  return streamText({
    model,
    instructions: "You help with orders.",
    messages: await convertToModelMessages(history),
    tools,
    stopWhen: stepCountIs(5),
    abortSignal,
    onError: () => {},
  });
}

await serve(
  (request, userId) => createChatStore({ client: nextClient(), userId }).handle(request, answer),
  flush,
);
