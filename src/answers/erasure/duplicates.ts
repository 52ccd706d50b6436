/**
 * Finds the conversations that have a second record of a chat's calls, such as the traces of a gateway.
 *
 * @module
 */

import type { CatalogView } from "../../indexes/catalog/catalog-port.ts";
import { LiveOverlaps } from "../../indexes/catalog/live-overlaps.ts";
import { openRows } from "../../indexes/catalog/row-source.ts";
import { hasTextIn, sentPrefixOf } from "../../readers/overlaps/telling.ts";
import type { Row } from "../../readers/rows/row.ts";
import type { ConversationCall } from "../conversation-call.ts";
import { ScanReader } from "../scan-reader.ts";
import type { Start } from "./plan.ts";

const catalogWaitMs = 2000;

/** Returns those with text, by the id of the conversation whose calls they have. Rejects with LedgerError. */
export async function duplicatesOf(
  call: ConversationCall,
  halves: readonly Start[],
): Promise<Map<string, string[]>> {
  using reader = new ScanReader(call);
  const reading = { ...reader.slot.reading, ledger: call.ledger };
  const viewOf = async (prefix: string): Promise<CatalogView | undefined> => {
    const request = { prefix, by: "main", waitMs: catalogWaitMs, onBacklog: "read-entries" } as const;
    return (await openRows(reading, call.catalog, request)).view;
  };
  const ids = halves.map(({ id }) => id);
  const traced = halves.filter(({ source }) => source === "otel");
  let view: CatalogView | undefined;
  for (const prefix of new Set(traced.map(({ id }) => `${sentPrefixOf(id)}traces/`)))
    view = await viewOf(prefix);
  // Behind a backlog of traces, the rows that are stored already tell most.
  view ??= await viewOf(ids[0] ?? "");
  const rows = await (view?.rowsAround(ids) ?? new LiveOverlaps(reading).around(ids));
  const withText = new Set(rows.filter(hasTextIn).map(({ id }) => id));
  const found = new Map(ids.map((id) => [id, new Set<string>()]));
  for (const [one, other] of rows.flatMap(pairsOf)) if (withText.has(other)) found.get(one)?.add(other);
  return new Map(Array.from(found, ([id, others]) => [id, [...others].sort()]));
}

/** Only the conversation whose sums change has the overlap. */
function pairsOf({ id, overlaps = [] }: Row): (readonly [string, string])[] {
  return overlaps
    .filter(({ isSameCall }) => isSameCall)
    .flatMap((other) => [[id, other.id] as const, [other.id, id] as const]);
}
