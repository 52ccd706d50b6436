/**
 * Screens the spans and log records of each request. Most name no erased chat or user, or began later, and cost only a look-up in
 * memory. Markers and erasure records are in the ledger, so all servers agree.
 *
 * @module
 */

import type { Destination, Item } from "../../../core/telemetry-destination.ts";
import type { LateRecordParts } from "../../../record/erasure/late-record-parts.ts";
import { digestOf } from "../model/chat-link.ts";
import { withoutErasedTexts } from "./erased-texts.ts";
import { erasuresIn } from "./erasure-records.ts";
import { causeOfEvaluation, causeOfLog, erasedMsOf } from "./judge.ts";
import { LateEraser } from "./late-eraser.ts";
import { MarkerFollower } from "./marker-follower.ts";
import type { Cause } from "./marker.ts";
import { readStored } from "./trace-records.ts";

/** An entry that a request has added, and the record that it has or is a part of. */
export interface Written {
  readonly sequence: number;
  readonly item: Item | undefined;
}

/** What a request has done with a destination. */
export interface Delivered extends Destination {
  readonly written: readonly Written[];
  /** True if another writer may have come between the check and the append. */
  readonly isOvertaken: boolean;
}

type Write = (items: readonly Item[], written: Written[]) => Promise<void>;

/** Of some records of a trace. */
interface Summary {
  readonly beganMs: number;
  /** The time of the latest erasure of a chat or user that they name, or 0. */
  readonly erasedMs: number;
}

const knownTracesMax = 16_384;
const nothing = { beganMs: Infinity, erasedMs: 0, size: 0 };

/** Methods reject with LedgerError. */
export class LateRecords {
  readonly #parts: LateRecordParts;
  readonly #follower: MarkerFollower;
  /** For recent traces: how many of their first entries are known to record no erasure on request. */
  readonly #checkedSizes = new Map<string, number>();
  /** Of the first `size` entries of recent traces. */
  readonly #summaries = new Map<string, Summary & { readonly size: number }>();
  #rollbacks = 0;

  constructor(parts: LateRecordParts) {
    this.#parts = parts;
    this.#follower = MarkerFollower.of(parts);
  }

