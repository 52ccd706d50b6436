// Anthropic's Messages API with a model that thinks. The reports that are named are on github.com.
import { createAnthropic } from "@ai-sdk/anthropic";
import { type Api, type Block, deltasOf, isRecord, newId, type Reply } from "./stand-in.ts";

interface Content {
  readonly type: string;
  readonly text?: string;
  readonly thinking?: string;
  readonly signature?: string;
  readonly id?: string;
  readonly name?: string;
  readonly input?: unknown;
  readonly tool_use_id?: string;
  readonly content?: unknown;
  readonly source?: { readonly media_type: string };
}

interface Message {
  readonly role: string;
  readonly content: readonly Content[];
}

export interface AnthropicBody {
  readonly messages: readonly Message[];
}

/** By signature: the text of a thinking block, and the request that it answered. */
type Signed = Map<string, { thinking: string; prefix: readonly Message[] }>;

const model = "claude-sonnet-5-5";
const imageTypes = ["image/png", "image/jpeg", "image/gif", "image/webp"];

export function anthropicApi(): Api<AnthropicBody> {
  const signed: Signed = new Map();
  return {
    model: (settings) => createAnthropic(settings)(model),
    *faultsOf({ messages }) {
      yield* contentFaultsOf(messages);
      yield* toolFaultsOf(messages);
      yield* thinkingFaultsOf(messages, signed);
      if (messages.at(-1)?.role !== "user") yield "The conversation must end with a user message.";
    },
    questionsOf: ({ messages }) =>
      messages
        .flatMap(({ role, content }) => (role === "user" ? content : []))
        .flatMap(({ text, source }) => text ?? source?.media_type ?? []),
    stream(reply, { messages }) {
      const sign = (thinking: string): string => {
        const signature = newId("Eq");
        signed.set(signature, { thinking, prefix: messages });
        return signature;
      };
      return { events: eventsOf(reply, sign) };
    },
    error: (message, status) => ({
      type: "error",
      error: { type: status === 400 ? "invalid_request_error" : "api_error", message },
    }),
  };
}

function* contentFaultsOf(messages: readonly Message[]): Generator<string> {
  for (const [at, { content }] of messages.entries()) {
    if (content.length === 0) yield `messages.${at}: all messages must have non-empty content`;
    for (const { text, source } of content) {
      // anthropics/claude-code 59812, home-assistant/core 175637
      if (text?.trim() === "") yield `messages.${at}: text content blocks must contain non-whitespace text`;
      if (source !== undefined && !imageTypes.includes(source.media_type))
        yield `messages.${at}: unsupported media_type ${source.media_type}`;
    }
  }
}

function* toolFaultsOf(messages: readonly Message[]): Generator<string> {
  const seen = new Set<string>();
  for (const [at, { content }] of messages.entries()) {
    const next = messages[at + 1]?.content ?? [];
    const results = next.filter((_, index) =>
      next.slice(0, index + 1).every(({ type }) => type === "tool_result"),
    );
    for (const { type, id = "", input, tool_use_id: answered } of content) {
      if (type === "tool_result" && messages[at - 1]?.content.some((use) => use.id === answered) !== true)
        yield `messages.${at}: unexpected \`tool_use_id\` found in \`tool_result\` blocks: ${answered}`;
      if (type !== "tool_use") continue;
      // anomalyco/opencode 1279
      if (!/^[\w-]+$/.test(id))
        yield `messages.${at}: tool_use.id: String should match pattern '^[a-zA-Z0-9_-]+$'`;
      if (seen.has(id)) yield `messages.${at}: \`tool_use\` ids must be unique`;
      seen.add(id);
      if (!isRecord(input)) yield `messages.${at}: tool_use.input: Input should be a valid dictionary`;
      // cloudflare/agents 955
      if (!results.some((result) => result.tool_use_id === id))
        yield `messages.${at}: \`tool_use\` ids were found without \`tool_result\` blocks immediately after: ${id}`;
    }
  }
}

function* thinkingFaultsOf(messages: readonly Message[], signed: Signed): Generator<string> {
  for (const [at, { content }] of messages.entries()) {
    // tailcallhq/forgecode 2107
    if (content.at(-1)?.type === "thinking")
      yield `messages.${at}: The final block in an assistant message cannot be \`thinking\`.`;
    for (const { type, thinking, signature = "" } of content) {
      if (type !== "thinking") continue;
      const known = signed.get(signature);
      if (known === undefined || known.thinking !== thinking)
        yield `messages.${at}: Invalid \`signature\` in \`thinking\` block`;
      else if (!isSamePrefix(messages.slice(0, at), known.prefix))
        yield `messages.${at}: The \`thinking\` block is bound to a different conversation.`;
    }
  }
}

/**
 * Nothing before a thinking block may have changed, except that the oldest thinking blocks may be left out:
 * platform.claude.com/docs/en/build-with-claude/preserved-thinking/prefix-checks
 */
function isSamePrefix(given: readonly Message[], original: readonly Message[]): boolean {
  const blocksOf = (messages: readonly Message[], isThinking: boolean): object[] =>
    messages.flatMap(({ role, content }) =>
      content.filter(({ type }) => (type === "thinking") === isThinking).map((block) => ({ role, ...block })),
    );
  const [kept, all] = [blocksOf(given, true), blocksOf(original, true)];
  return (
    Bun.deepEquals(blocksOf(given, false), blocksOf(original, false)) &&
    Bun.deepEquals(kept, all.slice(all.length - kept.length))
  );
}

function eventsOf({ blocks, finish, tokens }: Reply, sign: (thinking: string) => string): object[] {
  const usage = {
    input_tokens: tokens.input - tokens.cached,
    cache_read_input_tokens: tokens.cached,
    cache_creation_input_tokens: 0,
  };
  const message = {
    id: newId("msg_"),
    type: "message",
    role: "assistant",
    model,
    content: [],
    stop_reason: null,
  };
  const stop = blocks.some(({ type }) => type === "call") ? "tool_use" : "end_turn";
  return [
    { type: "message_start", message: { ...message, usage: { ...usage, output_tokens: 1 } } },
    ...blocks.flatMap((block, index) => {
      const [start, ...deltas] = piecesOf(block, sign);
      return [
        { type: "content_block_start", index, content_block: start },
        ...deltas.map((delta) => ({ type: "content_block_delta", index, delta })),
        { type: "content_block_stop", index },
      ];
    }),
    {
      type: "message_delta",
      delta: {
        stop_reason: { stop, length: "max_tokens", filtered: "refusal" }[finish],
        stop_sequence: null,
      },
      usage: { ...usage, output_tokens: tokens.output },
    },
    { type: "message_stop" },
  ];
}

/** Returns the block as it starts, and then its deltas. */
function piecesOf(block: Block, sign: (thinking: string) => string): object[] {
  if (block.type === "call")
    return [
      { type: "tool_use", id: newId("toolu_"), name: block.tool, input: {} },
      ...deltasOf(block.input).map((json) => ({ type: "input_json_delta", partial_json: json })),
    ];
  const deltas = deltasOf(block.text);
  if (block.type === "text")
    return [{ type: "text", text: "" }, ...deltas.map((text) => ({ type: "text_delta", text }))];
  return [
    { type: "thinking", thinking: "", signature: "" },
    ...deltas.map((thinking) => ({ type: "thinking_delta", thinking })),
    { type: "signature_delta", signature: sign(block.text) },
  ];
}
