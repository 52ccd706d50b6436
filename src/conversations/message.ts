/**
 * A message as people read it, whichever framework has stored it.
 *
 * @module
 */

import type { Json } from "../core/json-view.ts";

export interface Message {
  /** `user`, `assistant`, `system` or `tool`. Any other role is shown as it is written. */
  readonly role: string;
  readonly parts: readonly Part[];
  /** The entry that first stored the message in this form. Missing outside a context, as in a span. */
  readonly sequence?: bigint | undefined;
  /** The other entries that hold a part of it: earlier chunks of a stream, or the parts of a large value. */
  readonly alsoIn?: readonly bigint[] | undefined;
  readonly timeNs?: bigint | undefined;
  readonly tokens?: Tokens | undefined;
  /** The provider's id of a model's answer. */
  readonly responseId?: string | undefined;
  /** Only as the source reports it. */
  readonly cost?: number | undefined;
  readonly model?: string | undefined;
  /** The subgraph or subagent that the message belongs to. Missing in the main conversation. */
  readonly agent?: string | undefined;
  /** Set if the framework's history no longer has the message: it was removed, or is on an abandoned branch. */
  readonly dropped?: "removed" | "branch" | undefined;
  /** Set if the application has rewritten the message: its other wordings, oldest first. They may have been redacted. */
  readonly earlier?: readonly StoredMessage[] | undefined;
}

export interface StoredMessage extends Message {
  readonly sequence: bigint;
}

/** The entry that a message is read from. */
export interface Source {
  readonly sequence: bigint;
  /** The entries of its parts. */
  readonly alsoIn?: readonly bigint[] | undefined;
  readonly timeNs: bigint;
}

export interface Tokens {
  readonly input: number;
  readonly output: number;
  /** The part of `input` that was read from the provider's cache. */
  readonly cached?: number | undefined;
}

export type Part = Prose | ToolCall | ToolResult | Attachment | Data | Notice;

/** Shown as Markdown. */
interface Prose {
  readonly kind: "text" | "reasoning";
  readonly text: string;
}

export interface ToolCall {
  readonly kind: "call";
  /** Empty if the framework gives none. */
  readonly id: string;
  readonly name: string;
  /** A string that holds JSON is shown as that JSON, here and in a result. */
  readonly arguments: Json;
}

/** Shown beside its call of `pairs.ts`, or alone if there is none or a pause lies between them. */
export interface ToolResult {
  readonly kind: "result";
  readonly callId: string;
  readonly name?: string | undefined;
  readonly value: Json;
  readonly isError: boolean;
}

/** An image or another file. An address is shown as text and never loaded. */
export interface Attachment {
  readonly kind: "file";
  readonly name?: string | undefined;
  readonly mediaType?: string | undefined;
  /** An address, a `data:` URL, or the id of a file at a provider. */
  readonly url?: string | undefined;
  readonly base64?: string | undefined;
}

/** Any other content, as a folded tree. */
export interface Data {
  readonly kind: "data";
  readonly label: string;
  readonly value: Json;
}

/** An event of the run, such as a compaction, an interrupt or a failure. */
export interface Notice {
  readonly kind: "notice";
  readonly text: string;
  readonly isError?: boolean | undefined;
  /** The run waits for a person, or goes on with the answer. `question` is the same for both. */
  readonly pause?: { readonly question: string; readonly isAnswer: boolean };
}

/** Returns a parsed value as a part takes it. A `Json` that was read in place is better: its numbers keep their digits. */
export function jsonOf(value: unknown): Json {
  return new TextEncoder().encode(JSON.stringify(value ?? null));
}

/** A message's own time is preferred to that of its entry. */
export function storedMessage(message: Message, { sequence, alsoIn, timeNs }: Source): StoredMessage {
  return { ...message, sequence, alsoIn, timeNs: message.timeNs ?? timeNs };
}

export function noticeOf(text: string, isError = false, pause?: Notice["pause"]): Message {
  return { role: "system", parts: [{ kind: "notice", text, isError, ...(pause && { pause }) }] };
}

export function dataPart(label: string, value: unknown): Part {
  return { kind: "data", label, value: jsonOf(value) };
}
