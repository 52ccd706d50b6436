/**
 * Carries out the judgement of a trace: remembers its late records, and erases those that are stored, with their pointers and feedback.
 *
 * @module
 */

import type { RecordedErasure } from "../../../core/erasure.ts";
import { LedgerError } from "../../../core/errors.ts";
import type { Item } from "../../../core/telemetry-destination.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { feedbackContextOf } from "../../../readers/feedback/contexts.ts";
import { feedbackSequences } from "../../../readers/feedback/stored-entries.ts";
import { conversationSegmentOf, pointedTrace } from "../../../readers/formats/otel/pointers.ts";
import type { LateRecordParts, TracedResponses } from "../../../record/erasure/late-record-parts.ts";
import { hasContents } from "../model/parts.ts";
import { type Range, rangesOf } from "../model/ranges.ts";
import { erasedKeysOf, inAllServices } from "./erasure-records.ts";
import { causeOfEvaluation, causeOfLog, judge, type Judgement } from "./judge.ts";
import { MarkerFollower } from "./marker-follower.ts";
import type { Cause, Lead, RecordLinks, TraceMarker } from "./marker.ts";
import { entriesOf } from "./pages.ts";
import { sessionScoresOf } from "./recent-markers.ts";
import { dropDerivedUsers, treeOf } from "./record-tree.ts";
import { type Records, readArriving, readStored, type StoredTrace } from "./trace-records.ts";

interface Arrival {
  /** They are not stored yet. */
  readonly items?: readonly Item[];
  /** As far as the sender's request tells. */
  readonly beganMs?: number;
  /** The conversations to which the caller has just added a pointer. */
  readonly lists?: readonly string[];
}

type IsLate = (record: RecordLinks) => boolean;
type Author = Pick<Cause, "by" | "reason">;

/** Further records of a trace are kept out without being remembered. */
const goneMax = 10_000;
const gonePerMarker = 250;

/** Methods reject with LedgerError. */
export class LateEraser {
  readonly #parts: LateRecordParts;
  readonly #follower: MarkerFollower;
  readonly #signal: AbortSignal;

  constructor(parts: LateRecordParts, signal: AbortSignal) {
    this.#parts = parts;
    this.#follower = MarkerFollower.of(parts);
    this.#signal = signal;
  }

