/**
 * One page of the newest entries of keys. It reads only through the caller's ledger.
 *
 * @module
 */

import { type Entry, entryBytes } from "../../core/entry.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { type Holder, noHolder } from "../../core/shared-pool.ts";
import type { ContextInfo } from "../../record/ledger/ledger-api.ts";
import { checkSelection } from "../../indexes/search/documents/check-selection.ts";
import { isAboutSteps } from "../../indexes/search/documents/step-fields.ts";
import { mayBeSplit, ValueJoiner } from "../scan/joined-values.ts";
import type { ScanPool } from "../scan/scan-pool.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import type { ScanCall, ScannedEntry } from "../scan/scan.ts";
import { lanes, pageEntriesMax, SelectionReader, type Unread } from "../scan/selection-reader.ts";
import { formatLatestToken, parseLatestToken, type Position } from "../scan/tokens.ts";
import type { FieldFilter, Selection } from "../../indexes/search/selection.ts";
import { FairQueue } from "../../system/tasks/fair-queue.ts";
import { contextsOf } from "../../record/access/read-log.ts";
import { candidateKeys } from "./candidate-keys.ts";
import { keptTest, type KeyRow, KeyTable } from "./key-table.ts";
import { KeyTables } from "./key-tables.ts";
import { byContext, byTime, orderedRows, type RowSource } from "./ordered-rows.ts";
import { versionTest, type VersionSource } from "./versions.ts";

export interface LatestRequest {
  readonly selection: Selection;
  /** Only entries that pass these count as versions. */
  readonly among: readonly FieldFilter[];
  readonly newestFirst: boolean;
  readonly withoutPayloads: boolean;
  /** 0 means 100. */
  readonly limit: number;
  readonly offset: number;
  readonly pageToken: string;
  readonly allowGaps: boolean;
}

export interface LatestPage {
  readonly entries: ScannedEntry[];
  readonly gaps: string[];
  readonly nextPageToken: string;
}

/** A server has one pool. */
const keyTables = new WeakMap<ScanPool, KeyTables>();
/** A burst of one caller waits, since the pool would refuse it. Callers do not wait for each other. */
const queues = new WeakMap<Holder, FairQueue>();
const queueBounds = {
  runningMax: limits.scansMax / 4,
  waitingMax: limits.searchesWaitingMax,
  calls: "reads of the newest entries",
};
/** Reading this many unwanted entries costs less than a further read. */
const skippedEntriesMax = 4;

/** Throws LedgerError, or the reason of the signal. */
export async function latestEntries(call: ScanCall, request: LatestRequest): Promise<LatestPage> {
  checkRequest(request);
  const { pool, holder = noHolder, signal } = call;
  const queue = queues.getOrInsertComputed(holder, () => new FairQueue(queueBounds));
  return await queue.run(holder, signal, async () => {
    using slot = pool.open(holder, signal);
    const page = await new LatestRun(call, slot, request).page();
    call.reads?.of("GetLatest")?.gives(contextsOf(page.entries));
    return page;
  });
}

class LatestRun implements RowSource, VersionSource {
  readonly ledger;
  readonly reader;
  readonly isVersion;
  readonly fields;
  readonly newestFirst;
  readonly after;
  readonly #request;
  readonly #tables;
  /** Names the versions among the kept tables. */
  readonly #among;
  readonly #tests;
  /** The keys that the selection names; undefined for all. */
  readonly #keys;

  constructor({ ledger, index, pool }: ScanCall, slot: ScanSlot, request: LatestRequest) {
    const { selection, pageToken, newestFirst } = request;
    this.ledger = ledger;
    this.reader = new SelectionReader({ ledger, index }, slot, request);
    this.isVersion = versionTest(request.among);
    this.fields = selection.filters.map(({ field }) => field);
    this.newestFirst = newestFirst;
    this.after = pageToken === "" ? undefined : parseLatestToken(pageToken, newestFirst, selection.contexts);
    this.#request = request;
    this.#tables = keyTables.getOrInsertComputed(pool, () => new KeyTables());
    this.#among = JSON.stringify(request.among);
    this.#tests = selection.filters.map((filter) => ({ field: filter.field, test: keptTest(filter) }));
    const named = selection.filters.find(({ field, operator = "=" }) => field === "key" && operator === "=");
    this.#keys = named && [...new Set(named.values)].filter((key) => key !== "");
  }

