/**
 * Fills a page of rows from the file.
 *
 * @module
 */

import type { RowPage, RowPosition, RowTimes, StoredRow } from "../catalog-store.ts";
import { bytesOf, merged, pageBytesMax, type PartQuery, type PartReader } from "./row-pages.ts";
import { RowPlanner, type Window } from "./row-plans.ts";
import { idSql, listLengthMax, type RunSql, sql } from "./sql-text.ts";

/** The columns of `Window.statement`. */
type Selected = [id: string, body: Uint8Array | null, rank?: bigint, line?: Uint8Array | null];
type SelectedWithTimes = [id: string, body: Uint8Array | null, firstMs: bigint, lastMs: bigint];

/** A page ends after so many windows, even if it is empty. */
const pageWindowsMax = 64;

export class CatalogRowReader implements PartReader {
  readonly listLengthMax: number = listLengthMax;
  readonly #run: RunSql;
  readonly #planner: RowPlanner;

  constructor(run: RunSql, windowRows: number) {
    this.#run = run;
    this.#planner = new RowPlanner(run, windowRows);
  }

  async read(query: PartQuery): Promise<RowPage> {
    const windows = await this.#planner.sorted(query);
    if (windows === undefined) return await this.#fill(query, (rest) => this.#planner.walked(rest));
    let page: RowPage | undefined;
    for (const window of windows) {
      const found = await this.#fill(query, async () => window);
      page = page === undefined ? found : merged(page, found, query);
    }
    return page ?? { rows: [], next: undefined };
  }

  async #fill(query: PartQuery, windowOf: (rest: PartQuery) => Promise<Window>): Promise<RowPage> {
    const rows: StoredRow[] = [];
    let bytes = 0;
    let { after } = query;
    for (let windows = 0; windows < pageWindowsMax; windows++) {
      let limit = query.limit - rows.length;
      const window = await windowOf({ ...query, after, limit });
      for (const columns of await this.#run(window.statement)) {
        const times = query.withTimes === true ? timesOf(columns as SelectedWithTimes) : undefined;
        const [id, body, rank = 0n, line] = (times === undefined ? columns : columns.slice(0, 2)) as Selected;
        const row =
          body === null || line === null
            ? await this.#large({ id, rank }, query.withLines, times)
            : { id, body, line, rank, times };
        if (row !== undefined) {
          rows.push(row);
          bytes += bytesOf(row);
        }
        if (--limit === 0 || bytes >= pageBytesMax) return { rows, next: { id, rank } };
      }
      after = window.end;
      if (after === undefined) break;
    }
    return { rows, next: after };
  }

  /** Returns undefined if the row was deleted meanwhile. Body and line are of the same write. */
  async #large(
    { id, rank }: RowPosition,
    withLine: boolean,
    times?: RowTimes,
  ): Promise<StoredRow | undefined> {
    const columns = withLine ? sql`coalesce(body, large_body), line` : sql`coalesce(body, large_body)`;
    const [found] = await this.#run(
      sql`SELECT ${columns} FROM catalog_body b CROSS JOIN catalog_row USING (number) WHERE b.id = ${idSql(id)}`,
    );
    return (
      found && { id, body: found[0] as Uint8Array, line: found[1] as Uint8Array | undefined, rank, times }
    );
  }
}

function timesOf(columns: SelectedWithTimes): RowTimes {
  return { firstMs: Number(columns[2]), lastMs: Number(columns[3]) };
}