  /**
   * Judges a trace by the markers, and returns the arriving records that are not late. Two servers may each get a part of a trace.
   * Each writes, a record or a marker, and then reads what the other may have written.
   */
  async settle(contextId: string, { items = [], lists = [], ...arrival }: Arrival = {}): Promise<Item[]> {
    const [{ markers }, { ledger }] = [this.#follower, this.#parts];
    const isErased = await this.#erasedSpansOf(contextId);
    const arriving = await readArriving(this.#parts, contextId, items);
    let lateArrivals: Records = [];
    for (let hasMarked = false; ; hasMarked = true) {
      const stored = await readStored(this.#parts, contextId);
      const earlier = markers.trace(contextId);
      const { gone = [] } = earlier ?? {};
      const present = [...stored.records, ...arriving];
      dropDerivedUsers(present, gone);
      const beganMs = Math.min(arrival.beganMs ?? Infinity, earlier?.beganMs ?? Infinity, stored.beganMs);
      const links = present.map((record) => record.links);
      const judgement = judge({ contextId, beganMs, records: [...links, ...gone], isErased }, markers);
      const cause = judgement.cause ?? earlier;
      if (cause === undefined) break;
      const goneIds = new Set(gone.flatMap(({ id }) => id ?? []));
      const isLate: IsLate = (record) =>
        judgement.verdicts.get(record) === "late" || goneIds.has(record.id ?? "");
      lateArrivals = [...lateArrivals, ...arriving.filter((record) => isLate(record.links))];
      const [late, kept] = [[...gone, ...links.filter(isLate)], links.filter((record) => !isLate(record))];
      if ((await this.#remember({ contextId, beganMs, gone: late }, kept, judgement, cause)) && !hasMarked)
        continue;

      // The records go last: only they have the ids of their responses, and lead to their conversations.
      const responseIds = present.flatMap((each) => (isLate(each.links) ? (each.responseId ?? []) : []));
      await this.settleEvaluations([{ contextId, responseIds }]);
      const pointed = new Set([...lists, ...listsOf(stored.records.map((record) => record.links))]);
      for (const list of judgement.isShared ? [] : pointed.difference(listsOf(kept)))
        await this.#erasePointer(contextId, list, cause);
      await this.#eraseRecords(stored, isLate, cause);
      const [scoresId, prefix = ""] = [feedbackContextOf(contextId), tracePrefixOf(contextId)];
      if (late.length > 0 && kept.length === 0)
        await this.erase(scoresId, await feedbackSequences(ledger, scoresId), cause);
      for (const list of listsOf(late).difference(listsOf(kept)))
        await this.#eraseSessionScores(prefix, list, cause);
      break;
    }
    return without(items, lateArrivals);
  }

  /** Like `settle`, for a trace that only its erasure records remember. It erases only what the same request has stored. */
  async settleErased(
    contextId: string,
    items: readonly Item[],
    records: readonly RecordedErasure[],
  ): Promise<Item[]> {
    const whole = records.findLast(({ isWhole }) => isWhole);
    const arriving = await readArriving(this.#parts, contextId, items);
    const late = whole === undefined ? await this.#belowErased(contextId, arriving) : arriving;
    const cause = whole ?? records.at(-1);
    if (cause !== undefined && late.length > 0) {
      const stored = await readStored(this.#parts, contextId, BigInt(whole?.to ?? records[0]?.sequence ?? 0));
      const keys = new Set(late.map(({ links }) => keyOf(links)));
      const hasOtherEntries = whole === undefined || stored.hasOtherEntries;
      await this.#eraseRecords({ ...stored, hasOtherEntries }, (record) => keys.has(keyOf(record)), cause);
    }
    return whole === undefined ? without(items, late) : [];
  }

  /** Judges the log records without a trace that a context has after a sequence. */
  async settleLogs(contextId: string, after: bigint): Promise<void> {
    for (const { links, beganMs, sequences } of (await readStored(this.#parts, contextId, after)).records) {
      const cause = causeOfLog(this.#follower.markers, { contextId, beganMs }, links);
      if (cause !== undefined) await this.erase(contextId, sequences, cause);
    }
  }

  /** Judges the stored evaluations that name a response of these traces. */
  async settleEvaluations(traces: readonly TracedResponses[]): Promise<void> {
    const answered = traces.filter(({ responseIds = [] }) => responseIds.length > 0);
    const found = answered.length === 0 ? [] : await this.#parts.evaluationsOf?.(answered, this.#signal);
    for (const { contextId, sequence, responseId } of found ?? []) {
      const cause = causeOfEvaluation(this.#follower.markers, contextId, responseId);
      if (cause !== undefined) await this.erase(contextId, [sequence], cause);
    }
  }

  /** With `wholeSize` it takes the context off the lists, unless that has grown. */
  async erase(
    contextId: string,
    sequences: readonly bigint[],
    cause: Author,
    wholeSize?: number,
  ): Promise<void> {
    const erase = async (part: Partial<Range> & { ifLatest?: bigint }): Promise<void> => {
      const input = { contextId, by: cause.by, reason: cause.reason, idempotencyKey: crypto.randomUUID() };
      await this.#parts.erasures.erase({ from: undefined, to: undefined, ...input, ...part }, this.#signal);
    };
    try {
      if (wholeSize !== undefined) return await erase({ ifLatest: BigInt(wholeSize) });
    } catch (error) {
      if (!(error instanceof LedgerError) || error.facts.reason !== "ERASURE_UNFINISHED") throw error;
    }
    for (const range of rangesOf(new Set(sequences.toSorted((a, b) => Number(a - b))))) await erase(range);
  }

  async #erasedSpansOf(contextId: string): Promise<(spanId: string) => boolean> {
    const isErased = await erasedKeysOf(this.#parts.ledger, contextId);
    return (spanId) => isErased(`${conversationSegmentOf(contextId)}-${spanId}`);
  }

  /** Returns the records of a conversation whose pointer to the trace is erased, and those that name none below an erased span. */
  async #belowErased(contextId: string, records: Records): Promise<Records> {
    const { ledger } = this.#parts;
    const links = records.map((record) => record.links);
    const erased = new Set<string>();
    for await (const list of inAllServices(ledger, tracePrefixOf(contextId) ?? "", [...listsOf(links)]))
      if ((await erasedKeysOf(ledger, list))(conversationSegmentOf(contextId)))
        erased.add(conversationSegmentOf(list));
    const isErased = await this.#erasedSpansOf(contextId);
    const nodes = treeOf(links).filter(({ conversation, missingId }) =>
      conversation === undefined ? isErased(missingId) : erased.has(conversation),
    );
    const late = new Set(nodes.map(({ record }) => record));
    return records.filter((record) => late.has(record.links));
  }

  /** Returns false if the stored markers have it all. What a failover has lost of them is written again. */
  async #remember(
    trace: Pick<TraceMarker, "contextId" | "beganMs" | "gone">,
    kept: readonly RecordLinks[],
    { verdicts, users, keptOut }: Judgement,
    { by, reason, scopes }: Cause,
  ): Promise<boolean> {
    const { contextId } = trace;
    const { gone: known = [], doubtfulUsers: before } = this.#follower.markers.storedTrace(contextId) ?? {};
    const unknown = new Map(trace.gone.map((record) => [keyOf(record), record]));
    for (const record of known) unknown.delete(keyOf(record));
    const gone = [...unknown.values()].slice(0, Math.max(0, goneMax - known.length));
    const { service } = kept.find((record) => verdicts.get(record) === "doubtful") ?? {};
    const [doubtfulUsers, atMs] = [service === undefined ? [] : users, Date.now()];
    const leads = Array.from(new Set(before).symmetricDifference(new Set(doubtfulUsers)), (user): Lead => {
      return { user, atMs, contextId, service, role: doubtfulUsers.includes(user) ? "trace" : "settled" };
    });
    const knownNames = new Set(known.map(namesOf));
    // The trace may have been the only link from its user to a stored chat.
    if (gone.some((record) => !knownNames.has(namesOf(record))))
      for (const place of keptOut) leads.push({ ...place, atMs, role: "kept-out" });
    if (gone.length + leads.length === 0) return false;
    const marker = { ...trace, kind: "trace", atMs, by, reason, scopes, doubtfulUsers } as const;
    const markers: TraceMarker[] = [];
    do markers.push({ ...marker, gone: gone.splice(0, gonePerMarker) });
    while (gone.length > 0);
    await this.#follower.store.add([...markers, ...leads]);
    await this.#follower.refresh();
    return true;
  }

  async #erasePointer(trace: string, contextId: string, cause: Author): Promise<void> {
    let [pointer, size, hasOthers] = [0n, 0, false];
    for await (const entry of entriesOf(this.#parts.ledger, contextId)) {
      size = Number(entry.sequence);
      if (pointedTrace(contextId, entry) === trace) pointer = entry.sequence;
      else hasOthers ||= hasContents(entry);
    }
    if (pointer > 0n) await this.erase(contextId, [pointer], cause, hasOthers ? undefined : size);
  }

  async #eraseRecords(stored: StoredTrace, isLate: IsLate, cause: Author): Promise<void> {
    const late = stored.records.filter(({ links }) => isLate(links));
    const isAll = late.length > 0 && late.length === stored.records.length && !stored.hasOtherEntries;
    const sequences = late.flatMap((record) => record.sequences);
    await this.erase(stored.contextId, sequences, cause, isAll ? stored.size : undefined);
  }

  /** A score may arrive before the first trace of its session. It stays if a service has other records of that session. */
  async #eraseSessionScores(prefix: string, list: string, cause: Author): Promise<void> {
    const [{ ledger }, [contextId]] = [this.#parts, sessionScoresOf(list)];
    if (contextId === undefined) return;
    const scores = await feedbackSequences(ledger, contextId);
    for await (const id of inAllServices(ledger, prefix, scores.length === 0 ? [] : [list]))
      for await (const entry of id === contextId ? [] : entriesOf(ledger, id)) if (hasContents(entry)) return;
    await this.erase(contextId, scores, cause);
  }
}

function without(items: readonly Item[], late: Records): Item[] {
  const positions = new Set(late.flatMap(({ sequences }) => sequences));
  return items.filter((_, at) => !positions.has(BigInt(at)));
}

function listsOf(records: readonly RecordLinks[]): Set<string> {
  return new Set(records.flatMap(({ list }) => list ?? []));
}

function namesOf({ user, list }: RecordLinks): string {
  return `${user} ${list}`;
}

/** Log records have no id, and one stands for all with the same names. */
function keyOf(record: RecordLinks): string {
  return record.id ?? `${record.parentId} ${namesOf(record)}`;
}
