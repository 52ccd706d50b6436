/**
 * Finds the conversations that have a second record of a chat's calls, such as the traces of a gateway.
 *
 * @module
 */

import type { CatalogView, TraceNarrowing } from "../../../indexes/catalog/catalog-port.ts";
import { LiveOverlaps } from "../../../indexes/catalog/live-overlaps.ts";
import { openRows } from "../../../indexes/catalog/row-source.ts";
import { hasTextIn, sentPrefixOf, tellingOf } from "../../../readers/overlaps/telling.ts";
import type { Row } from "../../../readers/rows/row.ts";
import { idMarkOf, looksRandom } from "../../../readers/twins/step-marks.ts";
import type { ConversationCall } from "../../conversation-call.ts";
import { ScanReader } from "../../scan-reader.ts";
import type { NewEntries } from "./new-entries.ts";
import type { Plan } from "../model/chat.ts";

const waitMs = 2000;

/**
 * Returns those with text. For a user it waits for every row that may be one,
 * whatever its prefix. Rejects with LedgerError.
 */
export async function duplicatesOf(
  call: ConversationCall,
  newEntries: NewEntries,
  conversations: readonly Plan[],
  isOfUser: boolean,
): Promise<Set<string>> {
  using reader = new ScanReader(call);
  const reading = { ...reader.slot.reading, ledger: call.ledger };
  const ids = conversations.map(({ id }) => id);
  const traced = conversations.filter(({ source }) => source === "otel");
  const giveWay = async (): Promise<void> => await reading.pause();
  const rowsAround = async (traces: TraceNarrowing | undefined): Promise<Row[] | undefined> => {
    const request = { by: "main", traces, waitMs } as const;
    const viewOf = async (prefix: string): Promise<CatalogView | undefined> =>
      (await openRows(reading, call.catalog, { ...request, prefix, onBacklog: "read-entries" })).view;
    let view = isOfUser
      ? (await openRows(reading, call.catalog, { ...request, prefix: "", onBacklog: "wait", giveWay })).view
      : undefined;
    if (view === undefined)
      for (const prefix of new Set(traced.map(({ id }) => `${sentPrefixOf(id)}traces/`)))
        view = await viewOf(prefix);
    // Behind a backlog of traces, the rows that are stored already tell most.
    view ??= await viewOf(ids[0] ?? "");
    return await view?.rowsAround(ids);
  };
  // Two conversations with ids share a call only by its response id.
  const responseIds = traced
    .flatMap(({ parts }) => parts.flatMap((part) => part.responseIds ?? []))
    .filter(looksRandom);
  const unrelatedAmong: TraceNarrowing["unrelatedAmong"] = (traceIds) =>
    newEntries.unrelatedAmong(traceIds, responseIds);
  let rows = await rowsAround({ ids, unrelatedAmong });
  if (isOfUser && rows?.some((row) => ids.includes(row.id) && mayBeInStoredChat(row)))
    rows = (await rowsAround(undefined)) ?? rows;
  else if (rows?.some((row) => ids.includes(row.id) && !isFoundBy(responseIds, row)))
    rows = (await rowsAround({ ids, unrelatedAmong: async () => new Set() })) ?? rows;
  else if (rows?.some(({ id }) => !ids.includes(id)))
    rows = (await rowsAround({ ids: rows.map(({ id }) => id), unrelatedAmong })) ?? rows;
  rows ??= await new LiveOverlaps(reading).around(ids);
  const withText = new Set(rows.filter(hasTextIn).map(({ id }) => id));
  const own = new Set(ids);
  // Only the conversation whose sums change has the overlap.
  const found = rows.flatMap(({ id, overlaps = [] }) =>
    overlaps.flatMap((other) => (other.isSameCall ? [own.has(id) && other.id, own.has(other.id) && id] : [])),
  );
  return withText.intersection(new Set(found));
}

/** A trace that names no conversation shares a call with any stored chat that has its response id. */
function mayBeInStoredChat(row: Row): boolean {
  const telling = tellingOf(row);
  return telling?.side === "lone" && [...telling.calls.values()].flat().some(({ id }) => id !== undefined);
}

/** Tells if a conversation with an id must have one of the response ids to share a call with the row. */
function isFoundBy(responseIds: readonly string[], row: Row): boolean {
  const telling = tellingOf(row);
  if (telling === undefined || telling.side === "stored") return true;
  const marks = new Set(responseIds.map((id) => idMarkOf("model", id)));
  const calls = [...telling.calls.values()].flat();
  return calls.every(({ id, layer }) => layer !== "inner" && (id === undefined || marks.has(id)));
}
