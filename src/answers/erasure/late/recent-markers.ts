/**
 * The markers that have not expired, in memory, by what a record can tell.
 *
 * @module
 */

import { feedbackContextsOf, isSessionFeedbackContext } from "../../../readers/feedback/contexts.ts";
import type { ChatMarker, ErasureMarker, Marker, RecordLinks, TraceMarker } from "./marker.ts";
import { markerLifetimeMs } from "./marker.ts";

export interface ErasedChat extends ChatMarker {
  readonly cause: ErasureMarker;
}

/** Past these, the oldest go. Each has its own limit, so that a sender of late traces cannot push out the erasures. */
const erasureKeysMax = 300_000;
const goneRecordsMax = 200_000;
/** Stands for the user in the erasures of single messages. */
export const anyMessage = "message";

export class RecentMarkers {
  /** Grows with each marker of an erasure or a chat. */
  version = 0;
  /** The time of the latest erasure. */
  newestMs = 0;
  /** The oldest first. */
  readonly #erasures = new Map<string, { marker: ErasureMarker; readonly chats: ChatMarker[] }>();
  readonly #erasuresByUser = new Map<string, Set<string>>();
  /** By name, by the contexts of their traces, and by their responses. */
  readonly #chats = new Map<string, Set<ChatMarker>>();
  /** The time of the latest erasure of a chat, by its name. Thousands of erased users may have shared one, and each of its traces asks. */
  readonly erasedMs = new Map<string, number>();
  /** All markers of a trace as one, the least recently changed first. */
  readonly #traces = new Map<string, TraceMarker>();
  /** By their contexts, the responses of their late records, and the contexts for the scores of their sessions. */
  readonly #tracesByKey = new Map<string, TraceMarker>();
  /** Those that were read from a history that is replaced. If the new one has them too, they are read again as new objects. */
  readonly #replaced = new WeakSet<TraceMarker | RecordLinks>();
  #chatKeys = 0;
  #goneRecords = 0;

  get isEmpty(): boolean {
    return this.#erasures.size + this.#traces.size === 0;
  }

  add(marker: Marker): void {
    if (marker.kind === "trace") return this.#addTrace(marker);
    this.version += 1;
    const id = marker.kind === "erasure" ? marker.id : marker.erasure;
    if (marker.kind === "erasure") {
      this.newestMs = Math.max(this.newestMs, marker.atMs);
      this.#erasures.getOrInsert(id, { marker, chats: [] }).marker = marker;
      this.#erasuresByUser.getOrInsert(subjectOf(marker), new Set()).add(id);
    }
    const erasure = this.#erasures.get(id);
    if (erasure === undefined) return;
    if (marker.kind === "chat") {
      erasure.chats.push(marker);
      this.#chatKeys += keysOfChat(marker).length;
      for (const key of keysOfChat(marker)) this.#chats.getOrInsert(key, new Set()).add(marker);
    }
    for (const { name } of marker.kind === "chat" ? [marker] : erasure.chats)
      this.erasedMs.set(name, Math.max(this.erasedMs.get(name) ?? 0, erasure.marker.atMs));
  }

  dropOld(nowMs: number): void {
    for (const { marker, chats } of this.#erasures.values()) {
      const hasRoom = this.#erasures.size + this.#chatKeys <= erasureKeysMax || this.#erasures.size === 1;
      if (marker.atMs > nowMs - markerLifetimeMs && hasRoom) break;
      this.#erasures.delete(marker.id);
      this.#chatKeys -= chats.flatMap(keysOfChat).length;
      remove(this.#erasuresByUser, subjectOf(marker), marker.id);
      for (const chat of chats) {
        for (const key of keysOfChat(chat)) remove(this.#chats, key, chat);
        if (!this.#chats.has(chat.name)) this.erasedMs.delete(chat.name);
      }
    }
    for (const marker of this.#traces.values()) {
      if (marker.atMs > nowMs - markerLifetimeMs && this.#goneRecords <= goneRecordsMax) break;
      this.#dropTrace(marker);
    }
  }

  erasuresOf(user: string): ErasureMarker[] {
    return [...(this.#erasuresByUser.get(user) ?? [])].flatMap((id) => this.#erasures.get(id)?.marker ?? []);
  }

  /** Returns the chosen erasures, each followed by its chats. */
  erasureMarkers(isChosen: (marker: ErasureMarker) => boolean): Marker[] {
    const chosen = [...this.#erasures.values()].filter(({ marker }) => isChosen(marker));
    return chosen.flatMap(({ marker, chats }) => [marker, ...chats]);
  }

  /** Takes the name of a chat, the context of a trace, or a response. */
  chatsOf(key: string): ErasedChat[] {
    return [...(this.#chats.get(key) ?? [])].flatMap((chat) => {
      const cause = this.#erasures.get(chat.erasure)?.marker;
      return cause === undefined ? [] : { ...chat, cause };
    });
  }

  /** Takes the context of a trace, a response that was kept out, or the context for the scores of such a session. */
  trace(key: string): TraceMarker | undefined {
    return this.#tracesByKey.get(key);
  }

  /** Returns the part of `trace` that the ledger still has, and so other servers know too. */
  storedTrace(contextId: string): TraceMarker | undefined {
    const marker = this.#traces.get(contextId);
    if (marker === undefined || this.#replaced.has(marker)) return undefined;
    return { ...marker, gone: marker.gone.filter((record) => !this.#replaced.has(record)) };
  }

  noteReplacedHistory(): void {
    for (const marker of this.#traces.values())
      for (const part of [marker, ...marker.gone]) this.#replaced.add(part);
  }

  hasTrace(contextId: string): boolean {
    return this.#traces.has(contextId) || this.#chats.has(contextId);
  }

  #addTrace(marker: TraceMarker): void {
    const earlier = this.#traces.get(marker.contextId);
    if (earlier !== undefined) this.#dropTrace(earlier);
    const { gone = [], beganMs = Infinity } = earlier ?? {};
    const all = { ...marker, beganMs: Math.min(beganMs, marker.beganMs), gone: [...gone, ...marker.gone] };
    this.#traces.set(marker.contextId, all);
    for (const key of keysOfTrace(all)) this.#tracesByKey.set(key, all);
    this.#goneRecords += 1 + all.gone.length;
  }

  #dropTrace(marker: TraceMarker): void {
    this.#traces.delete(marker.contextId);
    for (const key of keysOfTrace(marker))
      if (this.#tracesByKey.get(key) === marker) this.#tracesByKey.delete(key);
    this.#goneRecords -= 1 + marker.gone.length;
  }
}

/** Takes a traced conversation. Returns the context for the scores of its session, unless its id would be too long. */
export function sessionScoresOf(list: string): string[] {
  return feedbackContextsOf(list, true, []).filter(isSessionFeedbackContext);
}

function subjectOf({ user, message }: ErasureMarker): string {
  return user ?? (message === undefined ? "" : anyMessage);
}

function keysOfChat({ name, wholeTraces, partTraces, responses = [] }: ChatMarker): string[] {
  return [name, ...wholeTraces, ...partTraces, ...responses];
}

function keysOfTrace({ contextId, gone }: TraceMarker): string[] {
  const lists = [...new Set(gone.flatMap(({ list }) => list ?? []))];
  return [contextId, ...lists.flatMap(sessionScoresOf), ...gone.flatMap(({ response }) => response ?? [])];
}

function remove<Value>(sets: Map<string, Set<Value>>, key: string, value: Value): void {
  const set = sets.get(key);
  if (set?.delete(value) === true && set.size === 0) sets.delete(key);
}
