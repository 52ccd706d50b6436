import { readFailure } from "../../client/failure.ts";
import { quote } from "../../core/errors.ts";
import type { ContextIndexes } from "./context-index.ts";
import type { ImportedEntry } from "./entry-maker.ts";
import type { Finding } from "./erased/erasure-finder.ts";
import type { LineFilter } from "./erased/line-filter.ts";
import { isLongId } from "../../readers/formats/plain/import.ts";
import type { RecordKind } from "../../readers/formats/import-shape.ts";
import type { RedactingAppender } from "./secrets/redacting-appender.ts";
import { StoredRecords } from "./stored-records.ts";

export interface WritingOptions {
  /** Undefined for an input that can be read only once. */
  readonly findErasures?: ((contextId: string) => Promise<Finding>) | undefined;
  /** Returns how many entries the input has for a context, if that is known. */
  readonly countOf?: (contextId: string) => number | undefined;
  /** As in `StoredRecords`. */
  readonly merges?: boolean | undefined;
}

/** Appends the records of one input that the ledger does not have. */
export class RecordWriter {
  /** What the user should know afterwards, by the name of the notice. Each tells of its first context. */
  readonly notices = new Map<string, string>();
  readonly #appender: RedactingAppender;
  readonly #indexes: ContextIndexes;
  /** Undefined for a context that the caller may not read. */
  readonly #stored = new Map<string, StoredRecords | undefined>();
  /** The number of entries that are still to come, by context. After the last, its stored records are dropped. */
  readonly #left = new Map<string, number>();
  readonly #options: WritingOptions;
  readonly #findings = new Map<string, Promise<Finding>>();

  constructor(appender: RedactingAppender, indexes: ContextIndexes, options: WritingOptions = {}) {
    this.#options = options;
    this.#appender = appender;
    this.#indexes = indexes;
  }

  /** The contexts of the transcripts that were read from a file, and that the caller may read. */
  get transcripts(): Iterable<string> {
    return this.#findings.keys();
  }

  /** Returns how many entries were new. Calls for one context must not overlap. */
  async write(contextId: string, entries: readonly ImportedEntry[], signal: AbortSignal): Promise<number> {
    const kind = entries.find((entry) => entry.kind !== undefined)?.kind;
    if (kind !== undefined && !this.#stored.has(contextId))
      this.#stored.set(contextId, await this.#load(contextId, kind, signal));
    const stored = this.#stored.get(contextId);
    const filter =
      kind === "transcript" && stored !== undefined ? await this.#filterOf(contextId) : undefined;
    const values = entries.flatMap((entry) => {
      const idempotencyKey =
        stored === undefined
          ? entry.idempotencyKey
          : this.#keyIfNew(stored, filter?.withSafeKey(entry) ?? entry);
      if (idempotencyKey === undefined) return [];
      const { payload, metadata } = filter?.apply(entry) ?? entry;
      if (payload !== entry.payload)
        this.#tell(
          "withheld",
          `lines that may repeat erased entries are stored without that text, as in ${quote(contextId)}`,
        );
      return { ...entry, payload, metadata, idempotencyKey };
    });
    this.#countDown(contextId, entries.length);
    return await this.#appender.append(contextId, values, signal);
  }

  #countDown(contextId: string, count: number): void {
    const left = (this.#left.get(contextId) ?? this.#options.countOf?.(contextId) ?? Infinity) - count;
    if (left <= 0) {
      this.#left.delete(contextId);
      this.#stored.delete(contextId);
    } else if (left < Infinity) this.#left.set(contextId, left);
  }

  async #filterOf(contextId: string): Promise<LineFilter | undefined> {
    const { findErasures } = this.#options;
    return findErasures && (await this.#findings.getOrInsertComputed(contextId, findErasures)).filter;
  }

  #keyIfNew(stored: StoredRecords, entry: ImportedEntry): string | undefined {
    const verdict = stored.judge(entry);
    if (verdict === "erased")
      this.#tell(
        "erased",
        `records that stand in the place of erased entries are not imported, as in ${quote(entry.contextId)}`,
      );
    if (
      verdict === "moved" &&
      entry.kind === "record" &&
      entry.recordId !== undefined &&
      !isLongId(entry.recordId)
    )
      this.#tell(
        "repeated",
        `records that equal stored ones with their id are not added again, such as ${quote(entry.recordId)} in ${quote(entry.contextId)}; ` +
          "if each file counts its own ids, give each its own --source NAME",
      );
    if (typeof verdict === "string") return undefined;
    if (verdict.isChanged)
      this.#tell(
        "changed",
        `records that differ from the stored ones with their id are added, such as ${quote(entry.metadata["id"] ?? "")} in ${quote(entry.contextId)}`,
      );
    return verdict.idempotencyKey;
  }

  async #load(contextId: string, kind: RecordKind, signal: AbortSignal): Promise<StoredRecords | undefined> {
    try {
      return new StoredRecords(await this.#indexes.read(contextId, kind, signal), 0, this.#options.merges);
    } catch (error) {
      if (readFailure(error).code !== "PERMISSION_DENIED") throw error;
      this.#tell(
        "unread",
        `the token may not read ${quote(contextId)}, so records are recognised by their place in the input, not by their ids`,
      );
      return undefined;
    }
  }

  #tell(notice: string, message: string): void {
    if (!this.notices.has(notice)) this.notices.set(notice, message);
  }
}
