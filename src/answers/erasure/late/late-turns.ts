/**
 * Keeps out the traces and log records that began before the erasure of their chat or user. Most traces name neither, or began
 * later, and cost only a look-up in memory.
 *
 * @module
 */

import { digestOf } from "../model/chat-link.ts";
import { TraceJudge } from "./judge.ts";
import { LateTraces } from "./late-traces.ts";
import { MarkerFollower } from "./marker-follower.ts";
import type { MarkerParts } from "./marker-store.ts";
import type { Cause, RecordLinks } from "./marker.ts";
import { readStored } from "./trace-records.ts";
import { chatNameOf } from "../../../readers/twins/chat-name.ts";
import type { Destination, Item } from "../../../core/telemetry-destination.ts";

/** Tells if an erasure on request has taken the span with an id. */
export type ErasedSpans = () => Promise<(spanId: string) => boolean>;

/** Of some records of a trace. */
interface Summary {
  readonly beganMs: number;
  /** The time of the latest erasure of a chat or user that they name, or 0. */
  readonly erasedMs: number;
}

const summariesMax = 16_384;
const nothing: Summary = { beganMs: Infinity, erasedMs: 0 };

/** Methods reject with LedgerError. */
export class LateTurns {
  readonly #parts: MarkerParts;
  readonly #follower: MarkerFollower;
  readonly #traces: LateTraces;
  /** Of the first `size` entries of recent traces. */
  readonly #summaries = new Map<string, Summary & { readonly size: number }>();
  /** By the records of a request. */
  readonly #ofItems = new WeakMap<readonly Item[], Summary & { readonly version: number }>();

  constructor(parts: MarkerParts) {
    this.#parts = parts;
    this.#follower = MarkerFollower.of(parts);
    this.#traces = new LateTraces(parts);
  }

  /** Reads the new marks. Returns a number that changes with each erasure. */
  async refresh(): Promise<number> {
    await this.#follower.refresh();
    return this.#follower.markers.version;
  }

  /** Drops what it has noted of the entries of traces. */
  forgetTraces(): void {
    this.#summaries.clear();
  }

  /** True if the marks tell whose records of the trace were erased. */
  async knows(contextId: string): Promise<boolean> {
    if (!this.#follower.markers.hasTrace(contextId)) await this.#follower.refresh();
    return this.#follower.markers.hasTrace(contextId);
  }

  /** Returns the records that are not late, and erases the stored ones that they show to be. The trace has `size` entries. */
  async screen(
    { contextId, items }: Destination,
    size: number,
    erased: ErasedSpans,
    signal: AbortSignal,
  ): Promise<readonly Item[]> {
    if (!(await this.#isSuspect(contextId, items, size))) return items;
    const arrival = { contextId, records: items, beganMs: beganMsOf(items), lists: [] };
    const late = await this.#traces.settle({ ...arrival, isErased: await erased() }, signal);
    return items.filter((_, at) => !late.has(at));
  }

  /** Takes the records that have made the trace grow from one size to another, with no other writer in between. */
  noteWritten(contextId: string, items: readonly Item[], from: number, to: number): void {
    if (this.#follower.markers.isEmpty) return;
    const known = from === 0 ? { ...nothing, size: 0 } : this.#summaries.get(contextId);
    if (known?.size === from) this.#keep(contextId, joined(known, this.#summaryOf(items)), to);
  }

  /** Judges a trace again after its records and pointers are written. `isOvertaken`: an erasure or another writer has come between. */
  async settle(
    { contextId, items }: Destination,
    isOvertaken: boolean,
    erased: ErasedSpans,
    signal: AbortSignal,
  ): Promise<void> {
    const isMarked = this.#follower.markers.hasTrace(contextId);
    if (!isMarked && !(isOvertaken && (await this.#isSuspect(contextId, items, undefined)))) return;
    const lists = items.flatMap(({ place }) => place?.conversation ?? []);
    const arrival = { contextId, records: [], beganMs: beganMsOf(items), lists };
    await this.#traces.settle({ ...arrival, isErased: await erased() }, signal);
  }

  /** Takes log records without a trace, and returns the late ones, each with the erasure that covers it. */
  lateLogsOf({ contextId, items }: Destination): Map<Item, Cause> {
    const { markers: marks } = this.#follower;
    const late = new Map<Item, Cause>();
    for (const item of items) {
      const { place, startMs: beganMs = Infinity } = item;
      if (place === undefined || beganMs >= marks.newestMs) continue;
      const { service, conversation: list, user } = place;
      const record: RecordLinks = { parentId: "", service, list, user: user && digestOf(user) };
      if (beganMs >= this.#erasedMsOf([record])) continue;
      const trace = { contextId, beganMs, records: [record], isErased: () => false };
      const { late: found, cause } = new TraceJudge(trace, marks).judgement();
      if (found.size > 0 && cause !== undefined) late.set(item, cause);
    }
    return late;
  }

  /** Without `size`, the trace is read if it may matter. */
  async #isSuspect(contextId: string, items: readonly Item[], size: number | undefined): Promise<boolean> {
    const { markers: marks } = this.#follower;
    if (marks.isEmpty) return false;
    const own = this.#summaryOf(items);
    if (marks.hasTrace(contextId) || own.beganMs < own.erasedMs) return true;
    if (size === 0 || (own.erasedMs === 0 && own.beganMs >= marks.newestMs)) return false;
    let known = this.#summaries.get(contextId);
    if (known === undefined || known.size !== size) {
      const stored = await readStored(this.#parts, contextId);
      const erasedMs = this.#erasedMsOf(stored.records.map(({ links }) => links));
      known = { beganMs: stored.beganMs, erasedMs, size: stored.size };
      this.#keep(contextId, known, stored.size);
    }
    const all = joined(own, known);
    return all.beganMs < all.erasedMs;
  }

  #summaryOf(items: readonly Item[]): Summary {
    const { version } = this.#follower.markers;
    const known = this.#ofItems.get(items);
    if (known?.version === version) return known;
    const users = new Set(items.map(({ place }) => place?.user));
    const lists = new Set(items.map(({ place }) => place?.conversation));
    const erasedMs = this.#erasedMsOf([
      ...users.values().map((user) => ({ user: user && digestOf(user) })),
      ...lists.values().map((list) => ({ list })),
    ]);
    const summary = { beganMs: beganMsOf(items), erasedMs, version };
    this.#ofItems.set(items, summary);
    return summary;
  }

  #erasedMsOf(records: readonly Pick<RecordLinks, "user" | "list">[]): number {
    const { markers: marks } = this.#follower;
    const users = new Set(records.flatMap(({ user }) => user ?? []));
    const lists = new Set(records.flatMap(({ list }) => list ?? []));
    const timesMs = [
      ...users.values().flatMap((user) => marks.erasuresOf(user).map(({ atMs }) => atMs)),
      ...lists.values().map((list) => marks.erasedMsOf(digestOf(chatNameOf(list)))),
    ];
    return timesMs.reduce((latest, atMs) => Math.max(latest, atMs), 0);
  }

  #keep(contextId: string, summary: Summary, size: number): void {
    if (this.#summaries.size >= summariesMax) this.#summaries.clear();
    this.#summaries.set(contextId, { ...summary, size });
  }
}

/** A record that is being stored has begun by now, whatever its sender's clock says. */
function beganMsOf(items: readonly Item[]): number {
  return items.reduce((least, { startMs = least }) => Math.min(least, startMs), Date.now());
}

function joined(one: Summary, other: Summary): Summary {
  return { beganMs: Math.min(one.beganMs, other.beganMs), erasedMs: Math.max(one.erasedMs, other.erasedMs) };
}
