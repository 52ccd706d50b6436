/**
 * An input in the form of OpenAI's Chat Completions API, which test tools and scripts take.
 *
 * @module
 */

import { defined } from "../core/defined.ts";
import { unlessThrown } from "../core/unless-thrown.ts";
import type { TranscriptPart } from "./conversations.ts";
import { parseAsWritten } from "./long-numbers.ts";
import type { ModelInput } from "./inputs.ts";

export interface ChatMessage {
  readonly role: string;
  /** A list if the message has several parts or a file; null if it has only calls. */
  readonly content: string | readonly ContentPart[] | null;
  readonly name?: string;
  readonly tool_calls?: readonly ChatToolCall[];
  readonly tool_call_id?: string;
}

type ContentPart =
  | { readonly type: "text"; readonly text: string }
  | { readonly type: "refusal"; readonly refusal: string }
  | { readonly type: "image_url"; readonly image_url: { readonly url: string; readonly detail?: string } }
  | { readonly type: "input_audio"; readonly input_audio: { readonly data: string; readonly format: string } }
  | {
      readonly type: "file";
      readonly file: { readonly filename?: string; readonly file_data?: string; readonly file_id?: string };
    };

type ChatToolCall =
  | {
      readonly id: string;
      readonly type: "function";
      readonly function: { readonly name: string; readonly arguments: string };
    }
  | {
      readonly id: string;
      readonly type: "custom";
      readonly custom: { readonly name: string; readonly input: string };
    };

type ChatTool =
  | {
      readonly type: "function";
      readonly function: {
        readonly name: string;
        readonly description?: string;
        readonly parameters?: unknown;
        readonly strict?: boolean;
      };
    }
  | {
      readonly type: "custom";
      readonly custom: { readonly name: string; readonly description?: string; readonly format?: unknown };
    };

/** `block` is the form of a file whose address does not tell all. */
export type ChatPart = Pick<TranscriptPart, "kind" | "name" | "callId" | "text"> & {
  readonly block?: ContentPart;
};

export interface ChatRequest {
  readonly model: string;
  readonly messages: readonly ChatMessage[];
  /** Missing if the record does not tell them. */
  readonly tools?: readonly ChatTool[];
  readonly parameters: Readonly<Record<string, unknown>>;
}

/** A line of the download. It is plain JSON. */
export interface FlaggedAnswer {
  readonly conversation: string;
  /** `CONTEXT@SEQUENCE`. */
  readonly address: string;
  readonly time: string | null;
  /** Why it was selected: `down`, `note`, `up`, `score`, `failed`, `length`, `filtered`, `refused` or `empty`. */
  readonly flags: readonly string[];
  /** Null if the request is not stored; `missing` then says why. */
  readonly input: ChatRequest | null;
  readonly missing?: string;
  /** Why the input may be incomplete, and what its form cannot carry. */
  readonly caveats?: readonly string[];
  readonly documents: readonly { readonly name: string; readonly score?: number; readonly text: string }[];
  readonly answer: ChatMessage;
  readonly error?: string;
  readonly finish: string | null;
  readonly labels: readonly string[];
  readonly feedback: readonly Readonly<Record<string, string | number>>[];
  readonly link: string;
}

/** Returns undefined if the request is not stored. `JSON.stringify` writes its numbers as they are recorded. */
export function chatRequestOf(input: ModelInput): ChatRequest | undefined {
  if (input.missing !== undefined) return undefined;
  if (input.request) return parsed(input.request) as ChatRequest;
  // A server of 0.7.0 gives only the parts.
  const instructions = input.instructions === "" ? [] : [{ role: "system", content: input.instructions }];
  const tools = input.tools.map(({ name, description, schema }): ChatTool => ({
    type: "function",
    function: { name, ...(description && { description }), ...(schema && { parameters: parsed(schema) }) },
  }));
  return {
    model: input.model,
    messages: [...instructions, ...input.messages.flatMap(chatMessagesOf)],
    ...(input.toolsKnown && { tools }),
    parameters: Object.fromEntries(input.parameters.map(({ name, value }) => [name, parsed(value)])),
  };
}

