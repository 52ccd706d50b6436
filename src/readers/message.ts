/**
 * A message as people read it, whichever framework has stored it.
 *
 * @module
 */

import type { Json } from "../core/json-view.ts";
import type { Labels } from "../core/labels.ts";

export interface Message {
  /**
   * `user` is a person, and no other role begins a turn. Besides `assistant`, `system` and `tool` there are:
   *
   * - `summary`: a model's summary that replaces a part of the history
   * - `task`: the request of an agent to a subagent
   * - `prompt`: the application's own input to a model, such as a side call's request, examples, or a question with documents
   * - `notice`: a program's text among the messages, such as the output of a command or a framework's hand-back
   * - `retrieval`: one search for documents, with the data `query` and a data part `document` for each, or its failure
   *
   * Any other role is shown as it is written.
   */
  readonly role: string;
  readonly parts: readonly Part[];
  /** The entry that first stored the message in this form. Missing outside a context, as in a span. */
  readonly sequence?: bigint | undefined;
  /** The other entries that hold a part of it: earlier chunks of a stream, or the parts of a large value. */
  readonly alsoIn?: readonly bigint[] | undefined;
  readonly timeNs?: bigint | undefined;
  readonly tokens?: Tokens | undefined;
  /** Why the model's call has ended, if the source tells it. `endings.ts` gives the final value. */
  readonly finish?: Finish | undefined;
  /** Where the source lacks the question: true for the first answer of a turn. */
  readonly opensTurn?: boolean | undefined;
  /** True for the first message of an answer that is no retry of the turn before it. */
  readonly answersEarlierQuestion?: boolean | undefined;
  /** The id by which the application knows the message. Several may share it: the steps of one answer, or the edits of a question. */
  readonly messageId?: string | undefined;
  /** The provider's id of a model's answer. */
  readonly responseId?: string | undefined;
  /** Of the model's call, the retrieval, or the tool whose result the message has. Only if the source tells both ends. */
  readonly durationMs?: number | undefined;
  /** Is equal in each fork or copy of the conversation that has the message, and in no other conversation. Sums count one of them. */
  readonly originId?: string | undefined;
  /** Only as the source reports it. */
  readonly cost?: number | undefined;
  /** Set if the source reports only totals: all calls from this time up to this message are paid for by `cost`. */
  readonly costSinceNs?: bigint | undefined;
  readonly model?: string | undefined;
  /** The name that was asked for, such as a deployment's, if `model` does not show it. */
  readonly modelAlias?: string | undefined;
  /** The subgraph, subagent or side call that the message belongs to. Missing in the main conversation. */
  readonly agent?: string | undefined;
  /** Only in a conversation of several users: the one whose turn it is a part of, or `noUser`. */
  readonly user?: string | undefined;
  /** The environment, release, prompt version, tags and metadata of its turn. */
  readonly labels?: Labels | undefined;
  /** True for a call that the application makes beside the chat, such as a rewriter, a judge or a guardrail. `agent` names it. */
  readonly isSideCall?: boolean | undefined;
  /** True for an answer that stands for no recorded call of a model: the application's own, or one that only a history has. */
  readonly hasNoCall?: boolean | undefined;
  /**
   * Set if no span of its own has the message, but only the input of a later call. `turn`: it stands there as a part of the chat, such
   * as a turn from before tracing began, with its tool calls and their results. `example`: the application has made it up.
   */
  readonly fromHistory?: "turn" | "example" | undefined;
  /** True for a streamed answer whose text has not ended. */
  readonly isGrowing?: boolean | undefined;
  /** True if a prune has erased its contents, and kept its facts. Its parts only stand in. */
  readonly isPruned?: boolean | undefined;
  /** True for an interrupt that the run has left behind, with or without an answer. */
  readonly isPassed?: boolean | undefined;
  /** Set if the framework's history no longer has the message: it was removed, or is on an abandoned branch. */
  readonly dropped?: "removed" | "branch" | undefined;
  /** True if the history does not have it, and a prune has erased the steps that would tell whether it was dropped or a subagent's own. */
  readonly mayBeDropped?: boolean | undefined;
  /**
   * Set if the application has rewritten the message: its other wordings, oldest first. They may have been redacted. The message
   * keeps the place, the time and the facts of the call of its first wording; sums ignore this list.
   */
  readonly earlier?: readonly StoredMessage[] | undefined;
}

/** `length`: cut at a limit of tokens. `filtered`: stopped by the provider's filter. `refused`: declined by the model. `empty`: ended normally, but without an answer. */
export type Finish = (typeof finishes)[number];

