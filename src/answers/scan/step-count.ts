/**
 * Finds the conversations of a count of steps: the rows of the catalog, or else those of the selected contexts. The count is cut only
 * between rows or contexts.
 *
 * @module
 */

import type { Backlog, CatalogView, ViewQuery } from "../../indexes/catalog/catalog-port.ts";
import { LiveOverlaps } from "../../indexes/catalog/live-overlaps.ts";
import { openRows, type RowSource } from "../../indexes/catalog/row-source.ts";
import { overlapsAt, placesOf } from "../../readers/overlaps/stored-additions.ts";
import type { Row, RowGap } from "../../readers/rows/row.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { reservedPrefix } from "../../core/own-contexts.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { isInPart } from "../../indexes/search/selection.ts";
import { halvesOf, neededRelatives } from "../../readers/rows/chat-pairing.ts";
import type { Comparison, StepMatcher } from "../steps/step-matcher.ts";
import { chatOf, type Half } from "../../readers/rows/step-values.ts";
import type { ChatObserver, LineReader, RowKeeper } from "./chat-observer.ts";
import type { CountPart } from "./count-part.ts";
import { CountedOrigins } from "./counted-origins.ts";
import { StepAdder } from "./step-adder.ts";
import type { CountPlace } from "./tokens.ts";

const catalogWaitMs = 5000;
const pageRows = 1024;
const datedAheadNotice =
  "steps that are dated more than an hour after their append may be lacking, since this count could not use the catalog: filter by step.time in place of since to have them";
const uncomparedNotice =
  'events that several traces record may count twice, since this count could not use the catalog: "converge-ledger status" shows its state';

export class StepCount {
  readonly #part: CountPart;
  readonly #matcher: StepMatcher;
  readonly #from: CountPlace;
  readonly #origins: CountedOrigins;
  readonly #adder: StepAdder;
  readonly #overlaps: LiveOverlaps;
  /** The folder of the first traced conversation that was read from its entries. */
  #firstService: string | undefined;
  readonly #observer: ChatObserver | undefined;
  /** True if the count uses a field that a half may take from its twin. */
  readonly #usesUser: boolean;
  readonly #usesId: boolean;
  /** Without the catalog, contexts whose last change is earlier are not read. */
  readonly #changedFromNs: bigint;