  async page(): Promise<LatestPage> {
    const { reader, newestFirst } = this;
    const [limit, compare] = [this.#request.limit || 100, newestFirst ? byTime : byContext];
    const entries: ScannedEntry[] = [];
    let [skips, bytes] = [this.#request.offset, 0];
    let end: Position | undefined;
    for await (const batch of orderedRows(this)) {
      await reader.slot.reading.pause();
      const rows = batch.filter((row) => this.verdictOn(row) !== false);
      while (rows.length > 0) {
        const unknown = rows.findIndex((row, at) => at >= skips || this.verdictOn(row) !== true);
        skips -= rows.splice(0, unknown === -1 ? rows.length : unknown).length;
        const isSure = rows.slice(0, 1).every((row) => this.verdictOn(row));
        const next = rows.splice(0, shareOf(rows, isSure ? limit - entries.length : Math.max(limit, 64)));
        const matches = await this.#read(next);
        for (const row of next) {
          const match = matches.get(row);
          if (match === undefined || (skips -= 1) >= 0) continue;
          // An entry that was appended during the call can come late, and must not turn the token back.
          if (end === undefined || compare(end, row) < 0) end = row;
          bytes += entryBytes(match.entry);
          if (entries.push(match) === limit || bytes >= limits.latestBytesMax)
            return { entries, gaps: reader.gaps.take(), nextPageToken: formatLatestToken(end, newestFirst) };
        }
      }
    }
    return { entries, gaps: reader.gaps.take(), nextPageToken: "" };
  }

  async open(context: ContextInfo): Promise<KeyTable | undefined> {
    try {
      const keys = await this.#keysToRead(context);
      if (keys === undefined) return await this.#tables.tableOf(this, context, this.#among);
      return await KeyTable.ofKeys(this, context, keys);
    } catch (error) {
      if (!(error instanceof LedgerError) || error.code !== "DATA_LOSS") throw error;
      this.reader.gaps.onGap(`context ${quote(context.contextId)} has a damaged entry`, error);
      return undefined;
    }
  }

  verdictOn({ table, values, appendedAtNs }: KeyRow): boolean | undefined {
    const { times, selection } = this.reader;
    let isKnown = selection.text === "" && selection.timeField === "";
    for (const filter of this.#tests) {
      const kept = values?.[table.fields.indexOf(filter.field)];
      if (kept === undefined) isKnown = false;
      else if (!filter.test(kept)) {
        // It probably refuses the next row too.
        if (filter !== this.#tests[0])
          this.#tests.sort((a, b) => Number(b === filter) - Number(a === filter));
        return false;
      }
    }
    return appendedAtNs >= times.fromNs && appendedAtNs < times.untilNs && (isKnown || undefined);
  }

  /** Returns undefined for the table of all keys. */
  async #keysToRead(context: ContextInfo): Promise<readonly string[] | undefined> {
    if (this.#keys === undefined)
      return this.#tables.has(context, this.#among) ? undefined : await candidateKeys(this, context);
    const candidates = await this.reader.candidatesBefore(this.#keys.length);
    return candidates?.hasAnyIn(context.contextId) === false ? [] : this.#keys;
  }

  /** Returns the entries that match. One that was erased or replaced by another history meanwhile does not. */
  async #read(rows: readonly KeyRow[]): Promise<Map<KeyRow, ScannedEntry>> {
    const matches = new Map<KeyRow, ScannedEntry>();
    const readRun = async (run: Run): Promise<void> => {
      for (let unread: Unread | undefined = run; unread !== undefined;) {
        const { entries, rest } = await this.reader.page(unread, pageEntriesMax, "");
        for (const { entry: found, stored } of entries) {
          const row = run.rows.get(found.sequence);
          if (row?.key !== found.key || found.erased !== undefined) continue;
          let entry = await this.#matching(row, found);
          if (entry && this.#request.withoutPayloads) entry = { ...entry, payload: new Uint8Array(0) };
          if (entry) matches.set(row, { contextId: run.contextId, entry, contentHash: stored.contentHash });
        }
        unread = rest;
      }
    };
    for (const runs = runsOf(rows); runs.length > 0;) await Promise.all(runs.splice(0, lanes).map(readRun));
    return matches;
  }

  async #matching(row: KeyRow, entry: Entry): Promise<Entry | undefined> {
    if (mayBeSplit(entry)) return await new ValueJoiner(this.reader).matching(row.contextId, entry);
    await this.reader.slot.reading.pause();
    for (const field of this.fields) row.table.keepValues(row, entry, field);
    return (this.verdictOn(row) ?? (await this.reader.matches(entry))) ? entry : undefined;
  }
}

/** Rows of one context that are close enough to share a read, by their sequences. */
interface Run extends Unread {
  through: number;
  readonly rows: Map<number, KeyRow>;
}

function runsOf(rows: readonly KeyRow[]): Run[] {
  const runs: Run[] = [];
  for (const row of rows.toSorted(byContext)) {
    const { contextId, sequence } = row;
    let run = runs.at(-1);
    if (run?.contextId !== contextId || sequence - run.through > skippedEntriesMax + 1)
      runs.push((run = { contextId, after: sequence - 1, through: sequence, rows: new Map() }));
    run.through = sequence;
    run.rows.set(sequence, row);
  }
  return runs;
}

/** Returns how many of the first rows are read together: those wanted, as far as they fit a page. */
function shareOf(rows: readonly KeyRow[], wanted: number): number {
  let bytes = 0;
  const end = rows.findIndex(
    (row, at) => at >= wanted || (bytes += row.payloadBytes) > limits.latestBytesMax,
  );
  return end === -1 ? rows.length : Math.max(end, 1);
}

function checkRequest({ selection, among, limit }: LatestRequest): void {
  for (const checked of [selection, { ...selection, filters: among }]) {
    checkSelection(checked);
    if (isAboutSteps(checked, []))
      throw refused("PARAMETER_INVALID", "a field step.NAME is about steps, which have no versions", {
        field: "filters",
        remedy: "filter by fields of the entry, or read steps with dump or scan",
      });
  }
  if (limit > limits.latestEntriesMax)
    throw refused("PARAMETER_INVALID", `limit is ${limit}, more than ${limits.latestEntriesMax}`, {
      field: "limit",
      value: limit,
      limit: limits.latestEntriesMax,
      remedy: "ask for fewer, and continue with the page token",
    });
}
