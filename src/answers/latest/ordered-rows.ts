/**
 * Merges the current rows of the selected contexts. A context is opened only when one of its rows may come next.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { isOwnContext } from "../../core/own-contexts.ts";
import type { ContextInfo } from "../../record/ledger/ledger-api.ts";
import { lanes, type ScannedLedger, type SelectionReader } from "../scan/selection-reader.ts";
import type { Position } from "../scan/tokens.ts";
import type { KeyRow, KeyTable } from "./key-table.ts";

export interface RowSource {
  readonly ledger: ScannedLedger;
  readonly reader: SelectionReader;
  readonly newestFirst: boolean;
  /** The last row of the previous page. */
  readonly after: Position | undefined;
  /** Tells if a row is selected; undefined if its entry must be read for that. Most others are left out before the merge. */
  verdictOn(row: KeyRow): boolean | undefined;
  /** Returns undefined for a context that is passed over. */
  open(context: ContextInfo): Promise<KeyTable | undefined>;
}

interface Cursor {
  readonly row: KeyRow;
  readonly rest: Iterator<KeyRow, void>;
}

const batchRowsMax = 256;
const passedRowsMax = 32;
const recentContexts = 256;
const contextBytes = 500;

/** Yields the rows in batches. */
export async function* orderedRows(source: RowSource): AsyncGenerator<KeyRow[], void> {
  const compare = source.newestFirst ? byTime : byContext;
  /** The next one last. */
  const cursors: Cursor[] = [];
  const advance = (rest: Cursor["rest"]): void => {
    const row = rest.next().value;
    if (row === undefined) return;
    const at = firstIndexWhere(cursors.length, (index) => compare(cursors[index]?.row ?? row, row) < 0);
    cursors.splice(at, 0, { row, rest });
  };
  function* rowsBefore(bound?: Position): Generator<KeyRow[], void> {
    const batch: KeyRow[] = [];
    for (let next; (next = cursors.at(-1)) && (bound === undefined || compare(next.row, bound) < 0);) {
      cursors.pop();
      advance(next.rest);
      if (batch.push(next.row) === batchRowsMax) yield batch.splice(0);
    }
    yield batch;
  }
  for await (const contexts of (source.newestFirst ? contextsByTime : contextsById)(source))
    for (let first = 0; first < contexts.length; first += lanes) {
      const group = contexts.slice(first, first + lanes);
      yield* rowsBefore(group.map(headOf)[0]);
      // A merge by time keeps its tables to the end, even those that the server drops.
      if (!source.newestFirst) source.reader.slot.hold("steps", 0);
      for (const table of await Promise.all(group.map((context) => source.open(context))))
        if (table) advance(rowsOf(table, source));
    }
  yield* rowsBefore();
}

/** Begins with the context in which the previous page ended. */
async function* contextsById({
  ledger,
  reader,
  after,
}: RowSource): AsyncGenerator<readonly ContextInfo[], void> {
  if (after === undefined || !reader.selection.contexts.isPrefix) return yield* reader.contexts();
  const { contexts } = await ledger.list({ prefix: after.contextId, startAfter: "", limit: 1 });
  yield contexts.filter(({ contextId }) => contextId === after.contextId);
  yield* reader.contexts(after.contextId);
}

/** Of many contexts, the recent ones mostly fill the page. Further pages of that list would miss a context that changes meanwhile. */
async function* contextsByTime({ ledger, reader }: RowSource): AsyncGenerator<readonly ContextInfo[], void> {
  const listed: ContextInfo[] = [];
  let recent: readonly ContextInfo[] | undefined;
  for await (const page of reader.contexts()) {
    for (const context of page) listed.push(context);
    reader.slot.hold("contexts", listed.length * contextBytes);
    if (recent !== undefined || listed.length <= recentContexts) continue;
    const prefix = reader.selection.contexts.id;
    const { contexts, unanswered = [] } = await ledger.listRecent({
      prefix,
      before: undefined,
      limit: recentContexts,
    });
    // Without the list of a node, these may not be the most recent ones.
    yield (recent =
      unanswered.length > 0 ? [] : contexts.filter(({ contextId }) => !isOwnContext(contextId)));
  }
  const opened = new Set(recent?.map(({ contextId }) => contextId));
  yield listed.filter(({ contextId }) => !opened.has(contextId)).sort((a, b) => byTime(headOf(a), headOf(b)));
}

/** Yields the rows that are current at its first step, even if another call moves the table on. */
function* rowsOf({ rows, through }: KeyTable, source: RowSource): Generator<KeyRow, void> {
  const { newestFirst, after } = source;
  const [compare, count] = [newestFirst ? byTime : byContext, rows.length];
  const rowAt = (index: number): KeyRow | undefined => rows[newestFirst ? count - 1 - index : index];
  const first = after ? firstIndexWhere(count, (index) => compare(rowAt(index) ?? after, after) > 0) : 0;
  for (let index = first, passed = 0; index < count; index += 1) {
    const row = rowAt(index);
    if (row === undefined || row.endedAt <= through) continue;
    // Some rows come in any case, so that a batch ends and the call can pause.
    if ((passed += 1) % passedRowsMax === 0 || source.verdictOn(row) !== false) yield row;
  }
}

function headOf({ contextId, head }: ContextInfo): Position {
  return { contextId, timeNs: head.appendedAtNs, sequence: head.latest };
}

export function byContext(a: Position, b: Position): number {
  return a.contextId === b.contextId ? a.sequence - b.sequence : compareCodePoints(a.contextId, b.contextId);
}

export function byTime(a: Position, b: Position): number {
  return a.timeNs === b.timeNs ? byContext(b, a) : a.timeNs > b.timeNs ? -1 : 1;
}
