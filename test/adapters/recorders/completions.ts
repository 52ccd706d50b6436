// Clients of the stand-in for Chat Completions.
import * as ai from "ai";
import { MockLanguageModelV4 } from "ai/test";

interface Completion {
  readonly id: string;
  readonly choices: readonly [
    {
      readonly message: {
        readonly content: string | null;
        readonly tool_calls?: readonly { id: string; function: { name: string; arguments: string } }[];
      };
    },
  ];
  readonly usage: Readonly<Record<"prompt_tokens" | "completion_tokens" | "total_tokens", number>> & {
    readonly prompt_tokens_details: Readonly<Record<"cached_tokens" | "cache_write_tokens", number>>;
    readonly completion_tokens_details: { readonly reasoning_tokens: number };
  };
}

export async function complete(model: string, messages: unknown): Promise<Completion> {
  const body = JSON.stringify({ model, messages });
  const response = await fetch(`${process.env["OPENAI_BASE_URL"]}/chat/completions`, {
    method: "POST",
    body,
  });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Completion;
}

export function streamingModel(name: string): MockLanguageModelV4 {
  return new MockLanguageModelV4({
    async doStream({ prompt }) {
      const { id, choices, usage } = await complete(name, prompt);
      const { content: delta, tool_calls = [] } = choices[0].message;
      const chunks = [
        { type: "response-metadata", id, modelId: name },
        ...(delta === null
          ? []
          : ["start", "delta", "end"].map((part) => ({ type: `text-${part}`, id: "0", delta }))),
        ...tool_calls.map((call) => ({
          type: "tool-call",
          toolCallId: call.id,
          toolName: call.function.name,
          input: call.function.arguments,
        })),
        {
          type: "finish",
          finishReason: { unified: delta === null ? "tool-calls" : "stop" },
          usage: {
            inputTokens: {
              total: usage.prompt_tokens,
              cacheRead: usage.prompt_tokens_details.cached_tokens,
              cacheWrite: usage.prompt_tokens_details.cache_write_tokens,
            },
            outputTokens: {
              total: usage.completion_tokens,
              reasoning: usage.completion_tokens_details.reasoning_tokens,
            },
          },
        },
      ];
      return { stream: ai.simulateReadableStream({ chunks: chunks as never[] }) };
    },
  });
}
