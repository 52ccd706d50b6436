/**
 * The rules that the transcripts of Claude Code, Codex and Gemini CLI share. Each program writes texts of its own in the
 * user's role, and goes on after a tool's error.
 *
 * @module
 */

import type { Caveat } from "../caveat.ts";
import { dataPart, type Message, noticeOf, type Part, type ToolResult } from "../message.ts";
import { asRejected, prose } from "./parts.ts";

export type ToolStatus = "ok" | "error" | "rejected";

/** A piece of a text: the contents of an element, or without `tag` the text between elements. */
export interface Section {
  readonly tag?: string;
  readonly text: string;
}

/** About what a reader keeps of a line without a message: ids and numbers. */
export const bookkeepingBytes = 100;

export const compaction: Message = noticeOf("The history was compacted.");

const unknownLabel = "not understood";
const unknownLines: Caveat = {
  kind: "unknown",
  text: "some lines of the transcript are not understood, and are shown as they are stored: try a newer Converge Ledger",
  affectsSums: true,
};
const missingSubagents: Caveat = {
  kind: "missing",
  text: "the transcript of a subagent is not stored with this conversation: import its file too",
  affectsSums: true,
};
/** A shorter id may be a counter, which unrelated conversations share. */
const globalIdLengthMin = 20;
const threadMark = "thread ";

/** Splits off the elements with one of the program's `tags`. One within a line is a part of the person's sentence. */
export function sectionsOf(text: string, tags: RegExp): Section[] {
  if (!text.includes("</")) return [{ text }];
  const sections: Section[] = [];
  let end = 0;
  for (const { 0: opening, 1: indent, 2: tag = "", index } of text.matchAll(
    /(?:^([ \t]*)<|<)([\w-]+)(?: [^<>]*)?>/gm,
  )) {
    const standsAlone = index === end || (index > end && indent !== undefined);
    if (!standsAlone || !tags.test(tag)) continue;
    const closing = text.indexOf(`</${tag}>`, index);
    if (closing < 0) break;
    sections.push(
      { text: text.slice(end, index).trim() },
      { tag, text: text.slice(index + opening.length, closing).trim() },
    );
    end = closing + `</${tag}>`.length;
  }
  if (end === 0) return [{ text }];
  return [...sections, { text: text.slice(end).trim() }].filter((section) => section.text !== "");
}

export function textMessage(role: string, text: unknown): Message {
  return { role, parts: prose("text", text) };
}

/** Returns one message for each role among the pieces of a line, so that a line is at most one turn. */
export function joinedByRole(pieces: readonly Message[]): Message[] {
  const filled = pieces.filter(({ parts }) => parts.length > 0);
  if (filled.length < 2) return filled;
  const groups = Map.groupBy(filled, ({ role }) => role);
  return Array.from(groups, ([role, own]) => ({ role, parts: own.flatMap(({ parts }) => parts) }));
}

/** Returns any part but a result as it is. */
export function withStatus(part: Part, status: ToolStatus): Part {
  if (part.kind !== "result") return part;
  if (status === "rejected") return asRejected(part);
  return status === "error" || part.isError ? { ...part, isError: true, isRoutine: true } : part;
}

/** The built-in tools of Claude Code, Codex and Gemini CLI that try commands, files and pages. */
const workspaceTools: Readonly<Record<string, readonly string[]>> = {
  claude: [
    "Bash",
    "PowerShell",
    "BashOutput",
    "KillShell",
    "TaskOutput",
    "TaskStop",
    "WebFetch",
    "Read",
    "Write",
    "Edit",
    "MultiEdit",
    "NotebookEdit",
    "Glob",
    "Grep",
    "LS",
    "LSP",
  ],
  codex: [
    "exec",
    "exec_command",
    "shell",
    "shell_command",
    "local_shell_call",
    "write_stdin",
    "apply_patch",
    "read_file",
    "view_image",
  ],
  gemini: [
    "run_shell_command",
    "read_file",
    "read_many_files",
    "write_file",
    "replace",
    "list_directory",
    "glob",
    "grep_search",
    "search_file_content",
    "web_fetch",
  ],
};

export function isCodingAgent(source: string): boolean {
  return Object.hasOwn(workspaceTools, source);
}

/**
 * Of the errors that `withStatus` has marked, only those of workspace tools are routine, and those whose call is missing. Those of
 * other tools, such as an application's own, make a failed conversation.
 */
export function isRoutineError(
  source: string,
  result: ToolResult,
  tool: string | undefined,
): boolean | undefined {
  // The reader of a coding agent's telemetry knows the program, and has decided.
  if (source === "otel") return result.isRoutine;
  return result.isRoutine && (tool === undefined || workspaceTools[source]?.includes(tool) === true);
}

export function unknownMessage(value: unknown): Message {
  return { role: "notice", parts: [dataPart(unknownLabel, value)] };
}

export function caveatsOf(messages: readonly Message[]): Caveat[] {
  return messages.some(({ parts: [part] }) => part?.kind === "data" && part.label === unknownLabel)
    ? [unknownLines]
    : [];
}

/** `contextIds` are those of the conversation. */
export function caveatsOfSubagents(subagents: readonly string[], contextIds: readonly string[]): Caveat[] {
  const stored = new Set(contextIds.map((contextId) => contextId.split("%2Fagent-").at(-1)));
  return subagents.every((id) => stored.has(id)) ? [] : [missingSubagents];
}

/** Returns the first id that is fit to be an `originId`. */
export function globalId(...ids: unknown[]): string | undefined {
  return ids.find((id): id is string => typeof id === "string" && id.length >= globalIdLengthMin);
}

/**
 * The `originId` of the calls in a thread of Codex. A subagent's or reviewer's telemetry is a conversation apart from its transcript,
 * and the two have only the thread and the tokens of each call in common.
 */
export function threadOriginOf(thread: unknown): string | undefined {
  const id = globalId(thread);
  return id && threadMark + id;
}

export function isThreadOrigin(originId: string): boolean {
  return originId.startsWith(threadMark);
}

/** Tells if only the copies of a line have this id. Gemini CLI gives the first message of every session the same hash. */
export function isUniqueLineId(id: string): boolean {
  return id.length >= globalIdLengthMin && /^[\w-]{1,64}$/.test(id) && !/^[\da-f]{32}$/.test(id);
}

export function millisecondsBetween(
  startNs: bigint | undefined,
  endNs: bigint | undefined,
): number | undefined {
  if (startNs === undefined || endNs === undefined || endNs < startNs) return undefined;
  return Number(endNs - startNs) / 1e6;
}