/** `url` is the address of the server. */
export function flaggedAnswerOf(input: ModelInput, url: string): FlaggedAnswer {
  const { context = "", sequence = 0n, time, parts = [], finish, feedback = [] } = input.answer ?? {};
  const error = input.error || parts.find(({ kind, failed }) => kind === "notice" && failed)?.text;
  const caveats = [...input.caveats, ...input.requestCaveats];
  return {
    conversation: input.conversationId,
    address: `${context}@${sequence}`,
    time: time?.toISOString() ?? null,
    flags: input.flags,
    input: chatRequestOf(input) ?? null,
    ...defined({ missing: input.missing?.cause }),
    ...(caveats.length > 0 && { caveats }),
    documents: input.documents.map(({ name, score, text }) => ({ name, ...defined({ score }), text })),
    answer: answerOf(parts),
    ...defined({ error }),
    finish: finish || null,
    labels: input.labels,
    feedback: feedback.map(({ thumb, name, score, label, note, author }) =>
      Object.fromEntries(
        Object.entries({ thumb, name, score: score ?? "", label, note, author }).filter(
          ([, value]) => value !== "",
        ),
      ),
    ),
    link: linkOf(url, input),
  };
}

/** A model answers with one text. */
function answerOf(parts: readonly ChatPart[]): ChatMessage {
  const message = spokenMessageOf("assistant", parts);
  const { content } = message;
  if (typeof content === "string" || !content?.every((part) => part.type === "text")) return message;
  return { ...message, content: content.map(({ text }) => text).join("\n") };
}

/** In a web page the server's address may be a path. A password in it must not reach a file. */
function linkOf(url: string, { conversationId, answer }: ModelInput): string {
  const query = new URLSearchParams({
    view: "conversation",
    input: `${answer?.context}@${answer?.sequence}`,
    index: `${answer?.index}`,
  });
  const address = `${url}/console/c/${encodeURIComponent(conversationId)}?${query.toString()}`;
  const link = new URL(address, (globalThis as { location?: { href: string } }).location?.href);
  [link.username, link.password] = ["", ""];
  return link.href;
}

export function chatMessagesOf({
  role,
  parts,
}: {
  readonly role: string;
  readonly parts: readonly ChatPart[];
}): ChatMessage[] {
  const results = parts
    .filter(({ kind }) => kind === "result")
    .map(({ callId, text }) => ({ role: "tool", tool_call_id: callId, content: text }));
  // A summary, or an application's notice, is sent in the role of the user.
  const spoken = spokenMessageOf(role === "system" || role === "assistant" ? role : "user", parts);
  if (results.length === 0) return [spoken];
  if (spoken.content === "") return results;
  // A result follows its call, and precedes the user's next words.
  return spoken.tool_calls === undefined ? [...results, spoken] : [spoken, ...results];
}

function spokenMessageOf(role: string, parts: readonly ChatPart[]): ChatMessage {
  const calls = parts
    .filter(({ kind }) => kind === "call")
    .map(({ callId, name, text }): ChatToolCall => ({
      id: callId,
      type: "function",
      function: { name, arguments: text },
    }));
  const shown = parts.filter(({ kind }) => kind === "text" || kind === "data" || kind === "file");
  const isList = shown.length > 1 || shown.some(({ kind }) => kind === "file");
  const content = isList ? shown.map(contentPartOf) : (shown[0]?.text ?? "");
  return calls.length === 0 ? { role, content } : { role, content: content || null, tool_calls: calls };
}

function contentPartOf({ kind, name, text, block }: ChatPart): ContentPart {
  if (kind !== "file") return { type: "text", text };
  if (block !== undefined) return block;
  if (isImageAddress(text)) return { type: "image_url", image_url: { url: text } };
  const [head, subtype = ""] = /^data:audio\/(?:x-)?(\w+);base64,/.exec(text) ?? [];
  if (head !== undefined)
    return {
      type: "input_audio",
      input_audio: { data: text.slice(head.length), format: subtype.replace("mpeg", "mp3") },
    };
  const source = text.includes(":") ? { file_data: text } : { file_id: text };
  return { type: "file", file: { ...(name && { filename: name }), ...source } };
}

export function isImageAddress(address: string): boolean {
  return /^(?:data:image\/|https?:(?!.*\.pdf$))/i.test(address);
}

function parsed(json: string): unknown {
  return unlessThrown((): unknown => parseAsWritten(json)) ?? json;
}
