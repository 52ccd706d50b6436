import type { NewRow } from "../../src/record/ledger/store-port.ts";
import { EntryWriter } from "../../src/record/store/entries/entry-writer.ts";
import type { OpenWriter } from "./open-writer.ts";
import { sampleLoad } from "./sample-rows.ts";

/** Moves the entries of a log to the table `block`, where releases up to 0.6.0 stored all that they loaded or copied. */
export function moveToBlocks({ db, writer: { heap } }: Pick<OpenWriter, "db" | "writer">, log: number): void {
  db.transaction(() => new EntryWriter(db, heap.remover, heap.placer).unpackAfter(log, 0))();
  while (heap.step());
}

/** Creates a context whose entries are in the table `block`. */
export function loadIntoBlocks(open: OpenWriter, contextId: string, rows: readonly NewRow[]): void {
  for (const commit of sampleLoad(contextId, rows)) open.commit(commit);
  moveToBlocks(open, rows[0]?.log ?? 0);
}
