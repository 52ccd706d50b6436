/**
 * An erasure marker is what the server remembers of an erasure on request, to recognise the records that were still in an exporter.
 * Markers have ids, times and hashes, and no text of a message. Users and the names of chats are as `digestOf` returns them.
 *
 * @module
 */

import { dayMs } from "../../../core/time-text.ts";
import type { ConversationSource } from "../../../readers/conversation.ts";
import type { Place } from "../../../readers/twins/prefixes.ts";
import type { Caller } from "../../../record/access/caller.ts";
import { covers, onContext, type Scopes } from "../../../record/access/scopes.ts";
import { digestOf } from "../model/chat-link.ts";

/** It outlasts a collector's queue on disk over a long weekend. */
export const markerLifetimeMs = 7 * dayMs;

/** The time, author and reason of an erasure. */
export interface Cause {
  readonly atMs: number;
  readonly by: string;
  readonly reason: string;
  /** The caller's scopes to erase. Nothing outside them is kept out. Servers up to version 0.7.0 stored none for a trace. */
  readonly scopes?: Scopes | undefined;
}

/** It is written before the erasure, and again with the time of its end: a turn that begins in between may have read the history. */
export interface ErasureMarker extends Cause {
  readonly kind: "erasure";
  readonly id: string;
  readonly user?: string | undefined;
  readonly prefix: string;
  /** The folders of the services that have traces of the subject's chats, and belong to the prefix's application. */
  readonly folders: readonly string[];
  /** Set if the subject is a single message. */
  readonly message?: ErasedMessage;
}

/** Its texts are as `textKeyOf` returns them. */
export interface ErasedMessage {
  readonly chat: Place;
  readonly users: readonly string[];
  readonly texts: readonly string[];
  /** Those of its answers, or else of the messages before and after it. */
  readonly beside: readonly string[];
}

export interface ChatMarker {
  readonly kind: "chat";
  /** The id of its `ErasureMarker`. */
  readonly erasure: string;
  readonly name: string;
  /** Those whose turns were erased. Empty if the chat named none. */
  readonly users: readonly string[];
  /** The contexts of its traced conversations. */
  readonly traced: readonly string[];
  /** Missing if it was not stored, or had been idle for the lifetime of a marker. */
  readonly stored?: StoredChat | undefined;
  /** True if other people's traces have its id, and stay. */
  readonly isShared: boolean;
  /** True if its traces name their user, or if traces of its id that name none have been left in doubt. */
  readonly needsUser: boolean;
  /** If the id has had other owners: a trace without a user is the chat's only if it began between these times. */
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
  /** The contexts of its latest traces, which may get further spans: those erased whole, and those erased in part. */
  readonly wholeTraces: readonly string[];
  readonly partTraces: readonly string[];
  /** Its traced answers, as `responseKeyOf` returns them. */
  readonly responses?: readonly string[];
}

export interface StoredChat extends Place {
  readonly firstMs: number;
  readonly lastMs: number;
  /** As in `ChatLink`. */
  readonly marks: readonly number[];
  /** The other stored chats of its name. */
  readonly rivals: readonly Place[];
  /** The traced conversations of its name that the erasure has left. */
  readonly unrelated: readonly string[];
}

/** Where a span or log record stands in its trace, and whom it names. */
export interface RecordLinks {
  /** Missing for a log record. */
  readonly id?: string | undefined;
  /** The parent of a span, or the span of a log record. Empty for a root. */
  readonly parentId: string;
  /** As in `SpanFacts`. */
  readonly kind?: string | undefined;
  /** The contexts of its service, and of the conversation that it names. */
  readonly service: string;
  readonly list?: string | undefined;
  readonly user?: string | undefined;
  /** Its response or tool call, as in the `marks` of `ChatLink`. */
  readonly mark?: number | undefined;
  /** As `responseKeyOf` returns it. */
  readonly response?: string | undefined;
}

/** Adds to the earlier markers of its trace. */
export interface TraceMarker extends Cause {
  readonly kind: "trace";
  readonly contextId: string;
  readonly beganMs: number;
  /** The records that were kept out or erased. */
  readonly gone: readonly RecordLinks[];
  /** The users who may own stored records that cannot be judged yet. It replaces the earlier list. */
  readonly doubtfulUsers: readonly string[];
}

export type Marker = ErasureMarker | ChatMarker | TraceMarker;

/** Leads a later erasure of a user to a place that may have got the user's words since. Only the newest for a context counts. */
export interface Lead {
  readonly user: string;
  readonly atMs: number;
  readonly contextId: string;
  /**
   * `member`: of a stored chat, such as a run. `settled`: a trace that has turned out to be somebody else's, or has been erased.
   * `kept-out`: the traced conversation that a late trace has named. It counts beside the other leads to that context.
   */
  readonly role: "stored" | "member" | "traced" | "trace" | "settled" | "kept-out";
  /** Of a trace: the context of the service whose records are in doubt. */
  readonly service?: string | undefined;
  /** The users of a stored chat, unless it had very many. */
  readonly users?: readonly string[] | undefined;
  /** As in `StoredChat`. */
  readonly source?: ConversationSource | undefined;
  readonly unrelated?: readonly string[] | undefined;
}

export function newMarker(caller: Caller, reason: string, atMs: number): ErasureMarker {
  const [by, scopes] = [caller.author || "anonymous", caller.scopes.filter(({ verb }) => verb === "erase")];
  return { kind: "erasure", id: crypto.randomUUID(), atMs, by, reason, scopes, prefix: "", folders: [] };
}

export function mayErase({ scopes = [] }: Cause, contextId: string): boolean {
  return covers(scopes, onContext("erase", contextId));
}

/** Takes the prefix of the traces that have the response. */
export function responseKeyOf(prefix: string, responseId: string): string {
  return digestOf(`response\n${prefix}\n${responseId}`);
}
