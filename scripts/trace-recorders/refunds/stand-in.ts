/**
 * The stand-in model of the scenario `refunds`. It logs its own calls, and the events that the application posts to `/log`.
 *
 * @module
 */

import type { TrueModelCall } from "../../../test/recordings/truth.ts";
import {
  apiOf,
  badRequestResponse,
  embeddingResponse,
  type ModelApi,
  replyResponse,
  responseIdOf,
} from "../model-apis.ts";
import { type OfferedTools, plainName, TurnScript } from "./script.ts";

export interface RunLog {
  readonly turns: { question: string; answer?: string }[];
  readonly modelCalls: TrueModelCall[];
  readonly toolCalls: { name: string; status: string }[];
  failedRuns: number;
}

interface ApplicationEvent {
  readonly kind: "question" | "answer" | "crash" | "failed tool";
  readonly text: string;
}

interface ModelRequest {
  readonly model?: string;
  readonly instructions?: string;
  readonly stream?: boolean;
  readonly tools?: readonly Tool[];
  readonly toolConfig?: { readonly tools?: readonly Tool[] };
  /** A request that continues a thread of Anthropic has only its new messages. */
  readonly thread?: { readonly previous_message_id?: string };
}

interface Schema {
  readonly properties?: object;
}

/** The members of all APIs. */
interface Tool {
  readonly name?: string;
  readonly function?: Tool;
  readonly toolSpec?: Tool;
  readonly functionDeclarations?: readonly Tool[];
  readonly parameters?: Schema;
  readonly parameters_json_schema?: Schema;
  readonly input_schema?: Schema;
  readonly inputSchema?: { readonly json: Schema };
}

export class StandIn {
  readonly log: RunLog = { turns: [], modelCalls: [], toolCalls: [], failedRuns: 0 };
  #script = new TurnScript(0);
  #hasFailedInTurn = false;
  /** True until the model is called again, or the next turn begins. */
  #hasToolFailed = false;
  readonly #toolsByResponse = new Map<string | undefined, OfferedTools>();
  readonly #untoldSummary: string | undefined;
  readonly #untoldRetry: string | undefined;

  /** These become the `untold` of each call that writes a summary, and of each that repeats a failed call in vain. */
  constructor(untoldSummary?: string, untoldRetry?: string) {
    this.#untoldSummary = untoldSummary;
    this.#untoldRetry = untoldRetry;
  }

  async respond(request: Request): Promise<Response> {
    // LiveKit opens its connection by listing the models.
    if (request.method === "GET") return Response.json({ data: [] });
    const body: unknown = await request.json();
    // Some tracers have times in milliseconds.
    await Bun.sleep(5);
    if (!request.url.endsWith("/log")) return this.#answer(apiOf(request), body as ModelRequest);
    this.#note(body as ApplicationEvent);
    return new Response();
  }

  #note({ kind, text }: ApplicationEvent): void {
    const { turns, toolCalls } = this.log;
    switch (kind) {
      case "question":
        this.#script = new TurnScript(turns.length);
        this.#hasFailedInTurn = false;
        this.#hasToolFailed = false;
        turns.push({ question: text });
        break;
      case "answer":
        Object.assign(turns.at(-1) ?? {}, { answer: text });
        break;
      case "crash":
        if (!this.#hasFailedInTurn && !this.#hasToolFailed) this.log.failedRuns++;
        break;
      case "failed tool":
        this.#hasToolFailed = true;
        Object.assign(toolCalls.findLast(({ name }) => plainName(name) === text) ?? {}, { status: "error" });
    }
  }

  #answer(api: ModelApi, request: ModelRequest): Response {
    const { modelCalls, toolCalls } = this.log;
    // The requests of Gemini and Bedrock have no model in their bodies, and Bedrock's replies name none.
    const { model = "gemini-2.5-flash", instructions, stream } = request;
    const number = modelCalls.length + 1;
    this.#hasToolFailed = false;
    if (api === "embeddings") {
      modelCalls.push({ input: number, output: 0 });
      return embeddingResponse(model, number);
    }
    const tools = this.#toolsByResponse.get(request.thread?.previous_message_id) ?? offeredTools(request);
    const {
      text,
      calls = [],
      error,
      isSummary,
      isResult,
    } = this.#script.next(JSON.stringify(request), tools);
    if (error !== undefined) {
      const untold = this.#hasFailedInTurn ? this.#untoldRetry : undefined;
      this.#hasFailedInTurn = true;
      modelCalls.push({ input: 0, output: 0, failed: true, ...(untold !== undefined && { untold }) });
      return badRequestResponse(api, error);
    }
    const usage = usageOf(number, api);
    const untold = isSummary ? this.#untoldSummary : undefined;
    modelCalls.push(untold === undefined ? usage : { ...usage, untold });
    if (isResult !== true) toolCalls.push(...calls.map(({ name }) => ({ name, status: "ok" })));
    const withIds = calls.map((call, index) => ({ id: `call_${number}_${index}`, ...call }));
    const reply = { id: responseIdOf(api), model, instructions, text, calls: withIds, usage };
    this.#toolsByResponse.set(reply.id, tools);
    return replyResponse(api, reply, stream);
  }
}

/** No two calls have the same usage. */
function usageOf(number: number, api: ModelApi): TrueModelCall {
  return {
    input: 1000 + 100 * number + number ** 2,
    output: 40 + 3 * number,
    ...(api !== "ollama" && { cached: 32 * number }),
    ...(["anthropic", "responses", "bedrock"].includes(api) && { cacheWritten: 200 + number }),
    ...(["completions", "responses", "gemini"].includes(api) && { reasoning: 10 + number }),
  };
}

function offeredTools({ toolConfig, tools = toolConfig?.tools ?? [] }: ModelRequest): OfferedTools {
  return new Map(
    tools
      .flatMap((tool) => tool.functionDeclarations ?? tool.function ?? tool.toolSpec ?? tool)
      .map((tool) => {
        const schema =
          tool.parameters ?? tool.input_schema ?? tool.parameters_json_schema ?? tool.inputSchema?.json;
        return [tool.name ?? "", Object.keys(schema?.properties ?? {})];
      }),
  );
}
