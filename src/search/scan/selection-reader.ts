/**
 * The reads of one scan or count, all through the caller's ledger.
 *
 * @module
 */

import type { ReadingCall } from "../../conversations/ledger-port.ts";
import { encodeResumeToken } from "../../core/cursor.ts";
import { compareCodePoints, type Entry } from "../../core/entry.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { isOwnContext, reservedPrefix } from "../../core/own-contexts.ts";
import { refused } from "../../core/reasons.ts";
import { checkKeyFilter } from "../../core/validate.ts";
import { decodeStored } from "../../ledger/data-loss.ts";
import type { ContextInfo, LedgerApi } from "../../ledger/ledger-api.ts";
import type { GetResult } from "../../ledger/reader.ts";
import { Matcher } from "../documents/matcher.ts";
import { isAboutSteps } from "../documents/step-fields.ts";
import { findInSteps, needsSteps } from "../large-entries.ts";
import type { ReadEntry } from "../search-port.ts";
import type { Selection } from "../selection.ts";
import { StepMatcher } from "../steps/step-matcher.ts";
import { changedContexts } from "./changed-contexts.ts";
import { Gaps, gapsRemedy } from "./gaps.ts";
import type { ScanSlot } from "./scan-pool.ts";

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

  /** `fields` are those that the call uses besides its selection. */
  constructor(
    call: Pick<ReadingCall, "onRead"> & { readonly ledger: ScannedLedger },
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
  }

  /** As `matcher.matches`, within the time slices of the scan. */
  async matches(entry: Entry, matcher = this.matcher): Promise<boolean> {
    if (needsSteps(matcher, entry)) await findInSteps(matcher, entry, this.slot.reading);
    return matcher.matches(entry);
  }

  /** Yields the selected contexts after `startAfter`, in pages and in the byte order of their ids. Those that end before `times` may be missing. */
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
    for (let last: string | undefined = startAfter; last !== undefined;) {
      if (this.slot.mustPause) await this.slot.pause();
      const page = await this.#ledger.list({ prefix: id, startAfter: last, limit: listedContexts });
      for (const node of page.unanswered ?? []) {
        const text = `node ${node} did not answer, so contexts stored only there are missing`;
        this.gaps.add(text, refused("SCAN_INCOMPLETE", text, { remedy: `retry later, or ${gapsRemedy}` }));
      }
      yield page.contexts.filter(isSelected);
      last = page.more ? page.contexts.at(-1)?.contextId : undefined;
    }
  }

  /** Reads the next entries of a context that can match. A damaged entry is a gap. */
  async page(unread: Unread, entriesMax: number, key: string = this.#key): Promise<Page> {
    const page = await this.read(unread, key, entriesMax);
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
function keyToRead(key: string): string {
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
