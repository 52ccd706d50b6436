/**
 * An input in the form of OpenAI's Chat Completions API, which test tools and scripts take.
 *
 * @module
 */

import { defined } from "../core/defined.ts";
import { unlessThrown } from "../core/unless-thrown.ts";
import type { TranscriptPart } from "./conversations.ts";
import type { ModelInput } from "./inputs.ts";

export interface ChatMessage {
  readonly role: string;
  /** A list if the message has files; null if it has only calls. */
  readonly content: string | readonly ContentPart[] | null;
  readonly tool_calls?: readonly ChatToolCall[];
  readonly tool_call_id?: string;
}

type ContentPart =
  | { readonly type: "text"; readonly text: string }
  | { readonly type: "image_url"; readonly image_url: { readonly url: string } }
  | { readonly type: "file"; readonly file: { readonly filename: string; readonly file_data: string } };

interface ChatToolCall {
  readonly id: string;
  readonly type: "function";
  readonly function: { readonly name: string; readonly arguments: string };
}

interface ChatTool {
  readonly type: "function";
  readonly function: { readonly name: string; readonly description?: string; readonly parameters?: unknown };
}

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
  /** Why the input may be incomplete. */
  readonly caveats?: readonly string[];
  readonly documents: readonly { readonly name: string; readonly score?: number; readonly text: string }[];
  readonly answer: ChatMessage;
  readonly error?: string;
  readonly finish: string | null;
  readonly labels: readonly string[];
  readonly feedback: readonly Readonly<Record<string, string | number>>[];
  readonly link: string;
}

/** Returns undefined if the request is not stored. The model's reasoning is left out. */
export function chatRequestOf(input: ModelInput): ChatRequest | undefined {
  if (input.missing !== undefined) return undefined;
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
  return {
    conversation: input.conversationId,
    address: `${context}@${sequence}`,
    time: time?.toISOString() ?? null,
    flags: input.flags,
    input: chatRequestOf(input) ?? null,
    ...defined({ missing: input.missing?.cause }),
    ...(input.caveats.length > 0 && { caveats: input.caveats }),
    documents: input.documents.map(({ name, score, text }) => ({ name, ...defined({ score }), text })),
    answer: spokenMessageOf("assistant", parts),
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

function chatMessagesOf({ role, parts }: ModelInput["messages"][number]): ChatMessage[] {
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

function spokenMessageOf(role: string, parts: readonly TranscriptPart[]): ChatMessage {
  const calls = parts
    .filter(({ kind }) => kind === "call")
    .map(({ callId, name, text }): ChatToolCall => ({
      id: callId,
      type: "function",
      function: { name, arguments: text },
    }));
  const shown = parts.filter(({ kind }) => kind === "text" || kind === "data" || kind === "file");
  const hasFiles = shown.some(({ kind }) => kind === "file");
  const content = hasFiles ? shown.map(contentPartOf) : shown.map(({ text }) => text).join("\n");
  return calls.length === 0 ? { role, content } : { role, content: content || null, tool_calls: calls };
}

function contentPartOf({ kind, name, text }: TranscriptPart): ContentPart {
  if (kind !== "file") return { type: "text", text };
  return /^(?:data:image\/|https?:(?!.*\.pdf$))/i.test(text)
    ? { type: "image_url", image_url: { url: text } }
    : { type: "file", file: { filename: name, file_data: text } };
}

function parsed(json: string): unknown {
  return unlessThrown((): unknown => JSON.parse(json)) ?? json;
}
