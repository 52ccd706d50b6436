/**
 * Finds the last call of the release before among the chats that the caller may read. Most chats end within one release, so their
 * own calls do not tell what a release has changed.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import type { CallerCatalog } from "../../indexes/catalog/catalog-port.ts";
import { openRows } from "../../indexes/catalog/row-source.ts";
import { serviceOf } from "../../readers/agents.ts";
import type { Row } from "../../readers/rows/row.ts";
import { runTask } from "../../readers/threads/reading-task.ts";
import type { RowPosition } from "../../record/store/catalog-store.ts";
import type { ScanReader } from "../scan-reader.ts";
import type { Changes } from "./previous-call.ts";
import { isOfReleaseBefore, type ReleaseCall, releaseChangesTask } from "./release-call.ts";

interface Candidate {
  readonly id: string;
  /** Of its last call of another release. */
  readonly timeMs: number;
}

const waitMs = 2000;
const rowsPerRead = 200;
const readsMax = 50;
/** A row is read from its entries if the caller may not read all of its contexts, which takes far longer. */
const searchMs = 2000;
/** The chats that are read from their entries. */
const candidatesMax = 5;

/** Returns undefined if it finds no such call, or if the catalog cannot answer. */
export async function changesSinceReleaseBefore(
  reader: ScanReader,
  catalog: CallerCatalog | undefined,
  call: ReleaseCall,
): Promise<Changes | undefined> {
  // A failing catalog, or another chat that is damaged, too large or just erased, must not hide this input.
  const passOver = (error: unknown): undefined => {
    if (reader.slot.signal.aborted || !(error instanceof LedgerError)) throw error;
  };
  for (const { id } of (await candidatesIn(reader, catalog, call).catch(passOver)) ?? []) {
    const question = { contextId: id, call };
    const reading = runTask(releaseChangesTask, reader.reading, id, question, reader.chatHost);
    const changes = await reading.catch(passOver);
    if (changes !== undefined) return changes;
  }
  return undefined;
}

/** The latest first. */
async function candidatesIn(
  reader: ScanReader,
  catalog: CallerCatalog | undefined,
  call: ReleaseCall,
): Promise<Candidate[]> {
  const { view } = await openRows(reader.reading, catalog, {
    prefix: call.tracePrefix,
    by: "main",
    waitMs,
    allowsStale: true,
    acceptsOutdated: true,
    onBacklog: "read-entries",
  });
  if (view === undefined) return [];
  const endMs = reader.slot.ageMs + searchMs;
  const during = { firstMs: 0, lastMs: call.timeMs };
  let candidates: Candidate[] = [];
  let after: RowPosition | undefined;
  for (let reads = 0; reads < readsMax && reader.slot.ageMs < endMs; reads += 1) {
    await reader.slot.pause();
    const { rows, next } = await view.rows({ order: "lastMs", during, after, limit: rowsPerRead });
    candidates = [...candidates, ...rows.flatMap(({ row }) => candidateOf(row, call) ?? [])]
      .sort((one, other) => other.timeMs - one.timeMs)
      .slice(0, candidatesMax);
    // A chat that was resumed lately comes early, although its other release may be long past.
    if (next === undefined || next.rank <= (candidates[0]?.timeMs ?? -1)) break;
    after = next;
  }
  return candidates;
}

function candidateOf(row: Row, call: ReleaseCall): Candidate | undefined {
  if (row.source !== "otel" || serviceOf(row) !== call.service) return undefined;
  const step = row.steps.findLast(
    ({ kind, labels, timeMs }) => kind === "model" && isOfReleaseBefore(call, labels, timeMs),
  );
  return step && { id: row.id, timeMs: step.timeMs };
}
