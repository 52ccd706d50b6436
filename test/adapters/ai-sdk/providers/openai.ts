// OpenAI's Responses API with a reasoning model and stored responses. Numbers are reports in github.com/vercel/ai.
import { createOpenAI } from "@ai-sdk/openai";
import { type Api, type Block, deltasOf, newId, type Reply } from "./stand-in.ts";

interface Item {
  readonly type?: string;
  readonly id?: string;
  readonly role?: string;
  readonly content?: string | readonly { readonly text?: string; readonly image_url?: string }[];
  readonly call_id?: string;
  readonly output?: unknown;
}

export interface OpenAiBody {
  readonly input: readonly Item[];
}

interface Output {
  readonly item: Item & { readonly id: string };
  readonly events: object[];
}

/** By id: an item of a response that has ended in order, with its neighbours. */
type StoredItems = Map<string, { item: Item; before: Item | undefined; after: Item | undefined }>;

const model = "gpt-5";
const imageTypes = ["image/png", "image/jpeg", "image/gif", "image/webp"];

export function openAiApi(): Api<OpenAiBody> {
  const stored: StoredItems = new Map();
  return {
    model: (settings) => createOpenAI(settings).responses(model),
    *faultsOf({ input }) {
      yield* itemFaultsOf(input, stored);
      yield* callFaultsOf(input);
      for (const { image_url: url } of userContentOf(input))
        if (url !== undefined && !imageTypes.includes(mediaTypeOf(url)))
          yield `You uploaded an unsupported image: ${mediaTypeOf(url)}.`;
    },
    questionsOf: ({ input }) =>
      userContentOf(input).map(({ text, image_url: url = "" }) => text ?? mediaTypeOf(url)),
    stream(reply) {
      const outputs = reply.blocks.map(outputOf);
      const items = outputs.map(({ item }) => item);
      return {
        events: eventsOf(reply, outputs).map((event, at) => ({ ...event, sequence_number: at })),
        onComplete: () =>
          items.forEach((item, at) =>
            stored.set(item.id, { item, before: items[at - 1], after: items[at + 1] }),
          ),
      };
    },
    error: (message, status) => ({
      ...(status === undefined && { type: "error", sequence_number: 0 }),
      error: {
        type: status === 400 ? "invalid_request_error" : "server_error",
        code: "error",
        message,
        param: null,
      },
    }),
  };
}

function* itemFaultsOf(input: readonly Item[], stored: StoredItems): Generator<string> {
  for (const [at, { id }] of input.entries()) {
    if (id === undefined) continue;
    const known = stored.get(id);
    // 10290
    if (known === undefined) return yield `Item with id '${id}' not found.`;
    // 7883
    if (input.findIndex((other) => other.id === id) < at) yield `Duplicate item found with id ${id}.`;
    // 7099, 8379
    if (known.item.type === "reasoning" && !isSame(input[at + 1], known.after))
      yield `Item '${id}' of type 'reasoning' was provided without its required following item.`;
    // github.com/openai/openai-dotnet/issues/1050
    if (known.before?.type === "reasoning" && !isSame(input[at - 1], known.before))
      yield `Item '${id}' was provided without its required 'reasoning' item.`;
  }
}

/** A function call may come without its item's id. */
function isSame(given: Item | undefined, item: Item | undefined): boolean {
  if (given === undefined || item === undefined) return false;
  return given.id === item.id || (given.type === "function_call" && given.call_id === item.call_id);
}

function* callFaultsOf(input: readonly Item[]): Generator<string> {
  const has = (items: readonly Item[], type: string, id: string): boolean =>
    items.some((item) => item.type === type && item.call_id === id);
  for (const [at, { type, call_id: id, output }] of input.entries()) {
    if (id === undefined) continue;
    if (id.length > 64) yield `Invalid 'input[${at}].call_id': string too long.`;
    // github.com/vercel/eve/issues/236
    if (type === "function_call" && !has(input.slice(at), "function_call_output", id))
      yield `No tool output found for function call ${id}.`;
    if (type !== "function_call_output") continue;
    // 8216
    if (!has(input.slice(0, at), "function_call", id))
      yield `No tool call found for function call output with call_id ${id}.`;
    // 14428
    if (output === undefined) yield `Missing required parameter: 'input[${at}].output'.`;
  }
}

function userContentOf(input: readonly Item[]): { text?: string; image_url?: string }[] {
  return input
    .filter(({ role }) => role === "user")
    .flatMap(({ content = [] }) => (typeof content === "string" ? [{ text: content }] : content));
}

function mediaTypeOf(dataUrl: string): string {
  return /^data:([^;]*)/.exec(dataUrl)?.[1] ?? "";
}

function eventsOf({ finish, tokens }: Reply, outputs: readonly Output[]): object[] {
  const response = { id: newId("resp_"), object: "response", created_at: 1_800_000_000, model };
  const reason = { stop: undefined, length: "max_output_tokens", filtered: "content_filter" }[finish];
  const status = reason === undefined ? "completed" : "incomplete";
  const usage = {
    input_tokens: tokens.input,
    input_tokens_details: { cached_tokens: tokens.cached },
    output_tokens: tokens.output,
    output_tokens_details: { reasoning_tokens: 0 },
  };
  const output = outputs.map(({ item }) => item);
  return [
    { type: "response.created", response: { ...response, status: "in_progress", output: [] } },
    ...outputs.flatMap(({ events }, at) => events.map((event) => ({ ...event, output_index: at }))),
    {
      type: `response.${status}`,
      response: { ...response, status, incomplete_details: reason ? { reason } : null, output, usage },
    },
  ];
}

function outputOf(block: Block): Output {
  const output = (start: Output["item"], end: object, events: object[]): Output => {
    const item = { ...start, ...end, status: "completed" };
    return {
      item,
      events: [
        { type: "response.output_item.added", item: { ...start, status: "in_progress" } },
        ...events.map((event) => ({ ...event, item_id: item.id })),
        { type: "response.output_item.done", item },
      ],
    };
  };
  if (block.type === "call") {
    const start = {
      type: "function_call",
      id: newId("fc_"),
      call_id: newId("call_"),
      name: block.tool,
      arguments: "",
    };
    const deltas = deltasOf(block.input).map((delta) => ({
      type: "response.function_call_arguments.delta",
      delta,
    }));
    return output(start, { arguments: block.input }, deltas);
  }
  const { text } = block;
  if (block.type === "text")
    return output(
      { type: "message", id: newId("msg_"), role: "assistant", content: [] },
      { content: [{ type: "output_text", text, annotations: [] }] },
      deltasOf(text).map((delta) => ({ type: "response.output_text.delta", content_index: 0, delta })),
    );
  const summary = [
    { type: "response.reasoning_summary_part.added" },
    ...deltasOf(text).map((delta) => ({ type: "response.reasoning_summary_text.delta", delta })),
    { type: "response.reasoning_summary_part.done" },
  ];
  return output(
    { type: "reasoning", id: newId("rs_") },
    { summary: text === "" ? [] : [{ type: "summary_text", text }] },
    text === "" ? [] : summary.map((event) => ({ ...event, summary_index: 0 })),
  );
}
