// The route of the guide with three providers to choose from, and the record of what its models and tools have done.
import {
  convertToModelMessages,
  createUIMessageStream,
  stepCountIs,
  streamText,
  tool,
  type ToolSet,
  type UIMessage,
} from "ai";
import { z } from "zod";
import { type ChatStore, uiMessageStreamOf } from "../../../../src/adapters/ai-sdk/index.ts";
import { anthropicApi } from "./anthropic.ts";
import { googleApi } from "./google.ts";
import { openAiApi } from "./openai.ts";
import { type LoggedCall, type Reply, type StandIn, startStandIn } from "./stand-in.ts";

export const providers = ["openai", "anthropic", "google"] as const;
export type Provider = (typeof providers)[number];

export interface ToolRun {
  readonly tool: string;
  readonly callId: string;
}

export interface Script {
  reply(): Reply;
  /** Returns true if the tool is to run until it is stopped. */
  holdsTool?(): boolean;
}

export class Application implements AsyncDisposable {
  readonly calls: LoggedCall[] = [];
  readonly toolRuns: ToolRun[] = [];
  /** Puts a data part of its own before each answer. */
  writesData = false;
  readonly #script: Script;
  readonly #standIns: Record<Provider, StandIn>;

  constructor(script: Script) {
    const reply = (): Reply => script.reply();
    this.#script = script;
    this.#standIns = {
      openai: startStandIn(openAiApi(), reply, this.calls),
      anthropic: startStandIn(anthropicApi(), reply, this.calls),
      google: startStandIn(googleApi(), reply, this.calls),
    };
  }

  /** The page names the provider in the field `provider`. */
  handle(chats: ChatStore<UIMessage>, request: Request): Promise<Response> {
    return chats.handle(request, async (history, abortSignal, fields) => {
      const result = streamText({
        model: this.#standIns[fields["provider"] as Provider].model,
        messages: await convertToModelMessages(history),
        tools: this.#tools(),
        toolApproval: { pay: "user-approval" },
        stopWhen: stepCountIs(3),
        maxRetries: 0,
        abortSignal,
        onError: () => {},
      });
      if (!this.writesData) return result;
      return createUIMessageStream({
        execute({ writer }) {
          writer.write({ type: "data-status", data: "Thinking" });
          writer.merge(uiMessageStreamOf(result));
        },
      });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const standIn of Object.values(this.#standIns)) await standIn[Symbol.asyncDispose]();
  }

  #tools(): ToolSet {
    const named = (name: string): ToolSet[string] =>
      tool({
        inputSchema: z.object({ city: z.string() }),
        execute: async ({ city }, { toolCallId, abortSignal }) => {
          this.toolRuns.push({ tool: name, callId: toolCallId });
          if (name === "broken") throw new Error("the orders table is locked");
          if (this.#script.holdsTool?.() === true)
            await new Promise((_, reject) =>
              abortSignal?.addEventListener("abort", () => reject(abortSignal.reason)),
            );
          return { city, done: true };
        },
      });
    return { weather: named("weather"), broken: named("broken"), pay: named("pay") };
  }
}
