/**
 * The rows for one question: it opens the catalog, waits for stale rows, and decides if the entries must answer instead.
 *
 * @module
 */

import { isOwnContext } from "../../core/own-contexts.ts";
import { LedgerPort, type ReadingCall } from "../../readers/ledger-port.ts";
import type { ListedRow } from "../../readers/rows/row.ts";
import type { Backlog, CallerCatalog, CatalogView, ViewQuery, ViewRequest } from "./catalog-port.ts";
import { pagesOf } from "./pages.ts";
import { readRow } from "./read-row.ts";

/** A shorter wait that comes first. If a large backlog is left after it, the entries answer, unless they cannot do so quickly. */
interface Shortcut {
  readonly waitMs: number;
  readonly areEntriesQuick?: () => Promise<boolean>;
}

/** If stale rows are left after the wait, the entries answer. */
interface BriefRequest extends ViewRequest {
  readonly onBacklog: "read-entries";
  readonly shortcut?: Shortcut;
}

/** For work in the background, which waits until no stale rows are left. */
interface PatientRequest extends ViewRequest {
  readonly onBacklog: "wait";
  /** Is awaited after each wait and each stored page, in the place of the call's `pause`. */
  readonly giveWay: () => Promise<void>;
}

/** For a question with page tokens. It gets the `Backlog`, and its client asks again. */
interface PagedRequest extends ViewRequest {
  readonly onBacklog: "ask-again";
  readonly shortcut?: Shortcut;
}

type RowsRequest = BriefRequest | PatientRequest | PagedRequest;
type Opened = CatalogView | Backlog | undefined;

/** Rejects with LedgerError. */
export function openRows(
  call: ReadingCall,
  catalog: CallerCatalog | undefined,
  request: BriefRequest | PatientRequest,
): Promise<RowSource>;
export function openRows(
  call: ReadingCall,
  catalog: CallerCatalog | undefined,
  request: PagedRequest,
): Promise<RowSource | Backlog>;
export async function openRows(
  call: ReadingCall,
  catalog: CallerCatalog | undefined,
  request: RowsRequest,
): Promise<RowSource | Backlog> {
  const { prefix, by, users, traces, allowsStale, acceptsOutdated, waitMs } = request;
  const open = async (ms: number, earlier?: Backlog): Promise<Opened> => {
    const { waitToken } = earlier ?? request;
    const opened = await catalog?.view(call, {
      prefix,
      by,
      users,
      traces,
      allowsStale,
      acceptsOutdated,
      waitMs: ms,
      waitToken,
    });
    if (opened?.kind !== "backlog") return opened;
    return { ...opened, examined: opened.examined + (earlier?.examined ?? 0) };
  };
  const shortcut = request.onBacklog === "wait" ? undefined : request.shortcut;
  let opened = await open(shortcut?.waitMs ?? waitMs);
  if (opened?.kind === "backlog" && shortcut !== undefined) {
    if (opened.isLarge && (await shortcut.areEntriesQuick?.()) !== false)
      return new RowSource(call, request, opened);
    opened = await open(waitMs, opened);
  }
  while (opened?.kind === "backlog" && request.onBacklog === "wait") {
    await request.giveWay();
    opened = await open(waitMs, opened);
  }
  if (opened?.kind === "backlog" && request.onBacklog === "ask-again") return opened;
  return new RowSource(call, request, opened);
}

/** Methods throw LedgerError. */
export class RowSource {
  readonly kind = "rows";
  /** Undefined if the entries answer. */
  readonly view: CatalogView | undefined;
  /** True if they do so only because stale rows were left. */
  readonly isBehind: boolean;
  readonly #call: ReadingCall;
  readonly #pause: ReadingCall["pause"];
  /** Of the main contexts that the question may be about. */
  readonly #prefix: string;

  constructor(call: ReadingCall, request: RowsRequest, opened: Opened) {
    this.view = opened?.kind === "view" ? opened : undefined;
    this.isBehind = opened?.kind === "backlog";
    this.#call = call;
    this.#pause = request.onBacklog === "wait" ? request.giveWay : () => call.pause();
    this.#prefix = request.by === "main" ? request.prefix : "";
  }

  /**
   * Yields the rows of a query in pages, which may be empty. Without a view the query is ignored: all conversations come in the order
   * of their ids, without relatives, except those for which `isWorthReading` is false.
   */
  async *listedPages(
    query: ViewQuery,
    isWorthReading?: (contextId: string) => Promise<boolean>,
  ): AsyncGenerator<ListedRow[], void> {
    const { view } = this;
    if (view === undefined) return yield* this.#readPages(isWorthReading);
    for await (const { rows } of pagesOf((after) => view.listedRows({ ...query, after }), query.after)) {
      yield rows.map(({ row }) => row);
      await this.#pause();
    }
  }

  /** Yields the ids of the rows of a query; without a view, those of all contexts, which it does not read. */
  async *ids(query: ViewQuery): AsyncGenerator<string, void> {
    if (this.view === undefined) yield* this.#contextIds();
    else for await (const page of this.view.pages(query)) yield* page.map(({ id }) => id);
  }

  async *#readPages(
    isWorthReading?: (contextId: string) => Promise<boolean>,
  ): AsyncGenerator<ListedRow[], void> {
    for await (const id of this.#contextIds()) {
      if (isOwnContext(id)) continue;
      if ((await isWorthReading?.(id)) === false) continue;
      const { row } = await readRow(this.#call, id);
      if (row.kind === "conversation") yield [row];
    }
  }

  async *#contextIds(): AsyncGenerator<string, void> {
    using port = new LedgerPort(this.#call);
    yield* port.contexts(this.#prefix);
  }
}
