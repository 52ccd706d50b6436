// An application whose model and tools act at random, under the real `streamText`.
import {
  APICallError,
  convertToModelMessages,
  createUIMessageStream,
  jsonSchema,
  stepCountIs,
  streamText,
  tool,
  type ToolSet,
  toUIMessageStream,
  type UIMessage,
  type UIMessageChunk,
} from "ai";
import type { SeededRandom } from "../../../../sim/harness/seeded-random.ts";
import { type Action, Hold, type LoggedCall, type Reply, scriptedModel } from "../model.ts";

const words = ["river ", "São ", '"quoted" ', "line\nbreak ", "😀 ", "data: [DONE] ", "\\ "];
const toolNames = ["weather", "broken", "pay", "pay", "locate"];

export const refusedType = "image/tiff";

function failure(statusCode: number, message: string): Error {
  return new APICallError({
    message,
    statusCode,
    isRetryable: false,
    url: "http://127.0.0.1/",
    requestBodyValues: {},
  });
}

export function randomText(random: SeededRandom): string {
  return Array.from({ length: 1 + random.below(4) }, () => random.pick(words)).join("") + random.below(1e6);
}

export class RandomAssistant {
  /** The ids of the calls whose tools have begun to run on the server. */
  readonly toolRuns: string[] = [];
  /** The history of each request that has reached the application. */
  readonly histories: UIMessage[][] = [];
  readonly #random: SeededRandom;
  readonly #writesData: boolean;
  readonly #scripted = scriptedModel((prompt) =>
    JSON.stringify(prompt).includes(refusedType)
      ? [failure(400, `Unsupported file type ${refusedType}`)]
      : this.#reply(),
  );
  /** The ids of the calls whose tools have begun, and are running or were stopped. */
  readonly #unfinishedTools = new Set<string>();
  #hold: Hold | undefined;

  /** With `writesData`, the store gets a stream of events in place of the result of `streamText`. */
  constructor(random: SeededRandom, writesData: boolean) {
    this.#random = random;
    this.#writesData = writesData;
  }

  get calls(): readonly LoggedCall[] {
    return this.#scripted.calls;
  }

  /** The SDK reports a call's tokens at the end of its step, so not if one of its tools is stopped. */
  get reportedCalls(): readonly LoggedCall[] {
    return this.calls.filter(
      ({ toolCalls }) => !toolCalls.some(({ id, tool }) => tool !== "pay" && this.#unfinishedTools.has(id)),
    );
  }

  /** Makes the model or a tool wait at some point of the next answer, unless that ends before. */
  holdSomewhere(): Hold {
    this.#hold = new Hold();
    return this.#hold;
  }

  readonly answer = async (
    history: readonly unknown[],
    abortSignal: AbortSignal,
  ): Promise<ReturnType<typeof streamText> | ReadableStream<UIMessageChunk>> => {
    const messages = history as UIMessage[];
    this.histories.push(structuredClone(messages));
    const result = streamText({
      model: this.#scripted.model,
      messages: await convertToModelMessages(messages),
      tools: this.#tools(),
      toolApproval: { pay: "user-approval" },
      stopWhen: stepCountIs(3),
      abortSignal,
      onError: () => {},
    });
    return this.#writesData ? this.#withData(result) : result;
  };

  #withData({ stream }: ReturnType<typeof streamText>): ReadableStream<UIMessageChunk> {
    const random = this.#random;
    return createUIMessageStream({
      execute({ writer }) {
        // A part with the id of an earlier one replaces it, also in a continued message.
        for (let count = random.below(3); count > 0; count--)
          writer.write({
            type: "data-status",
            data: { text: randomText(random) },
            ...random.pick([{}, { id: "status" }, { transient: true }]),
          });
        if (random.chance(0.3))
          writer.write({ type: "source-url", sourceId: "s", url: "https://example.com/" });
        const note = { [random.pick(["a", "b"])]: random.below(100) };
        let [inputTokens, outputTokens] = [0, 0];
        writer.merge(
          toUIMessageStream({
            stream,
            onError: String,
            messageMetadata({ part }) {
              if (part.type !== "finish-step") return part.type === "start" ? { note } : undefined;
              inputTokens += part.usage.inputTokens ?? 0;
              outputTokens += part.usage.outputTokens ?? 0;
              return { totalUsage: { inputTokens, outputTokens } };
            },
          }),
        );
      },
    });
  }

  #tools(): ToolSet {
    const inputSchema = jsonSchema<object>({ type: "object" });
    const serverTool = (result: () => unknown): ToolSet[string] =>
      tool({
        inputSchema,
        execute: async (_input, { toolCallId, abortSignal }) => {
          this.toolRuns.push(toolCallId);
          this.#unfinishedTools.add(toolCallId);
          await this.#takeHold()?.wait(abortSignal);
          this.#unfinishedTools.delete(toolCallId);
          return result();
        },
      });
    return {
      weather: serverTool(() => ({ degrees: 14 })),
      broken: serverTool(() => Promise.reject(new Error("the gateway timed out"))),
      pay: serverTool(() => "paid"),
      locate: tool({ inputSchema, outputSchema: jsonSchema<string>({ type: "string" }) }),
    };
  }

  #reply(): Reply {
    const random = this.#random;
    const actions: Action[] = [];
    if (random.chance(0.3)) actions.push({ reasoning: randomText(random) });
    for (let count = random.below(3); count > 0; count--) actions.push(randomText(random));
    for (let count = random.pick([0, 0, 1, 1, 2]); count > 0; count--)
      actions.push({ tool: random.pick(toolNames), input: { text: randomText(random) } });
    for (const action of [
      this.#takeHold(),
      random.chance(0.1) ? failure(random.pick([429, 500, 503]), "overloaded") : undefined,
    ])
      if (action !== undefined) actions.splice(random.below(actions.length + 1), 0, action);
    return actions;
  }

  #takeHold(): Hold | undefined {
    const hold = this.#random.chance(0.6) ? this.#hold : undefined;
    if (hold !== undefined) this.#hold = undefined;
    return hold;
  }
}
