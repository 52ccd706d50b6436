// A stand-in model for the real `streamText`. It follows a script, and logs what it really did.
import { MockLanguageModelV4 } from "ai/test";

type CallOptions = Parameters<MockLanguageModelV4["doStream"]>[0];
type StreamPart =
  Awaited<ReturnType<MockLanguageModelV4["doStream"]>>["stream"] extends ReadableStream<infer Part>
    ? Part
    : never;

/** A model of the built-in price list. */
export const modelId = "gpt-4o-mini";

/** The providers' packages end a stream with this after an error within it. */
const failedFinish: StreamPart = {
  type: "finish",
  finishReason: { unified: "error", raw: undefined },
  usage: {
    inputTokens: { total: undefined, noCache: undefined, cacheRead: undefined, cacheWrite: undefined },
    outputTokens: { total: undefined, text: undefined, reasoning: undefined },
  },
};

/** A place where the model or a tool waits, until the test releases it or the request is aborted. */
export class Hold {
  readonly #reached = Promise.withResolvers<void>();
  readonly #released = Promise.withResolvers<void>();
  /** Resolves when the model or the tool has begun to wait. */
  readonly reached: Promise<void> = this.#reached.promise;

  release(): void {
    this.#released.resolve();
  }

  /** Rejects with the reason of the signal, as a provider's request does. */
  async wait(signal: AbortSignal | undefined): Promise<void> {
    this.#reached.resolve();
    signal?.throwIfAborted();
    const aborted = Promise.withResolvers<void>();
    signal?.addEventListener("abort", () => aborted.reject(signal.reason), { once: true });
    await Promise.race([this.#released.promise, aborted.promise]);
  }
}

export interface ToolRequest {
  readonly tool: string;
  readonly input: object;
}

/** One thing that the model does. A text is sent word by word. An error ends the call: as the first action, it fails the request. */
export type Action = string | { readonly reasoning: string } | ToolRequest | Hold | Error;

/** The actions of one model call. */
export type Reply = readonly Action[];

/** The truth about one model call. */
export interface LoggedCall {
  readonly prompt: CallOptions["prompt"];
  readonly responseId: string;
  /** The text that has been sent. */
  text: string;
  readonly toolCalls: (ToolRequest & { readonly id: string })[];
  /** Only a call that finished reports tokens. No two calls of a model have the same counts. */
  tokens?: { readonly input: number; readonly output: number };
  ending: "running" | "finished" | "aborted" | "failed";
}

export interface ScriptedModel {
  readonly model: MockLanguageModelV4;
  readonly calls: readonly LoggedCall[];
  /** Adds the replies of the next calls. */
  willReply(...replies: Reply[]): void;
}

/** Without a scripted reply, a call gets that of `otherwise`, or fails. */
export function scriptedModel(otherwise?: (prompt: CallOptions["prompt"]) => Reply): ScriptedModel {
  const script: Reply[] = [];
  const calls: LoggedCall[] = [];
  const model = new MockLanguageModelV4({
    provider: "openai.chat",
    modelId,
    doStream({ prompt, abortSignal }) {
      const reply = script.shift() ?? otherwise?.(prompt) ?? [new Error("The script has no further reply.")];
      const responseId = randomId("chatcmpl-");
      const call: LoggedCall = { prompt, responseId, text: "", toolCalls: [], ending: "running" };
      calls.push(call);
      if (reply[0] instanceof Error) {
        call.ending = "failed";
        return Promise.reject(reply[0]);
      }
      abortSignal?.addEventListener("abort", () => {
        if (call.ending === "running") call.ending = "aborted";
      });
      const tokens = { input: 100 + 17 * calls.length, output: 10 + 3 * calls.length };
      return Promise.resolve({ stream: streamOf(partsOf(reply, call, tokens, abortSignal)) });
    },
  });
  return { model, calls, willReply: (...replies) => void script.push(...replies) };
}

async function* partsOf(
  reply: Reply,
  call: LoggedCall,
  tokens: NonNullable<LoggedCall["tokens"]>,
  signal: AbortSignal | undefined,
): AsyncGenerator<StreamPart> {
  yield { type: "stream-start", warnings: [] };
  yield { type: "response-metadata", id: call.responseId, modelId };
  let isInText = false;
  for (const action of reply) {
    signal?.throwIfAborted();
    if (action instanceof Hold) await action.wait(signal);
    else if (action instanceof Error) {
      call.ending = "failed";
      yield { type: "error", error: action };
      if (isInText) yield { type: "text-end", id: "0" };
      yield failedFinish;
      return;
    } else if (typeof action === "string") {
      if (!isInText) yield { type: "text-start", id: "0" };
      isInText = true;
      for (const delta of action.split(/(?<= )/)) {
        call.text += delta;
        yield { type: "text-delta", id: "0", delta };
      }
    } else {
      if (isInText) yield { type: "text-end", id: "0" };
      isInText = false;
      yield* "tool" in action ? toolCallParts(action, call) : reasoningParts(action.reasoning);
    }
  }
  if (isInText) yield { type: "text-end", id: "0" };
  signal?.throwIfAborted();
  call.tokens = tokens;
  call.ending = "finished";
  yield finishPart(tokens, call.toolCalls.length > 0);
}

function toolCallParts(request: ToolRequest, call: LoggedCall): StreamPart[] {
  const id = randomId("call_");
  const input = JSON.stringify(request.input);
  call.toolCalls.push({ ...request, id });
  return [
    { type: "tool-input-start", id, toolName: request.tool },
    { type: "tool-input-delta", id, delta: input },
    { type: "tool-input-end", id },
    { type: "tool-call", toolCallId: id, toolName: request.tool, input },
  ];
}

function reasoningParts(delta: string): StreamPart[] {
  return [
    { type: "reasoning-start", id: "r" },
    { type: "reasoning-delta", id: "r", delta },
    { type: "reasoning-end", id: "r" },
  ];
}

function finishPart({ input, output }: NonNullable<LoggedCall["tokens"]>, callsTools: boolean): StreamPart {
  return {
    type: "finish",
    finishReason: callsTools
      ? { unified: "tool-calls", raw: "tool_calls" }
      : { unified: "stop", raw: "stop" },
    usage: {
      inputTokens: { total: input, noCache: input, cacheRead: 0, cacheWrite: undefined },
      outputTokens: { total: output, text: output, reasoning: 0 },
    },
  };
}

function streamOf<T>(items: AsyncIterator<T>): ReadableStream<T> {
  return new ReadableStream({
    async pull(controller) {
      const next = await items.next();
      if (next.done === true) controller.close();
      else controller.enqueue(next.value);
    },
  });
}

function randomId(prefix: string): string {
  return prefix + crypto.randomUUID().replaceAll("-", "").slice(0, 24);
}
