import { readFailure } from "../../client/failure.ts";
import { quote } from "../../core/errors.ts";
import type { ContextIndexes } from "./context-index.ts";
import type { ImportedEntry } from "./entry-maker.ts";
import type { Finding } from "./erased/erasure-finder.ts";
import type { LineFilter } from "./erased/line-filter.ts";
import { isLongId } from "../../readers/formats/plain/import.ts";
import type { RecordKind } from "../../readers/formats/import-shape.ts";
import { userIn } from "../../readers/formats/message-of.ts";
import { parseJson } from "../../readers/formats/values.ts";
import type { RedactingAppender } from "./secrets/redacting-appender.ts";
import { StoredRecords } from "./stored-records.ts";

type FindErasures = (contextId: string) => Promise<Finding>;

/** Appends the records of one input that the ledger does not have. */
export class RecordWriter {
  /** What the user should know afterwards, by the name of the notice. Each tells of its first context. */
  readonly notices = new Map<string, string>();
  readonly #appender: RedactingAppender;
  readonly #indexes: ContextIndexes;
  /** Undefined for a context that the caller may not read. */
  readonly #stored = new Map<string, StoredRecords | undefined>();
  readonly #findErasures: FindErasures | undefined;
  readonly #findings = new Map<string, Promise<Finding>>();

  /** `findErasures` is undefined for an input that can be read only once. */
  constructor(appender: RedactingAppender, indexes: ContextIndexes, findErasures?: FindErasures) {
    this.#findErasures = findErasures;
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
    const added = await this.#appender.append(contextId, values, signal);
    if (stored !== undefined) this.#checkSamePerson(contextId, stored, entries, added);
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

  /** Two tables may give one id to the chats of different people. */
  #checkSamePerson(
    contextId: string,
    stored: StoredRecords,
    entries: readonly ImportedEntry[],
    added: number,
  ): void {
    const remedy = "if each file counts its own ids, give each its own --prefix";
    const users =
      stored.user === undefined ? [] : entries.flatMap(({ payload }) => userIn(parseJson(payload)) ?? []);
    if (users.some((user) => user !== stored.user))
      this.#tell(
        "other-user",
        `warning: ${quote(contextId)} has the messages of another user already; ${remedy}`,
      );
    else if (
      added > 0 &&
      users.length === 0 &&
      stored.isContinued &&
      entries.some(({ mayShareId }) => mayShareId)
    )
      this.#tell(
        "continued",
        `warning: messages are added to conversations that have others, maybe of other people, such as ${quote(contextId)}; ${remedy}`,
      );
  }

  async #filterOf(contextId: string): Promise<LineFilter | undefined> {
    if (this.#findErasures === undefined) return undefined;
    return (await this.#findings.getOrInsertComputed(contextId, this.#findErasures)).filter;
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