  constructor(part: CountPart, matcher: StepMatcher, from: CountPlace) {
    const { call, slot, request, counter, observer } = part.options;
    const fields = [...counter.fields, ...request.selection.filters.map(({ field }) => field)];
    this.#part = part;
    this.#matcher = matcher;
    this.#from = from;
    this.#observer = observer;
    this.#origins = new CountedOrigins(
      call.pool.origins,
      from.originsKey ?? from.unread?.afterHash,
      slot.reading.hold,
    );
    this.#adder = new StepAdder(part, matcher, this.#origins);
    this.#overlaps = new LiveOverlaps({ ...slot.reading, ledger: call.ledger });
    this.#usesUser = fields.includes("step.user");
    this.#usesId = fields.includes("step.conversation");
    this.#changedFromNs = request.selection.contexts.isPrefix ? part.reader.times.fromNs : 0n;
  }

  /** Returns the place at which it was cut, or undefined at the end. */
  async run(): Promise<CountPlace | undefined> {
    const source = await this.#open();
    if (source.kind === "backlog") return { ...this.#from, waitToken: source.waitToken };
    const { view } = source;
    const keeper = (await this.#observer?.keeper?.begin(view?.stretched))
      ? this.#observer?.keeper
      : undefined;
    const cut = await (view === undefined ? this.#countContexts() : this.#countRows(view, keeper));
    if (view !== undefined) await this.#observer?.settle(this.#linesIn(view));
    this.#part.behind = view?.behind;
    // The number changes from part to part, so only the first has the notice. An observer reports `behind` itself.
    const notice = this.#from.afterRow === undefined && this.#observer === undefined && view?.behind.notice;
    if (notice) this.#part.notices.add(notice);
    if (this.#origins.notice !== undefined) this.#part.notices.add(this.#origins.notice);
    if (cut === undefined) return undefined;
    const key = this.#origins.suspend();
    return cut.unread === undefined
      ? { ...cut, originsKey: key }
      : { ...cut, unread: { ...cut.unread, afterHash: key } };
  }

  get #narrowing(): Omit<ViewQuery, "order" | "limit"> {
    return { ...this.#matcher.filter.narrowing(), ...this.#observer?.narrowing };
  }

  /** A count that has begun to read contexts goes on so. */
  #open(): Promise<RowSource | Backlog> {
    const { call, slot, request, allowsStale } = this.#part.options;
    const { id: prefix, isPrefix } = request.selection.contexts;
    const { unread, waitToken } = this.#from;
    const usesCatalog = isPrefix && !prefix.startsWith(reservedPrefix) && unread === undefined;
    return openRows({ ...slot.reading, ledger: call.ledger }, usesCatalog ? call.catalog : undefined, {
      prefix,
      by: "member",
      users: this.#narrowing.users,
      allowsStale,
      waitMs: catalogWaitMs,
      waitToken,
      acceptsOutdated: true,
      onBacklog: "ask-again",
    });
  }

  async #countRows(view: CatalogView, keeper: RowKeeper | undefined): Promise<CountPlace | undefined> {
    const [part, matcher] = [this.#part, this.#matcher];
    const { slot } = part.options;
    let { afterRow } = this.#from;
    const query = {
      ...this.#narrowing,
      order: "id",
      after: afterRow === undefined ? undefined : { id: afterRow, rank: 0n },
      limit: pageRows,
    } as const;
    const { stretched } = view;
    if (keeper !== undefined) this.#origins.expect(keeper.claimCount);
    const tally = { origins: this.#origins, notices: part.notices };
    for await (const page of (stretched && keeper?.pages(stretched, query, this.#linesIn(view))) ??
      view.pages(query)) {
      const rows = page.filter((row) => matcher.filter.hasMemberOf(row));
      const relatives = await this.#relativesOf(rows, view);
      for (const row of rows) {
        if (slot.mustPause) await slot.pause();
        if (part.isSpent) return { afterRow, waitToken: this.#from.waitToken };
        part.spend(1);
        afterRow = row.id;
        while (keeper?.repeatBefore(row.id, tally) === false) await slot.reading.pause();
        this.#adder.logIn(keeper?.beginRow(row, row.gap === undefined && !this.#needsRelatives(row)));
        const adding = this.#countRow(row, relatives);
        if (adding !== undefined) await adding;
      }
    }
    while (keeper?.repeatBefore(undefined, tally) === false) await slot.reading.pause();
    await keeper?.finish(this.#linesIn(view), slot);
    return undefined;
  }

  #linesIn(view: CatalogView): LineReader {
    return async (ids) => {
      await this.#part.options.slot.reading.pause();
      return await view.listedRowsOf(ids);
    };
  }

  /** Returns a promise only if it must wait. */
  #countRow(row: Row, relatives: ReadonlyMap<string, Row>): Promise<void> | undefined {
    return row.gap === undefined ? this.#addRow(row, relatives) : this.#addWithGap(row, relatives, row.gap);
  }

  async #addWithGap(row: Row, relatives: ReadonlyMap<string, Row>, gap: RowGap): Promise<void> {
    const chat = chatOf(row, relatives);
    // All users of a conversation that is merely too large are known.
    const isOfOthers =
      gap.cause === "too-large" &&
      this.#observer?.narrowing.users?.some((user) => chat.users.includes(user)) === false;
    if (!isOfOthers && (await this.#mayReachPeriod(row))) this.#matcher.tellGap(row.id, chat, gap);
    await this.#addRow(row, relatives);
  }

  #addRow(row: Row, relatives: ReadonlyMap<string, Row>): Promise<void> | undefined {
    if (this.#countsWithTwin(row) || this.#adder.isDuplicate(row)) return undefined;
    if (this.#observer?.beginChat(this.#halvesOf(row, relatives)) === false) return undefined;
    return hasRelatives(row) ? this.#addChat(row, relatives) : this.#adder.add(row, { chat: row });
  }

  #halvesOf(row: Row, relatives: ReadonlyMap<string, Row>): [Row, ...Row[]] {
    if (row.twins.length === 0) return [row];
    const standIn = this.#standInOf(row);
    return standIn === undefined ? [row, ...halvesOf(row.twins, relatives)] : [row, standIn];
  }

  /** Takes a row with a gap. Its known steps tell if the clock of its writer is ahead. */
  async #mayReachPeriod({ steps, members }: Row): Promise<boolean> {
    return steps.some((step) => this.#matcher.filter.isInPeriod(step)) || (await this.#hasAny(members));
  }

  /** The half that is listed brings the others, so that their steps are decoded and paired once. */
  #countsWithTwin(half: Half): boolean {
    return half.twins.length > 0 && (this.#matcher.filter.listedIdOf(half) ?? half.id) !== half.id;
  }

  async #addChat(row: Row, relatives: ReadonlyMap<string, Row>): Promise<void> {
    const standIn = this.#standInOf(row);
    if (standIn !== undefined) return await this.#addByStandIn(row, standIn);
    const comparison = await this.#matcher.compare(row, relatives);
    await this.#adder.add(row, comparison);
    await this.#addTwins(row, comparison, comparison.twins);
  }

  /** Adds those of `twins` that count with `half`. */
  async #addTwins(half: Half, comparison: Comparison, twins: readonly Half[] = []): Promise<void> {
    if (this.#matcher.filter.listedIdOf(half) !== half.id) return;
    const halves = new Map([half, ...(comparison.twins ?? [])].map((each) => [each.id, each]));
    for (const twin of twins) await this.#adder.add(twin, { ...comparison, chat: chatOf(twin, halves) });
  }

  /** Words, or a selection with only a part of the chat, may make a stored step count. */
  #standInOf({ id, standIn }: Row): Row | undefined {
    const { filter, needsEntry } = this.#matcher;
    return standIn !== undefined && !needsEntry && filter.includes(id) ? standIn : undefined;
  }

  async #addByStandIn(stored: Row, standIn: Row): Promise<void> {
    const halves = new Map<string, Row>().set(stored.id, stored).set(standIn.id, standIn);
    await this.#adder.add(standIn, { chat: chatOf(standIn, halves) });
    this.#adder.addReplaced(stored, chatOf(stored, halves));
  }

  /** Returns the rows that have relatives, and those that they need. */
  async #relativesOf(rows: readonly Row[], view: CatalogView): Promise<Map<string, Row>> {
    const related = rows.filter((row) => this.#needsRelatives(row));
    const found = new Map(related.map((row) => [row.id, row]));
    await this.#part.options.slot.reading.pause();
    // The stored half of a traced row may need further rows.
    for (let added: readonly Row[] = related; added.length > 0;) {
      const ids = added.flatMap(neededRelatives).filter((id) => !found.has(id));
      added = ids.length === 0 ? [] : await view.rowsOf(ids);
      for (const row of added) found.set(row.id, row);
    }
    return found;
  }

  #needsRelatives(row: Row): boolean {
    return (
      hasRelatives(row) &&
      this.#standInOf(row) === undefined &&
      (row.gap !== undefined || !this.#countsWithTwin(row))
    );
  }

  async #countContexts(): Promise<CountPlace | undefined> {
    const part = this.#part;
    const { reader } = part;
    const { afterRow, unread } = this.#from;
    let last = unread;
    if (this.#changedFromNs > 0n && this.#observer === undefined) part.notices.add(datedAheadNotice);
    for await (const contexts of reader.contexts(unread?.contextId))
      for (const { contextId, head } of contexts) {
        if (part.isSpent) return { afterRow, unread: last };
        part.spend(1);
        last = { contextId, after: head.latest, through: head.latest };
        if (this.#observer !== undefined) await this.#observeContext(contextId, this.#observer);
        else if (head.appendedAtNs >= this.#changedFromNs) await this.#countContext(contextId);
      }
    return undefined;
  }

  /** An observer needs each chat in one piece, so it gets the rows that the catalog would have. */
  async #observeContext(contextId: string, observer: ChatObserver): Promise<void> {
    // An earlier part has taken it from the catalog.
    if (compareCodePoints(contextId, this.#from.afterRow ?? "") <= 0) return;
    const rows = await this.#matcher.rowsAround(contextId);
    for (const [id, half] of rows) rows.set(id, await this.#withOverlaps(half));
    const row = rows.get(contextId);
    if (row === undefined) return;
    await this.#countRow(row, rows);
    await observer.settle((ids) => Promise.resolve(halvesOf(ids, rows)));
  }

  /**
   * A conversation counts whole at its main context, so it is read once although its traces lie far apart. Its members count for
   * themselves only if the count passes the main context over.
   */
  async #countContext(contextId: string): Promise<void> {
    const matcher = this.#matcher;
    const countsElsewhere = async (id: string): Promise<boolean> =>
      id !== contextId && (await this.#hasAny([id]));
    const owner = await matcher.ownerOf(contextId);
    if (owner === undefined || (await countsElsewhere(owner))) return;
    for await (const half of matcher.conversationsIn(contextId)) {
      if (half.id !== owner && (await countsElsewhere(half.id))) continue;
      const comparison: Comparison = this.#mayNeedRelatives(half)
        ? await matcher.comparisonOf(half)
        : { chat: half };
      const related = { ...half, twins: comparison.twins?.map((twin) => twin.id) ?? [] };
      const id = matcher.filter.listedIdOf(related) ?? half.id;
      // An earlier part has taken it from the catalog.
      if (compareCodePoints(id, this.#from.afterRow ?? "") <= 0) continue;
      if (id !== half.id && !matcher.filter.includes(half.id)) continue;
      const isMain = half.id === contextId;
      await this.#adder.add(await this.#withOverlaps(related), comparison, isMain ? undefined : contextId);
      const outside = isMain ? comparison.twins?.filter((twin) => !matcher.filter.includes(twin.id)) : [];
      await this.#addTwins(
        related,
        comparison,
        await Array.fromAsync(outside ?? [], (twin) => this.#withOverlaps(twin)),
      );
    }
  }

  /** The count of one context has no other conversation in it, and takes only their additions. */
  async #withOverlaps<Found extends Half>(half: Found): Promise<Found> {
    if (!this.#part.reader.selection.contexts.isPrefix) {
      const { call, slot } = this.#part.options;
      const stored =
        (await call.catalog?.additions({ ...slot.reading, ledger: call.ledger }, [half.id])) ?? [];
      return stored.length === 0 ? half : { ...half, overlaps: overlapsAt(placesOf(half.steps), stored) };
    }
    if (half.source === "otel") {
      const service = half.id.slice(0, half.id.lastIndexOf("/"));
      const mayOverlap = tracePrefixOf(half.id) !== undefined || service !== (this.#firstService ??= service);
      if (mayOverlap && (await this.#overlaps.isTooLarge())) this.#part.notices.add(uncomparedNotice);
    }
    return await this.#overlaps.add(half);
  }

  #mayNeedRelatives({ source, users }: Half): boolean {
    const mayHaveCopies = source === "otel" || this.#part.options.request.selection.contexts.isPrefix;
    return mayHaveCopies || this.#usesId || (this.#usesUser && users.length === 0);
  }

  /** Tells if one of the contexts is selected, and has changed late enough to have a selected step. */
  async #hasAny(contextIds: readonly string[]): Promise<boolean> {
    const { options, reader } = this.#part;
    for (const prefix of contextIds) {
      if (!isInPart(reader.selection.contexts, prefix)) continue;
      await options.slot.reading.pause();
      this.#part.spend(1);
      const [first] = (await options.call.ledger.list({ prefix, startAfter: "", limit: 1 })).contexts;
      if (first?.contextId === prefix && first.head.appendedAtNs >= this.#changedFromNs) return true;
    }
    return false;
  }
}

function hasRelatives({ twins, doubtful }: Half): boolean {
  return twins.length + doubtful.length > 0;
}
