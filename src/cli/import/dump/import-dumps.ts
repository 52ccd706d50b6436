/**
 * Imports dumps as copies of their contexts. Every entry keeps its sequence, time, id and author, so whatever names a sequence stays
 * right, in any layout. All dumps are read and compared with the ledger before the first context is loaded.
 *
 * @module
 */

import { readFailure } from "../../../client/failure.ts";
import { quote } from "../../../core/errors.ts";
import { loadHasher } from "../../../hash/load-hasher.ts";
import type { Draft } from "../../../readers/formats/import-shape.ts";
import { pointedTrace, pointerPayloadOf, traceOfService } from "../../../readers/formats/otel/pointers.ts";
import { frameworkOf } from "../../../readers/formats/recognise.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import { erasuresOfJson } from "../../dumped-erasures.ts";
import { CollisionError } from "../check/target-check.ts";
import type { ImportedEntry } from "../entry-maker.ts";
import { explainReadFault, type ImportRun, tell, withRecognized } from "../import-source.ts";
import { readEntries } from "../read-entries.ts";
import type { Source } from "../source.ts";
import { CauseLinker } from "./causes.ts";
import { appendRemedy, type ContextCopy, refusal } from "./context-copy.ts";
import { CopyTable } from "./copy-table.ts";
import { DumpReader } from "./dumped-entry.ts";
import { fillGaps } from "./gaps.ts";
import { loadCopy } from "./load-copy.ts";
import { PartCheck, splitLargeValues } from "./split-values.ts";
import { adoptStored } from "./stored-copy.ts";
import { removeErased } from "./told-erasures.ts";

const lanes = 8;

/** Adds to the totals also if it fails. */
export async function importDumps(run: ImportRun, sources: Iterable<Source>): Promise<void> {
  using table = new CopyTable();
  const importer = new DumpImporter(run, table);
  for (const source of sources) await importer.read(source);
  await importer.copy().catch(async (error: unknown) => {
    if (readFailure(error).code === "PERMISSION_DENIED")
      await tell(run, "dump-scopes", `importing a dump needs the scopes read and load; ${appendRemedy}`);
    throw error;
  });
}

class DumpImporter {
  readonly #run: ImportRun;
  readonly #table: CopyTable;
  readonly #copies = new Map<string, ContextCopy>();
  readonly #parts = new PartCheck();
  /** The numbers of replaced secrets, by context and sequence. */
  readonly #secrets = new Map<string, Map<number, number>>();

  constructor(run: ImportRun, table: CopyTable) {
    this.#run = run;
    this.#table = table;
  }

  async read(source: Source): Promise<void> {
    const run = this.#run;
    const reader = new DumpReader();
    await withRecognized(run, source, async (recognized) => {
      if (recognized === undefined || "telemetryShape" in recognized) return;
      await readEntries(run, recognized, {
        isDone: () => false,
        take: (entry, draft, line) => {
          this.#add(reader, entry, draft);
          run.report.addEntry(entry, draft, source.label, line);
        },
      });
    }).catch((error: unknown) => {
      run.session.signal.throwIfAborted();
      throw error instanceof Error && error.cause instanceof CollisionError
        ? error.cause
        : explainReadFault(source, error);
    });
    run.session.signal.throwIfAborted();
  }

  async copy(): Promise<void> {
    const [run, table, copies] = [this.#run, this.#table, [...this.#copies.values()]];
    const { session, options, totals } = run;
    const hasher = await loadHasher();
    for (const copy of copies) {
      removeErased(table, copy);
      await splitLargeValues(table, copy);
    }
    await inLanes(copies, lanes, (copy) => adoptStored(session, table, copy));
    const withGaps = copies.filter((copy) => fillGaps(table, copy, hasher) > 0);
    const linker = new CauseLinker(session, table, options.prefix ?? "");
    await linker.link(copies, hasher);
    await inLanes(copies, lanes, async ({ contextId, entries, present, storedThrough }) => {
      const isNew = table.row(contextId, storedThrough + 1) !== undefined;
      if (isNew && options.dryRun !== true) {
        await loadCopy(session, table, contextId, hasher);
        for (const [sequence, count] of this.#secrets.get(contextId) ?? [])
          if (sequence > storedThrough) run.appender.countReplaced(count);
      }
      const known = options.dryRun === true ? 0 : present;
      totals.added += entries - known;
      totals.present += known;
      totals.contexts.add(contextId);
    });
    if (withGaps[0] !== undefined)
      await tell(
        run,
        "gaps",
        `entries that the dump lacks count as erased, as in ${quote(withGaps[0].contextId)}`,
      );
    if (linker.firstMissing !== undefined)
      await tell(
        run,
        "missing-causes",
        `causes that neither the dump nor the ledger has stay missing, such as ${quote(linker.firstMissing)}`,
      );
  }

  #add(reader: DumpReader, imported: ImportedEntry, draft: Draft): void {
    const { idField, timeField, prefix = "" } = this.#run.options;
    const { sent, secretCount } = this.#run.appender.prepare(imported);
    // The copy has the id and the time itself.
    const metadata = (idField ?? timeField) === undefined ? draft.metadata : sent.metadata;
    const copy = this.#copyOf(imported.contextId, draft.context ?? imported.contextId);
    const { contextId, sourceId } = copy;
    // A pointer names its trace by the context id, which gets the prefix too.
    const trace = prefix ? (pointedTrace(sourceId, sent) ?? traceOfService(sourceId, sent)) : undefined;
    const payload = trace === undefined ? sent.payload : pointerPayloadOf(prefix + trace);
    const entry = reader.read(draft.fields, { ...sent, payload, metadata });
    const erasures = draft.fields.members.get("erasures");
    for (const erasure of erasures === undefined ? [] : erasuresOfJson(erasures))
      (copy.erasures ??= new Map()).set(erasure.sequence, erasure);
    const earlier = entry.sequence > copy.last ? undefined : this.#table.entry(contextId, entry.sequence);
    if (earlier?.id === entry.id) return;
    if (earlier !== undefined)
      throw refusal(
        contextId,
        `has two different entries with the sequence ${entry.sequence}`,
        "import each dump under a --prefix of its own",
      );
    this.#parts.add(contextId, entry);
    this.#table.put(contextId, entry);
    if (entry.causes.length > 0) {
      const causes = entry.causes.map(({ contentHash, ...place }) => ({
        ...place,
        hash: contentHash?.toHex(),
      }));
      this.#table.addEffect(contextId, entry, causes);
    }
    if (secretCount > 0) this.#secrets.getOrInsert(contextId, new Map()).set(entry.sequence, secretCount);
    copy.isLangGraphThread ||= frameworkOf(imported) === "langgraph";
    copy.entries += 1;
    copy.last = Math.max(copy.last, entry.sequence);
  }

  #copyOf(contextId: string, sourceId: string): ContextCopy {
    const known = this.#copies.get(contextId);
    if (known?.sourceId === sourceId) return known;
    if (known !== undefined)
      throw refusal(
        contextId,
        `would get the entries of both ${quote(known.sourceId)} and ${quote(sourceId)}`,
        `give --prefix, which keeps them apart; or, ${appendRemedy}`,
      );
    // A part of a string would keep its whole chunk of the input in memory.
    const ids = { contextId: Buffer.from(contextId).toString(), sourceId: Buffer.from(sourceId).toString() };
    const copy = { ...ids, entries: 0, last: 0, present: 0, storedThrough: 0, isLangGraphThread: false };
    this.#copies.set(copy.contextId, copy);
    return copy;
  }
}
