import { readFailure } from "../../client/failure.ts";
import type { LedgerClient } from "../../client/ledger-client.ts";
import { quote } from "../../core/errors.ts";
import type { ContextIndexes } from "./context-index.ts";
import type { ImportedEntry } from "./entry-maker.ts";
import { isLongId } from "../../conversations/formats/plain/import.ts";
import type { RecordKind } from "../../conversations/formats/import-shape.ts";
import { StoredRecords } from "./stored-records.ts";

/** Appends the records of one input that the ledger does not have. */
export class RecordWriter {
  /** What the user should know afterwards, by the name of the notice. Each tells of its first context. */
  readonly notices = new Map<string, string>();
  readonly #client: Pick<LedgerClient, "putBatch">;
  readonly #indexes: ContextIndexes;
  /** Undefined for a context that the caller may not read. */
  readonly #stored = new Map<string, StoredRecords | undefined>();

  constructor(client: Pick<LedgerClient, "putBatch">, indexes: ContextIndexes) {
    this.#client = client;
    this.#indexes = indexes;
  }

  /** Returns how many entries were new. Calls for one context must not overlap. */
  async write(contextId: string, entries: readonly ImportedEntry[], signal: AbortSignal): Promise<number> {
    const kind = entries.find((entry) => entry.kind !== undefined)?.kind;
    if (kind !== undefined && !this.#stored.has(contextId))
      this.#stored.set(contextId, await this.#load(contextId, kind, signal));
    const stored = this.#stored.get(contextId);
    const values = entries.flatMap((entry) => {
      const idempotencyKey = stored === undefined ? entry.idempotencyKey : this.#keyIfNew(stored, entry);
      const { key, payload, metadata } = entry;
      return idempotencyKey === undefined ? [] : { key, payload, metadata, idempotencyKey };
    });
    const receipts = await this.#client.putBatch(contextId, values, { signal });
    const added = receipts.filter(({ duplicate }) => !duplicate).length;
    if (
      added > 0 &&
      (kind === "record" || kind === "message") &&
      stored?.hasErased === true &&
      stored.hasMoved
    )
      this.#tell(
        "moved",
        `${quote(contextId)} has erased entries, and the records have moved since their import; check that no erased one was added again`,
      );
    return added;
  }

  #keyIfNew(stored: StoredRecords, entry: ImportedEntry): string | undefined {
    const verdict = stored.judge(entry);
    if (verdict === "erased")
      this.#tell(
        "erased",
        `records that stand in the place of erased entries are not imported, as in ${quote(entry.contextId)}`,
      );
    if (verdict === "moved" && entry.kind === "record" && !isLongId(entry.recordId ?? ""))
      this.#tell(
        "repeated",
        `records that equal stored ones with their id are not added again, such as ${quote(entry.recordId ?? "")} in ${quote(entry.contextId)}; ` +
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
      return new StoredRecords(await this.#indexes.read(contextId, kind, signal));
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
