/**
 * Carries out the judgement of a trace: remembers its late records, and erases those that are stored.
 *
 * @module
 */

import { entryOf, erasureIn } from "../../../core/erasure.ts";
import { LedgerError } from "../../../core/errors.ts";
import { getDefaults } from "../../../record/ledger/ledger-api.ts";
import { feedbackContextOf, markerKey } from "../../../readers/feedback/contexts.ts";
import { feedbackSequences } from "../../../readers/feedback/stored-entries.ts";
import { pointedTrace } from "../../../readers/formats/otel/pointers.ts";
import { type Range, rangesOf } from "../model/ranges.ts";
import { type Judgement, TraceJudge } from "./judge.ts";
import { MarkerFollower } from "./marker-follower.ts";
import type { MarkerParts } from "./marker-store.ts";
import type { Cause, RecordLinks, TraceMarker, UsersLead } from "./marker.ts";
import {
  type ArrivingRecord,
  dropDerivedUsers,
  readArriving,
  readStored,
  type StoredTrace,
} from "./trace-records.ts";

export interface Arrival {
  readonly contextId: string;
  /** They are not stored yet. */
  readonly records: readonly ArrivingRecord[];
  /** As far as the sender's request tells. */
  readonly beganMs: number;
  /** The conversations to which the caller has just added a pointer. */
  readonly lists: readonly string[];
  readonly isErased: (spanId: string) => boolean;
}

/** Further records of a trace are kept out without being remembered. */
const goneMax = 10_000;
const gonePerMark = 250;
/** The pointer to a late trace is among the newest of its conversation. */
const pointersMax = 20_000;
const pointersPerPage = 200;

/** Methods reject with LedgerError. */
export class LateTraces {
  readonly #parts: MarkerParts;
  readonly #follower: MarkerFollower;

  constructor(parts: MarkerParts) {
    this.#parts = parts;
    this.#follower = MarkerFollower.of(parts);
  }

  /**
   * Returns the positions of the arriving records that are late. Two servers may each get a part of a trace. Each writes, a record or
   * a mark, and then reads what the other may have written.
   */
  async settle(arrival: Arrival, signal: AbortSignal): Promise<Set<number>> {
    const { contextId, isErased } = arrival;
    const arriving = await readArriving(this.#parts, contextId, arrival.records);
    const positions = new Set<number>();
    for (let hasMarked = false; ; hasMarked = true) {
      const { markers: marks } = this.#follower;
      const stored = await readStored(this.#parts, contextId);
      const earlier = marks.trace(contextId);
      const { gone = [] } = earlier ?? {};
      const present = [...stored.records, ...arriving];
      dropDerivedUsers(present, gone);
      const beganMs = Math.min(arrival.beganMs, stored.beganMs, earlier?.beganMs ?? Infinity);
      const links = present.map((record) => record.links);
      const goneIds = new Set(gone.map(keyOf));
      const records = [...links, ...gone];
      const judgement = new TraceJudge({ contextId, beganMs, records, isErased }, marks).judgement();
      const cause = judgement.cause ?? earlier;
      if (cause === undefined) return positions;
      const isLate = (record: RecordLinks): boolean =>
        judgement.late.has(record) || (record.id !== undefined && goneIds.has(record.id));
      for (const record of arriving.filter((each) => isLate(each.links)))
        for (const position of record.sequences) positions.add(Number(position));

      const doubtful = links.find((record) => judgement.doubtful.has(record) && !isLate(record));
      // What a failover has lost of the marks is written again.
      const marked = marks.storedTrace(contextId);
      const markedIds = new Set(marked?.gone.map(keyOf));
      const late = new Map([...gone, ...links.filter(isLate)].map((record) => [keyOf(record), record]));
      const mark = {
        contextId,
        beganMs,
        gone: [...late].flatMap(([key, record]) => (markedIds.has(key) ? [] : record)),
        doubtfulUsers: doubtful === undefined ? [] : judgement.users,
      };
      if ((await this.#remember(mark, doubtful?.service, judgement, cause, marked)) && !hasMarked) continue;
      const lists = [...arrival.lists, ...stored.records.flatMap((record) => record.links.list ?? [])];
      const kept = links.filter((record) => !isLate(record));
      await this.#erasePointers(contextId, lists, kept, judgement, cause, signal);
      await this.#eraseRecords(contextId, stored, isLate, cause, signal);
      if (late.size > 0 && kept.length === 0) await this.#eraseScores(contextId, cause, signal);
      return positions;
    }
  }

  /** A score may arrive before its trace. */
  async #eraseScores(trace: string, cause: Cause, signal: AbortSignal): Promise<void> {
    const [{ ledger }, contextId] = [this.#parts, feedbackContextOf(trace)];
    const marker = { ...getDefaults, contextId: trace, key: markerKey, limit: 1, isCheck: true };
    if ((await ledger.get(marker)).entries.length === 0) return;
    await this.#erase(
      contextId,
      rangesOf(await feedbackSequences(ledger, contextId)),
      undefined,
      cause,
      signal,
    );
  }

  /** Returns false if the marks have it all. */
  async #remember(
    mark: Omit<TraceMarker, keyof Cause | "kind">,
    service: string | undefined,
    { conversations }: Judgement,
    { by, reason }: Cause,
    earlier: TraceMarker | undefined,
  ): Promise<boolean> {
    const { contextId, doubtfulUsers } = mark;
    const gone = mark.gone.slice(0, Math.max(0, goneMax - (earlier?.gone.length ?? 0)));
    const atMs = Date.now();
    const [before, now] = [new Set(earlier?.doubtfulUsers), new Set(doubtfulUsers)];
    const leads = Array.from(before.symmetricDifference(now), (user): UsersLead => {
      return { user, atMs, contextId, service, role: now.has(user) ? "trace" : "settled" };
    });
    const known = new Set(earlier?.gone.map(namesOf));
    // The trace may have been the only link from its user to a stored chat.
    if (gone.some((record) => !known.has(namesOf(record))))
      for (const [user, lists] of conversations)
        for (const list of lists) leads.push({ user, atMs, contextId: list, role: "kept-out" });
    if (gone.length + leads.length === 0) return false;
    const marks = Array.from({ length: Math.ceil(gone.length / gonePerMark) || 1 }, (_, at): TraceMarker => {
      const part = gone.slice(at * gonePerMark, (at + 1) * gonePerMark);
      return { ...mark, kind: "trace", atMs, by, reason, gone: part };
    });
    await this.#follower.store.add(marks, leads);
    await this.#follower.refresh();
    return true;
  }

  /** They go first: once the records are erased, only the mark knows their conversations. */
  async #erasePointers(
    contextId: string,
    lists: readonly string[],
    kept: readonly RecordLinks[],
    { isShared }: Judgement,
    cause: Cause,
    signal: AbortSignal,
  ): Promise<void> {
    if (isShared) return;
    for (const list of new Set(lists).difference(new Set(kept.map((record) => record.list)))) {
      const pointer = await this.#pointerTo(contextId, list);
      if (pointer === undefined) continue;
      const { sequence, size, isOnlyEntry } = pointer;
      await this.#erase(
        list,
        [{ from: sequence, to: sequence }],
        isOnlyEntry ? size : undefined,
        cause,
        signal,
      );
    }
  }