export const finishes = [
  "stop",
  "tool_calls",
  "length",
  "filtered",
  "refused",
  "empty",
  "error",
  "other",
] as const;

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
  /** The part of `input` that was written to the cache. */
  readonly cacheWritten?: number | undefined;
  /** The part of `output` that the model spent on reasoning. */
  readonly reasoning?: number | undefined;
  /** Missing if all are 0. */
  readonly extras?: ExtraCounts | undefined;
  /** The service that bills them, such as `aws` or `ollama`. Missing if the source tells no more than the model's name does. */
  readonly provider?: string | undefined;
  /** The tier or mode that has served the call, such as `priority`, `flex`, `batch` or `fast`; two are joined by `+`. Missing if standard. */
  readonly tier?: string | undefined;
  /** Set if the call's cost is the bill of its provider or gateway. It wins over the cost that a copy of the call has from a library. */
  readonly isBilled?: true | undefined;
}

export type TokenKind = Exclude<keyof Tokens, "extras" | "provider" | "tier" | "isBilled">;

/** The rarer counts that have prices of their own. */
export interface ExtraCounts {
  /** A part of `cacheWritten`. */
  readonly writtenForAnHour: number;
  /** Parts of `input`, `cached` and `output`. */
  readonly audioInput: number;
  readonly audioCached: number;
  readonly audioOutput: number;
  readonly webSearches: number;
  /** Missing if all are 0. */
  readonly visual?: VisualCounts | undefined;
}

/** Parts of `input`, `cached` and `output`. */
export interface VisualCounts {
  readonly imageInput: number;
  readonly imageCached: number;
  readonly imageOutput: number;
  readonly videoInput: number;
  readonly videoCached: number;
  readonly videoOutput: number;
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
  /** As `Data.whole`. */
  readonly whole?: Json;
  /** The tool ran and failed. A call that waits has no result. */
  readonly isError: boolean;
  /** A person or a rule refused the call, so the tool did not run. That is no error. */
  readonly isRejected?: boolean | undefined;
  /** With `isError`: a part of a coding agent's usual work, such as a failing test. It does not make the conversation a failed one. */
  readonly isRoutine?: boolean | undefined;
  /** Of the tool's run, where the result is no message of its own. */
  readonly durationMs?: number | undefined;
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
  /** The value as it is stored, if `value` leaves out a provider's bookkeeping. Only evidence shows it, which quotes whole values. */
  readonly whole?: Json;
}

/** An event of the run, such as a compaction, an interrupt or a failure. */
export interface Notice {
  readonly kind: "notice";
  readonly text: string;
  readonly isError?: boolean | undefined;
  /** The framework's words for the `finish` of its message. They become an error if the turn fails by that. */
  readonly restatesFinish?: boolean | undefined;
  /** The run waits for a person, or goes on with the answer. `question` is the same for both. */
  readonly pause?: {
    readonly question: string;
    readonly isAnswer: boolean;
    /** Set if the source tells that it is about the approval of a tool call. */
    readonly approval?: "asked" | "approved" | "rejected";
    /** Of the call that a request is about. Empty if that is no call of the conversation, and missing if it is unknown. */
    readonly callId?: string | undefined;
  };
}

/** The `user` of a turn that names none. */
export const noUser = "";

/** The roles that ask a model for an answer. */
export const requestRoles: ReadonlySet<string> = new Set(["user", "task", "prompt"]);

/** The result of a denied call whose source has none. */
export const denialText = "The call was denied.";

/** Returns a parsed value as a part takes it. A `Json` that was read in place is better: its numbers keep their digits. */
export function jsonOf(value: unknown): Json {
  return new TextEncoder().encode(JSON.stringify(value ?? null));
}

/** A message's own time is preferred to that of its entry. */
export function storedMessage(message: Message, { sequence, alsoIn, timeNs }: Source): StoredMessage {
  return { ...message, sequence, alsoIn, timeNs: message.timeNs ?? timeNs };
}

/** The duration of a model's answer is not that of a result within it. */
export function toolDurationOf({ role, durationMs }: Message, result: ToolResult): number | undefined {
  return result.durationMs ?? (role === "assistant" ? undefined : durationMs);
}

export function noticeOf(text: string, isError = false, pause?: Notice["pause"]): Message {
  return { role: "system", parts: [{ kind: "notice", text, isError, ...(pause && { pause }) }] };
}

/** An answer without parts may still tell its tokens, or how it has ended. */
export function isWorthKeeping({ parts, tokens, finish }: Omit<Message, "role">): boolean {
  return parts.length > 0 || (tokens ?? finish) !== undefined;
}

export function dataPart(label: string, value: unknown): Data {
  return { kind: "data", label, value: jsonOf(value) };
}

export function addressOf({ url = "", mediaType = "", base64 }: Attachment): string {
  return base64 === undefined ? url : `data:${mediaType};base64,${base64}`;
}
