/**
 * The marks that have not expired, in memory, by what a record can tell.
 *
 * @module
 */

import { feedbackContextsOf, isSessionFeedbackContext } from "../../../readers/feedback/contexts.ts";
import {
  type ChatMarker,
  type ErasureMarker,
  type Marker,
  markerLifetimeMs,
  type RecordLinks,
  type TraceMarker,
} from "./marker.ts";

export interface ErasedChat extends ChatMarker {
  readonly cause: ErasureMarker;
}

/** Past these, the oldest go. Each has its own limit, so that a sender of late traces cannot push out the erasures. */
const erasureMarksMax = 300_000;
const goneRecordsMax = 200_000;

export class RecentMarkers {
  /** Grows with each mark of an erasure or a chat. */
  version = 0;
  /** The time of the latest erasure. */
  newestMs = 0;
  /** The oldest first. */
  readonly #erasures = new Map<string, { mark: ErasureMarker; readonly chats: ChatMarker[] }>();
  readonly #erasuresByUser = new Map<string, Set<string>>();
  /** By name, and by the contexts of their traces. */
  readonly #chats = new Map<string, Set<ChatMarker>>();
  /** By the names of chats. Thousands of erased users may have shared one, and each of its traces asks. */
  readonly #erasedMs = new Map<string, number>();
  /** All marks of a trace as one, the least recently changed first. */
  readonly #traces = new Map<string, TraceMarker>();
  readonly #tracesByFeedback = new Map<string, string>();
  /** Those that were read from a history that is replaced. If the new one has them too, they are read again as new objects. */
  readonly #replaced = new WeakSet<TraceMarker | RecordLinks>();
  /** Counts erasures, their chats, and the traces of these. */
  #erasureMarks = 0;
  #goneRecords = 0;

  get isEmpty(): boolean {
    return this.#erasures.size + this.#traces.size === 0;
  }

  add(mark: Marker): void {
    if (mark.kind === "trace") return this.#addTrace(mark);
    this.version += 1;
    if (mark.kind === "erasure") return this.#addErasure(mark);
    const erasure = this.#erasures.get(mark.erasure);
    if (erasure === undefined) return;
    erasure.chats.push(mark);
    this.#noteErased(mark, erasure.mark);
    this.#erasureMarks += keysOf(mark).length;
    for (const key of keysOf(mark)) this.#chats.getOrInsert(key, new Set()).add(mark);
  }

  dropOld(nowMs: number): void {
    for (const { mark, chats } of this.#erasures.values()) {
      const hasRoom = this.#erasureMarks <= erasureMarksMax || this.#erasures.size === 1;
      if (mark.atMs > nowMs - markerLifetimeMs && hasRoom) break;
      this.#erasures.delete(mark.id);
      this.#erasureMarks -= 1 + chats.flatMap(keysOf).length;
      remove(this.#erasuresByUser, mark.user ?? "", mark.id);
      for (const chat of chats) {
        for (const key of keysOf(chat)) remove(this.#chats, key, chat);
        if (!this.#chats.has(chat.name)) this.#erasedMs.delete(chat.name);
      }
    }
    for (const { atMs, contextId } of this.#traces.values()) {
      if (atMs > nowMs - markerLifetimeMs && this.#goneRecords <= goneRecordsMax) break;
      this.#takeTrace(contextId);
    }
  }

  erasuresOf(user: string): ErasureMarker[] {
    return [...(this.#erasuresByUser.get(user) ?? [])].flatMap((id) => this.#erasures.get(id)?.mark ?? []);
  }

  /** Returns the chosen erasures, each followed by its chats. */
  erasureMarks(isChosen: (mark: ErasureMarker) => boolean): Marker[] {
    return [...this.#erasures.values()].flatMap(({ mark, chats }) =>
      isChosen(mark) ? [mark, ...chats] : [],
    );
  }

  /** Returns a recent trace that was kept out, and had the conversation of a context of feedback. */
  keptOutOf(feedbackContextId: string): TraceMarker | undefined {
    return this.#traces.get(this.#tracesByFeedback.get(feedbackContextId) ?? "");
  }

  /** Takes the name of a chat, or the context of a trace. */
  chatsOf(key: string): ErasedChat[] {
    return [...(this.#chats.get(key) ?? [])].flatMap((chat) => {
      const cause = this.#erasures.get(chat.erasure)?.mark;
      return cause === undefined ? [] : { ...chat, cause };
    });
  }

  /** Returns the time of the latest erasure of a chat with the name, or 0. */
  erasedMsOf(name: string): number {
    return this.#erasedMs.get(name) ?? 0;
  }

  trace(contextId: string): TraceMarker | undefined {
    return this.#traces.get(contextId);
  }

  /** Returns the part of `trace` that the ledger still has, and so other servers know too. */
  storedTrace(contextId: string): TraceMarker | undefined {
    const mark = this.#traces.get(contextId);
    if (mark === undefined || this.#replaced.has(mark)) return undefined;
    return { ...mark, gone: mark.gone.filter((record) => !this.#replaced.has(record)) };
  }

  noteReplacedHistory(): void {
    for (const mark of this.#traces.values())
      for (const part of [mark, ...mark.gone]) this.#replaced.add(part);
  }

  hasTrace(contextId: string): boolean {
    return this.#traces.has(contextId) || this.#chats.has(contextId);
  }

  #addErasure(mark: ErasureMarker): void {
    this.newestMs = Math.max(this.newestMs, mark.atMs);
    if (!this.#erasures.has(mark.id)) this.#erasureMarks += 1;
    const erasure = this.#erasures.getOrInsert(mark.id, { mark, chats: [] });
    erasure.mark = mark;
    for (const chat of erasure.chats) this.#noteErased(chat, mark);
    if (mark.user !== undefined) this.#erasuresByUser.getOrInsert(mark.user, new Set()).add(mark.id);
  }

  #noteErased({ name }: ChatMarker, { atMs }: ErasureMarker): void {
    this.#erasedMs.set(name, Math.max(this.erasedMsOf(name), atMs));
  }

  #addTrace(mark: TraceMarker): void {
    const { gone = [], beganMs = Infinity } = this.#takeTrace(mark.contextId) ?? {};
    const all = { ...mark, beganMs: Math.min(beganMs, mark.beganMs), gone: [...gone, ...mark.gone] };
    this.#traces.set(mark.contextId, all);
    for (const id of sessionFeedbackOf(all.gone)) this.#tracesByFeedback.set(id, mark.contextId);
    this.#goneRecords += 1 + all.gone.length;
  }

  #takeTrace(contextId: string): TraceMarker | undefined {
    const mark = this.#traces.get(contextId);
    this.#traces.delete(contextId);
    for (const id of sessionFeedbackOf(mark?.gone ?? []))
      if (this.#tracesByFeedback.get(id) === contextId) this.#tracesByFeedback.delete(id);
    if (mark !== undefined) this.#goneRecords -= 1 + mark.gone.length;
    return mark;
  }
}

function sessionFeedbackOf(records: readonly RecordLinks[]): string[] {
  const lists = new Set(records.flatMap(({ list }) => list ?? []));
  return [...lists].flatMap((list) => feedbackContextsOf(list, true, []).filter(isSessionFeedbackContext));
}

function keysOf({ name, wholeTraces, partTraces }: ChatMarker): string[] {
  return [name, ...wholeTraces, ...partTraces];
}

function remove<Value>(sets: Map<string, Set<Value>>, key: string, value: Value): void {
  const set = sets.get(key);
  if (set?.delete(value) === true && set.size === 0) sets.delete(key);
}