  async #pointerTo(
    trace: string,
    contextId: string,
  ): Promise<{ sequence: bigint; size: number; isOnlyEntry: boolean } | undefined> {
    const request = { ...getDefaults, contextId, newestFirst: true, limit: pointersPerPage, isCheck: true };
    let [sequence, size, others, beforeSequence] = [0n, 0, 0, 0n];
    for (let read = 0; read < pointersMax && beforeSequence !== 1n; read += pointersPerPage) {
      const { entries, latestSequence } = await this.#parts.ledger.get({ ...request, beforeSequence });
      size ||= latestSequence;
      beforeSequence = BigInt(entries.at(-1)?.sequence ?? 1);
      for (const row of entries) {
        const entry = entryOf(row);
        if (entry !== undefined && pointedTrace(contextId, entry) === trace) sequence = BigInt(row.sequence);
        else if (entry?.erased === undefined && erasureIn(row) === undefined) others += 1;
      }
      if (sequence > 0n && others > 0) break;
    }
    return sequence === 0n
      ? undefined
      : { sequence, size, isOnlyEntry: others === 0 && beforeSequence === 1n };
  }

  async #eraseRecords(
    contextId: string,
    { records, size, hasOtherEntries }: StoredTrace,
    isLate: (record: RecordLinks) => boolean,
    cause: Cause,
    signal: AbortSignal,
  ): Promise<void> {
    const late = records.filter(({ links }) => isLate(links));
    if (late.length === 0) return;
    const sequences = late.flatMap((record) => record.sequences).toSorted((a, b) => Number(a - b));
    const isAll = late.length === records.length && !hasOtherEntries;
    await this.#erase(contextId, rangesOf(new Set(sequences)), isAll ? size : undefined, cause, signal);
  }

  /** With `wholeSize` it takes the context off the lists, unless that has grown. */
  async #erase(
    contextId: string,
    ranges: readonly Range[],
    wholeSize: number | undefined,
    { by, reason }: Cause,
    signal: AbortSignal,
  ): Promise<void> {
    const erase = async (part: Partial<Range> & { ifLatest?: bigint }): Promise<void> => {
      const input = { contextId, by, reason, idempotencyKey: crypto.randomUUID() };
      await this.#parts.erasures.erase({ from: undefined, to: undefined, ...input, ...part }, signal);
    };
    try {
      if (wholeSize !== undefined) return await erase({ ifLatest: BigInt(wholeSize) });
    } catch (error) {
      if (!(error instanceof LedgerError) || error.facts.reason !== "ERASURE_UNFINISHED") throw error;
    }
    for (const range of ranges) await erase(range);
  }
}

function namesOf({ user, list }: RecordLinks): string {
  return `${user} ${list}`;
}

/** Log records have no id, and one stands for all with the same names. */
function keyOf({ id, parentId, list, user }: RecordLinks): string {
  return id ?? `${parentId} ${user} ${list}`;
}
