/**
 * A catalog of made-up rows, for reports on more conversations than a test can store.
 *
 * @module
 */

import type { CatalogView } from "../../src/indexes/catalog/catalog-port.ts";
import { noneBehind } from "../../src/indexes/catalog/rows-behind.ts";
import { pagesOf } from "../../src/indexes/catalog/pages.ts";
import { emptyRow } from "../../src/indexes/catalog/read-row.ts";
import type { ListedRow } from "../../src/readers/rows/row.ts";
import type { ScanCall } from "../../src/answers/scan/scan.ts";
import type { StepRow } from "../../src/readers/rows/step-rows.ts";
import { catalogWorld } from "../catalog/catalog-world.ts";

export const noonMs = Date.parse("2026-03-14T12:00:00Z");

export function step(kind: StepRow["kind"], afterMs: number, values: Partial<StepRow> = {}): StepRow {
  return {
    kind,
    status: "ok",
    timeMs: noonMs + afterMs,
    restNs: 0,
    isRoutine: false,
    marks: [],
    ...values,
  } as StepRow;
}

/** The id of each row is its number. */
export function callWithRows(count: number, valuesAt: (at: number) => Partial<ListedRow>): ScanCall {
  const rowAt = (at: number): ListedRow => ({
    ...emptyRow("conversation", String(at)),
    source: "plain",
    ...valuesAt(at),
  });
  const rows: CatalogView["listedRows"] = ({ after, limit }) => {
    const from = Number(after?.id ?? -1) + 1;
    const end = Math.min(from + limit, count);
    const page = Array.from({ length: end - from }, (_, at) => ({ row: rowAt(from + at), rank: 0n }));
    return Promise.resolve({
      rows: page,
      next: end === count ? undefined : { id: String(end - 1), rank: 0n },
    });
  };
  const rowsOf: CatalogView["listedRowsOf"] = (ids) => Promise.resolve(ids.map(Number).map(rowAt));
  const view: CatalogView = {
    kind: "view",
    readsAll: true,
    behind: noneBehind,
    rows,
    async *pages(query) {
      for await (const page of pagesOf((after) => rows({ ...query, after }), query.after))
        yield page.rows.map(({ row }) => row);
    },
    listedRows: rows,
    rowsOf,
    listedRowsOf: rowsOf,
    listedRowsWith: rowsOf,
    rowsAround: rowsOf,
    pagesWithOrigins: () => {
      throw new Error("these rows are not listed");
    },
    tally: () => Promise.resolve([]),
  };
  const call = catalogWorld().call();
  return { ...call, catalog: { ...call.catalog, view: () => Promise.resolve(view) } };
}

export function callWith(...rows: Partial<ListedRow>[]): ScanCall {
  return callWithRows(rows.length, (at) => rows[at] ?? {});
}