  /** Begins a request. Returns what to call once its records and pointers are written, for the erasures that have overtaken it. */
  async begin(signal: AbortSignal): Promise<(delivered: readonly Delivered[]) => Promise<void>> {
    const { version } = await this.#follower.refresh();
    const eraser = new LateEraser(this.#parts, signal);
    return async (delivered) => {
      const markers = await this.#follower.refresh();
      const hasNewErasure = markers.version !== version;
      for (const each of delivered) {
        const { contextId, traceId, items, written, isOvertaken } = each;
        for (const { sequence, item } of written) {
          const cause = item && this.#causeOfLog(each, item);
          if (cause !== undefined) await eraser.erase(contextId, [BigInt(sequence)], cause);
        }
        if (traceId === "" || items.length === 0) continue;
        const mayHaveChanged = hasNewErasure || isOvertaken || markers.hasTrace(contextId);
        if (!mayHaveChanged || !(await this.#isSuspect(contextId, this.#summaryOf(items)))) continue;
        const lists = items.flatMap(({ place }) => place?.conversation ?? []);
        await eraser.settle(contextId, { beganMs: beganMsOf(items), lists });
      }
    };
  }

  /**
   * Calls `write` with the records that are not late, and returns those that stay. `write` adds each new entry to its
   * second argument. Entries that an erasure has overtaken are erased, also if `write` fails later, or else by the retry.
   */
  async admit(destination: Destination, write: Write, signal: AbortSignal): Promise<Delivered> {
    const { contextId, traceId } = destination;
    let items = await withoutErasedTexts(this.#follower.markers, destination);
    items = items.filter((item) => this.#causeOfLog(destination, item) === undefined);
    if (traceId !== "")
      return await this.#admitTrace({ ...destination, items }, write, new LateEraser(this.#parts, signal));
    // An evaluation may come long after the erasure of the conversation in whose context it would be stored.
    if (items.some(({ evaluations }) => evaluations !== undefined)) {
      const { records, size } = await erasuresIn(this.#parts.ledger, contextId);
      if (records.some(({ isWhole, sequence }) => isWhole && sequence === size))
        items = items.filter(({ evaluations }) => evaluations === undefined);
    }
    const written: Written[] = [];
    if (items.length > 0) await write(items, written);
    return { ...destination, items, written, isOvertaken: false };
  }

  async #admitTrace(trace: Destination, write: Write, eraser: LateEraser): Promise<Delivered> {
    const [{ ledger }, { contextId }] = [this.#parts, trace];
    const rollbacks = this.#forgetRolledBack();
    const afterSequence = BigInt(this.#checkedSizes.get(contextId) ?? 0);
    // A replica that lags is enough, because the sequences of the new entries show what it lacks.
    const { records, size } = await erasuresIn(ledger, contextId, { anyCopy: true, afterSequence });
    let items = records.length === 0 ? trace.items : await this.#withoutErased(trace, eraser);
    const summary = this.#summaryOf(items);
    if (items.length > 0 && (await this.#isSuspect(contextId, summary, size)))
      items = await eraser.settle(contextId, { items, beganMs: summary.beganMs });
    const written: Written[] = [];
    if (items.length === 0) return { ...trace, items, written, isOvertaken: false };
    let isOvertaken: boolean;
    try {
      await write(items, written);
    } finally {
      const followsOthers = written.some(({ sequence }, index) => sequence !== size + index + 1);
      const isSameHistory = this.#forgetRolledBack() === rollbacks;
      if (records.length === 0 && isSameHistory)
        keep(this.#checkedSizes, contextId, followsOthers ? size : size + written.length);
      // Duplicates have no new sequences that would show a lag.
      isOvertaken = followsOthers || written.length === 0 || !isSameHistory;
      const known = size === 0 ? nothing : this.#summaries.get(contextId);
      if (isOvertaken) items = await this.#withoutErased({ ...trace, items }, eraser);
      else if (known?.size === size && !this.#follower.markers.isEmpty)
        keep(this.#summaries, contextId, { ...joined(known, summary), size: size + written.length });
    }
    return { ...trace, items, written, isOvertaken };
  }

  /** The erasure records of a trace decide only if no marker tells whose records they have taken. */
  async #withoutErased({ contextId, items }: Destination, eraser: LateEraser): Promise<readonly Item[]> {
    const { records } = await erasuresIn(this.#parts.ledger, contextId);
    const isMarked = async (): Promise<boolean> =>
      this.#follower.markers.hasTrace(contextId) || (await this.#follower.refresh()).hasTrace(contextId);
    return records.length === 0 || (await isMarked())
      ? items
      : await eraser.settleErased(contextId, items, records);
  }

  /** Returns the erasure that covers an evaluation, or a log record without a trace. */
  #causeOfLog({ contextId, traceId }: Destination, item: Item): Cause | undefined {
    const { markers } = this.#follower;
    const { place, startMs: beganMs = Infinity } = item;
    const responseId = item.evaluations?.[0]?.responseId;
    const cause = responseId === undefined ? undefined : causeOfEvaluation(markers, contextId, responseId);
    if (cause !== undefined || traceId !== "" || place === undefined || beganMs >= markers.newestMs)
      return cause;
    const { service, conversation: list, user } = place;
    return causeOfLog(markers, { contextId, beganMs }, { service, list, user: user && digestOf(user) });
  }

  /** Tells if the trace must be judged. `own` is about its new records. Without `size`, the trace is read if it may matter. */
  async #isSuspect(contextId: string, own: Summary, size?: number): Promise<boolean> {
    const { markers } = this.#follower;
    if (markers.isEmpty) return false;
    if (markers.hasTrace(contextId) || own.beganMs < own.erasedMs) return true;
    if (size === 0 || (own.erasedMs === 0 && own.beganMs >= markers.newestMs)) return false;
    let known = this.#summaries.get(contextId);
    if (known === undefined || known.size !== size) {
      const stored = await readStored(this.#parts, contextId);
      const links = stored.records.map((record) => record.links);
      known = { beganMs: stored.beganMs, erasedMs: erasedMsOf(markers, links), size: stored.size };
      keep(this.#summaries, contextId, known);
    }
    const all = joined(own, known);
    return all.beganMs < all.erasedMs;
  }

  #summaryOf(items: readonly Item[]): Summary {
    const { markers } = this.#follower;
    const places = markers.isEmpty ? [] : items.flatMap(({ place }) => place ?? []);
    const users = Array.from(new Set(places.map(({ user }) => user)), (user) => ({
      user: user && digestOf(user),
    }));
    const lists = places.map(({ conversation: list }) => ({ list }));
    return { beganMs: beganMsOf(items), erasedMs: erasedMsOf(markers, [...users, ...lists]) };
  }

  /** After a failover with a loss, a trace of a known size may have other entries. Returns the number of such failovers. */
  #forgetRolledBack(): number {
    const rollbacks = this.#parts.ledger.rollbacks?.() ?? 0;
    if (rollbacks !== this.#rollbacks)
      for (const known of [this.#checkedSizes, this.#summaries]) known.clear();
    return (this.#rollbacks = rollbacks);
  }
}

function keep<Value>(byTrace: Map<string, Value>, contextId: string, value: Value): void {
  if (byTrace.size >= knownTracesMax) byTrace.clear();
  byTrace.set(contextId, value);
}

/** A record that is being stored has begun by now, whatever its sender's clock says. */
function beganMsOf(items: readonly Item[]): number {
  return items.reduce((least, { startMs = least }) => Math.min(least, startMs), Date.now());
}

function joined(one: Summary, other: Summary): Summary {
  return { beganMs: Math.min(one.beganMs, other.beganMs), erasedMs: Math.max(one.erasedMs, other.erasedMs) };
}
