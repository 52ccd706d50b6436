/**
 * The reads of one scan or count, all through the caller's ledger. Contexts and entries that are known not to match are left out.
 *
 * @module
 */

import { encodeResumeToken } from "../../core/cursor.ts";
import { compareCodePoints, type Entry } from "../../core/entry.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { isOwnContext, reservedPrefix } from "../../core/own-contexts.ts";
import { silentNodesGap } from "../../core/parsed-sentences.ts";
import { refused } from "../../core/reasons.ts";
import { checkKeyFilter } from "../../core/validate.ts";
import { decodeStored } from "../../record/ledger/data-loss.ts";
import type { ContextInfo, LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { GetResult } from "../../record/ledger/reader.ts";
import { Matcher } from "../../indexes/search/documents/matcher.ts";
import { isAboutSteps } from "../../indexes/search/documents/step-fields.ts";
import type { CallerIndex } from "../../indexes/search/index-port.ts";
import { findInSteps, needsSteps } from "../search/large-entries.ts";
import type { ReadEntry } from "../search/search-port.ts";
import type { Selection } from "../../indexes/search/selection.ts";
import { type StepCall, StepMatcher } from "../steps/step-matcher.ts";
import type { CandidateSet } from "./candidate-set.ts";
import { changedContexts } from "./changed-contexts.ts";
import { Gaps, gapsRemedy } from "./gaps.ts";
import { indexCandidates } from "./index-candidates.ts";
import { type CandidateLookUp, Narrowing } from "./narrowing.ts";
import type { ScanSlot } from "./scan-slot.ts";

export type ScannedLedger = Pick<LedgerApi, "get" | "list" | "listRecent" | "describe">;

/** The unread entries of a context. */
export interface Unread {
  readonly contextId: string;
  /** Exclusive. */
  readonly after: number;
  /** The hash of entry `after`, or its first 8 bytes. It shows that the history has not been replaced. */
  readonly afterHash?: Uint8Array | undefined;
  readonly through: number;
}

export interface Page {
  readonly entries: readonly ReadEntry[];
  /** Undefined if the page is the last. */
  readonly rest: Unread | undefined;
  /** The failure of the entry that was passed over in place of a page. */
  readonly damage?: LedgerError;
}

/** Contexts that are read at the same time, so that a remote store or node is not waited for once for each. */
export const lanes = 16;
export const pageEntriesMax = 512;
export const pageBytesMax = 256 * 1024;
const listedContexts = 500;
/** A page of the list costs as much as describing this many contexts one by one. */
const listCostContexts = 32;
/** Where candidates are sparse, so many are described before the list is tried again. */
const describedContexts = 256;
/** A read costs as much as this many further entries in it. */
const readCostEntries = 4;
/** A read by key may find the next candidates too, however far apart they are. */
const keyedEntriesMin = 128;
const contextInfoBytes = 400;
const noToken = new Uint8Array(0);

export class SelectionReader {
  readonly slot: ScanSlot;
  readonly gaps: Gaps;
  /** Set if the call is about steps. */
  readonly steps: StepMatcher | undefined;
  /** The entries that are read: the selected ones, or those that can bring a selected step. */
  readonly selection: Selection;
  readonly matcher: Matcher;
  /** The range of append times that can match, from inclusive to exclusive. */
  readonly times: { readonly fromNs: bigint; readonly untilNs: bigint };
  readonly #ledger: ScannedLedger;
  /** The one key that the selection asks for, which the store has an index of; otherwise empty. */
  readonly #key: string;
  #narrowing: Narrowing | undefined;

  /** `fields` are those that the call uses besides its selection. */
  constructor(
    call: Pick<StepCall, "onRead" | "catalog" | "onNotice" | "pricer" | "takesWholeChats"> & {
      readonly ledger: ScannedLedger;
      readonly index?: CallerIndex | undefined;
    },
    slot: ScanSlot,
    request: { readonly selection: Selection; readonly allowGaps: boolean },
    fields: readonly string[] = [],
  ) {
    this.#ledger = call.ledger;
    this.slot = slot;
    this.gaps = new Gaps(request.allowGaps);
    if (isAboutSteps(request.selection, fields))
      this.steps = new StepMatcher({ ...slot.reading, ...call, onGap: this.gaps.onGap }, request.selection);
    const selection = this.steps?.entries ?? request.selection;
    this.selection = selection;
    this.matcher = new Matcher(selection);
    const { sinceNs = 0n, untilNs = 2n ** 63n } = selection.timeField === "" ? selection : {};
    this.times = { fromNs: sinceNs, untilNs };
    const filter = selection.filters.find(
      ({ field, operator = "=", values }) => field === "key" && operator === "=" && values.length === 1,
    );
    this.#key = keyToRead(filter?.values[0] ?? "");
    const { index } = call;
    // A count of steps finds a conversation by any of its contexts, also by one without a matching entry.
    if (index !== undefined && this.steps === undefined)
      this.narrowBy({
        costEntries: index.costEntries,
        locate: () => indexCandidates(index, selection, slot.signal),
      });
  }

  /** Sets the source of the candidates, before the first read. None knows the server's own contexts. */
  narrowBy(lookUp: CandidateLookUp): void {
    if (!this.selection.contexts.id.startsWith(reservedPrefix))
      this.#narrowing = new Narrowing(lookUp, this.slot);
  }

  /** Takes the number of entries that the caller is about to read from one context. Returns undefined if any may match. */
  async candidatesBefore(entries: number): Promise<CandidateSet | undefined> {
    return await this.#narrowing?.before(readCostEntries + entries);
  }

  /** As `matcher.matches`, within the time slices of the scan. */
  async matches(entry: Entry, matcher = this.matcher): Promise<boolean> {
    if (needsSteps(matcher, entry)) await findInSteps(matcher, entry, this.slot.reading);
    return matcher.matches(entry);
  }

  /** Yields the selected contexts after `startAfter`, in pages and in the byte order of their ids. Those without a match may be missing. */
  async *contexts(startAfter: string = ""): AsyncGenerator<readonly ContextInfo[], void> {
    const { id, isPrefix } = this.selection.contexts;
    if (!isPrefix) return yield startAfter === "" ? await this.#described(id) : [];
    const isOwnNamed = id.startsWith(reservedPrefix);
    const isSelected = ({ contextId }: ContextInfo): boolean => isOwnNamed || !isOwnContext(contextId);
    const { fromNs } = this.times;
    const changed = fromNs > 0n ? await changedContexts(this.#ledger, this.slot, id, fromNs) : undefined;
    if (changed !== undefined) {
      this.slot.reading.hold(changed.length * contextInfoBytes);
      yield changed.filter((each) => isSelected(each) && compareCodePoints(each.contextId, startAfter) > 0);
      return this.slot.reading.hold(-changed.length * contextInfoBytes);
    }
    let needsList = false;
    for (let last: string | undefined = startAfter; last !== undefined;) {
      if (this.slot.mustPause) await this.slot.pause();
      const known = await this.#narrowing?.before(0);
      const isSparse =
        known?.namesAllBelow(id) && known.contextsAfter(last, listCostContexts).length < listCostContexts;
      // Few candidates are described one by one, so the list need only tell of nodes that do not answer.
      const limit: number = isSparse && !needsList ? 1 : listedContexts;
      const page = await this.#ledger.list({ prefix: id, startAfter: last, limit });
      for (const node of page.unanswered ?? []) {
        const text = silentNodesGap([node], "contexts stored only there are missing");
        this.gaps.add(text, refused("SCAN_INCOMPLETE", text, { remedy: `retry later, or ${gapsRemedy}` }));
      }
      yield page.contexts.filter((each) => isSelected(each) && known?.hasAnyIn(each.contextId) !== false);
      last = page.more ? page.contexts.at(-1)?.contextId : undefined;
      if (last === undefined) return;
      const candidates = await this.#narrowing?.before(listedContexts * readCostEntries);
      // Only the list tells which contexts are missing with a silent node.
      needsList = Boolean(page.unanswered?.length);
      if (candidates?.namesAllBelow(id) !== true || needsList) continue;
      if (page.contexts.filter(({ contextId }) => candidates.hasAnyIn(contextId)).length >= listCostContexts)
        continue;
      const ids = candidates.contextsAfter(last, describedContexts);
      for await (const described of this.#describedInRounds(ids)) yield described.filter(isSelected);
      last = ids.length === describedContexts ? ids.at(-1) : undefined;
    }
  }

  /** Reads the next entries of a context that can match, or with `key` as `read` does. A damaged entry is a gap. */
  async page(unread: Unread, entriesMax: number, key?: string): Promise<Page> {
    const page = await (key === undefined
      ? this.#readCandidates(unread, entriesMax)
      : this.read(unread, key, entriesMax));
    if (page.damage === undefined) return page;
    const text = `entry ${page.damage.facts.sequence} of context ${quote(unread.contextId)} is damaged in the server's storage`;
    this.gaps.onGap(text, page.damage, `tell the operator, and ${gapsRemedy}`);
    return page;
  }

  /** Reads the next entries that have `key`, or any key if it is empty. */
  async read(unread: Unread, key: string, entriesMax: number): Promise<Page> {
    const { contextId, after, afterHash, through } = unread;
    const restAfter = (sequence: number, hash?: Uint8Array): Unread | undefined =>
      sequence < through ? { contextId, after: sequence, afterHash: hash, through } : undefined;
    const entries: ReadEntry[] = [];
    let isLast = false;
    try {
      const result = await this.#get(unread, key, entriesMax);
      if (result.latestSequence < through) throw historyReplaced(contextId);
      for (const stored of result.entries) entries.push({ entry: decodeStored(stored), stored });
      isLast = !result.more && entries.length < entriesMax;
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      const { reason, sequence = 0 } = error.facts;
      if (reason === "HISTORY_REPLACED") throw historyReplaced(contextId);
      if (error.code !== "DATA_LOSS" || sequence < after) throw error;
      // The entry that was read last has been damaged since: its hash cannot be compared.
      if (sequence === after && afterHash === undefined) throw error;
      if (sequence === after) return { entries, rest: restAfter(after) };
      if (entries.length === 0) return { entries, rest: restAfter(sequence), damage: error };
    }
    const last = entries.at(-1)?.stored;
    return {
      entries,
      rest: isLast || last === undefined ? undefined : restAfter(last.sequence, last.contentHash),
    };
  }

  async #readCandidates(unread: Unread, entriesMax: number): Promise<Page> {
    const { contextId, after, afterHash, through } = unread;
    const candidates = await this.candidatesBefore(Math.min(through - after, entriesMax));
    if (candidates === undefined) return await this.read(unread, this.#key, entriesMax);
    const next = candidates.next(contextId, after, through);
    if (next === undefined) return { entries: [], rest: undefined };
    const skips = next.from > after + 1;
    const wanted = Math.max(next.through - next.from + 1, this.#key === "" ? 1 : keyedEntriesMin);
    const start = skips ? { contextId, after: next.from - 1, through } : unread;
    const page = await this.read(start, this.#key, Math.min(wanted, entriesMax));
    // Throws if the page is of another history than the earlier ones.
    if (skips && afterHash !== undefined) await this.read(unread, "", 1);
    const hasMore =
      page.rest !== undefined && candidates.next(contextId, page.rest.after, through) !== undefined;
    return hasMore ? page : { ...page, rest: undefined };
  }

  /**
   * Checks the history on the way. A resume token costs the store a read of its own, so the last entry is read again with the
   * next ones instead, unless it may have lost its key or fills the page.
   */
  async #get(
    { contextId, after, afterHash, through }: Unread,
    key: string,
    limit: number,
  ): Promise<GetResult> {
    const request = {
      contextId,
      key,
      limit,
      afterSequence: BigInt(after),
      beforeSequence: BigInt(through) + 1n,
      resumeToken: noToken,
      maxBytes: pageBytesMax,
      minSequence: 0n,
      knownSequence: through,
    };
    if (afterHash === undefined || after === 0) return await this.#ledger.get(request);
    if (key === "") {
      const result = await this.#ledger.get({
        ...request,
        afterSequence: BigInt(after - 1),
        limit: limit + 1,
      });
      const [last, ...entries] = result.entries;
      const isSame = afterHash.every((byte, index) => byte === last?.contentHash[index]);
      if (isSame && entries.length > 0) return { ...result, entries };
    }
    return await this.#ledger.get({ ...request, resumeToken: encodeResumeToken(after, afterHash) });
  }

  async *#describedInRounds(contextIds: readonly string[]): AsyncGenerator<ContextInfo[], void> {
    for (let first = 0; first < contextIds.length; first += lanes) {
      if (this.slot.mustPause) await this.slot.pause();
      const round = contextIds.slice(first, first + lanes);
      yield (await Promise.all(round.map((contextId) => this.#described(contextId)))).flat();
    }
  }

  async #described(contextId: string): Promise<readonly ContextInfo[]> {
    try {
      return [await this.#ledger.describe(contextId)];
    } catch (error) {
      if (error instanceof LedgerError && error.code === "NOT_FOUND") return [];
      throw error;
    }
  }
}

/** A text that no key can be is left to the matcher, because a read would refuse it. */
export function keyToRead(key: string): string {
  try {
    checkKeyFilter(key);
    return key;
  } catch {
    return "";
  }
}

function historyReplaced(contextId: string): LedgerError {
  return refused(
    "HISTORY_REPLACED",
    `the history of context ${quote(contextId)} was replaced while it was read`,
    {
      remedy: "start again from the beginning",
    },
  );
}
