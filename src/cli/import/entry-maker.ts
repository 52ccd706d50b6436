import { limits } from "../../core/limits.ts";
import type { Fields } from "../../readers/formats/record-fields.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { checkAppend, checkContextId } from "../../core/validate.ts";
import { isLongId } from "../../readers/formats/plain/import.ts";
import type { Draft, RecordKind } from "../../readers/formats/import-shape.ts";
import type { ImportOptions } from "./grammar.ts";
import { type DateOrder, isDayOrMonthFirst, isoTimeOf } from "./source-time.ts";
import { looseName } from "./tables/names.ts";
import { mayBeDuration, rowTimeOf } from "./tables/row-time.ts";

export interface ImportedEntry {
  readonly contextId: string;
  readonly key: string;
  readonly payload: Uint8Array;
  readonly metadata: Record<string, string>;
  readonly idempotencyKey: string;
  /** Set if the idempotency key alone cannot tell whether the record is stored. */
  readonly kind?: RecordKind | undefined;
  /** The id that the record is recognised by. */
  readonly recordId?: string | undefined;
  /** True if only its input and its place there tell whether the record is stored. */
  readonly isKnownByPlace?: boolean;
  /** True for a coding agent's transcript or telemetry, however it is read. */
  readonly isOfAgent?: boolean;
  /** As in `SourceRecord`. */
  readonly formerJson?: string | undefined;
  /** As in `Draft`. */
  readonly otherTimes?: readonly string[] | undefined;
  /** As in `Draft`, unless a flag names one context for all. */
  readonly mayShareId?: boolean;
}

export type NewEntry = Pick<ImportedEntry, "key" | "payload" | "metadata" | "idempotencyKey">;

const idNames = ["id", "uuid", "eventid", "messageid"];
const timeNames = ["time", "timestamp", "createdat", "created", "createtime", "ts", "datetime", "date"];
const startNames = ["starttime", "startedat", "starttimestamp", "startdate", "eventtime"];
const usualIdLengthMax = 1024;
const noPayload = new Uint8Array(0);

/**
 * Completes and checks the entries of one source. An idempotency key is the id of the source and the entry's number within its
 * context. So a second run repeats the keys, equal records have different ones, and the server refuses a record that has changed.
 * Records with ids are first looked for among the stored ones.
 */
export class EntryMaker {
  readonly #sourceId: string;
  readonly #options: ImportOptions;
  readonly #counts = new Map<string, number>();
  readonly #skipped: number;

  /** `skipped` is the number of entries before the first one that is made, in a source with one context. */
  constructor(sourceId: string, options: ImportOptions, skipped = 0) {
    this.#skipped = skipped;
    this.#sourceId = sourceId;
    this.#options = options;
  }

  /** Throws an Error if a field is missing, or the server would refuse the entry. */
  make(draft: Draft, formerJson?: string, isOfAgent: boolean = false, dateOrder?: DateOrder): ImportedEntry {
    const { key: givenKey, keyField, keyPrefix = "" } = this.#options;
    const contextId = contextIdOf(draft, this.#options);
    const key =
      keyPrefix +
      (keyField === undefined ? (givenKey ?? draft.key) : fieldOf(draft, keyField, "--key-field"));
    const metadata = this.#metadataOf(draft, dateOrder);
    const number = (this.#counts.get(contextId) ?? 0) + 1;
    const idempotencyKey = placeKey(this.#sourceId, this.#skipped + number);
    checkContextId(contextId);
    checkAppend({
      key,
      payload: noPayload,
      metadata: Object.entries(metadata),
      idempotencyKey,
      receivedLamport: 0n,
    });
    // A part of a string would keep its whole chunk of the input in memory.
    this.#counts.set(number === 1 ? Buffer.from(contextId).toString() : contextId, number);
    const recordId = this.#recordIdOf(draft, metadata["id"]);
    const kind = this.#kindOf(draft, recordId, metadata["time"], formerJson);
    return {
      contextId,
      key,
      payload: draft.payload,
      metadata,
      idempotencyKey,
      kind,
      recordId,
      isKnownByPlace:
        recordId === undefined && draft.kind !== "transcript" && kind !== "table" && kind !== "chat",
      isOfAgent: isOfAgent || draft.kind === "transcript",
      formerJson,
      otherTimes: draft.otherTimes,
      mayShareId: this.#mayShareId(draft),
    };
  }

  /** Leaves the place of a record unused, so that later ones keep the keys under which an earlier version stored them. */
  skip(draft: Draft): void {
    const contextId = unlessThrown(() => contextIdOf(draft, this.#options)) ?? "";
    const count = this.#counts.get(contextId);
    if (count !== undefined) this.#counts.set(contextId, count + 1);
  }

  /** Returns the texts that may be the time of a record, the likeliest first. */
  timeTextsOf(draft: Draft): string[] {
    const { timeField, ignoreField = [] } = this.#options;
    if (draft.hasOwnTime === true) return [];
    if (timeField === undefined) {
      const ignored = ignoreField.map(looseName);
      return [timeNames, startNames].flatMap((names) =>
        usualTimes(draft, ignored.length === 0 ? names : names.filter((name) => !ignored.includes(name))),
      );
    }
    const text = draft.fields.text(timeField) ?? draft.outer?.text(timeField);
    return text === undefined ? [] : [text];
  }

  #mayShareId(draft: Draft): boolean {
    return draft.mayShareId === true && this.#options.context === undefined;
  }

  /** Many files count their ids from 1. With `--source`, the user says which files are the same. */
  #recordIdOf({ kind }: Draft, id: string | undefined): string | undefined {
    const isLocal = kind === "record" && this.#options.source !== undefined && !isLongId(id ?? "");
    return isLocal ? undefined : id;
  }

  #kindOf(
    draft: Draft,
    id: string | undefined,
    time: string | undefined,
    formerJson: string | undefined,
  ): RecordKind | undefined {
    const { kind } = draft;
    if (kind === "table" || (kind === "message" && this.#mayShareId(draft))) return kind;
    const hasOwnContext = (this.#options.context ?? this.#options.contextField) === undefined;
    if ((kind === "chat" || kind === "transcript") && hasOwnContext) return kind;
    if (id === undefined && kind !== "transcript" && this.#options.merge === true)
      return kind === "message" && this.#options.context === undefined ? kind : "record";
    // Earlier versions stored some records with other cells or another time, so the server would refuse them as changed.
    const hasNewTime = (): boolean =>
      time !== undefined &&
      (usualTimes(draft, timeNames).some(
        (text) => isDayOrMonthFirst(text) || isoTimeOf(text) === undefined,
      ) ||
        usualTimes(draft, startNames).length > 0);
    if (id === undefined && formerJson === undefined && !hasNewTime()) return undefined;
    return kind === "chat" ? "message" : kind === "transcript" ? "record" : kind;
  }

  #metadataOf(draft: Draft, dateOrder: DateOrder | undefined): Record<string, string> {
    const { idField } = this.#options;
    const id =
      idField === undefined
        ? draft.fields.usual(idNames).find(({ length }) => length <= usualIdLengthMax)
        : draft.fields.text(idField);
    if (idField !== undefined) this.#checkFirst(draft, idField, "--id-field");
    const time = draft.hasOwnTime === true ? undefined : this.#timeOf(draft, dateOrder);
    const metadata = { ...draft.metadata };
    const hasRoom = (): boolean => Object.keys(metadata).length < limits.metadataPairsMax;
    if (time !== undefined && hasRoom()) metadata["time"] ??= time;
    if (id !== undefined && hasRoom()) metadata["id"] ??= id;
    return metadata;
  }

  #timeOf(draft: Draft, dateOrder: DateOrder | undefined): string | undefined {
    const { timeField } = this.#options;
    if (timeField !== undefined) this.#checkFirst(draft, timeField, "--time-field");
    return this.timeTextsOf(draft)
      .values()
      .map((text) => rowTimeOf(text, dateOrder))
      .find((iso) => iso !== undefined);
  }

  /** Later records may lack an id or a time. If the first does, the flag is probably misspelled. */
  #checkFirst(draft: Draft, path: string, flag: string): void {
    if (this.#counts.size === 0 && !draft.fields.members.has(path)) fieldOf(draft, path, flag);
  }
}

/** Throws an Error if neither the record nor a flag gives a context. */
export function contextIdOf(draft: Draft, { context, contextField, prefix }: ImportOptions): string {
  const chosen = contextField === undefined ? context : fieldOf(draft, contextField, "--context-field");
  if (chosen !== undefined) return (prefix ?? "") + chosen;
  if (draft.context === undefined)
    throw new Error("the record has no context; give --context CTX or --context-field FIELD");
  return (prefix ?? draft.prefix) + draft.context;
}

/** Returns the idempotency key of a source's entry, by its number within its context. */
export function placeKey(sourceId: string, number: number): string {
  return `import:${sourceId}:${number}`;
}

function usualTimes({ fields, outer }: Draft, names: readonly string[]): string[] {
  const isTime = (each: Fields, text: string): boolean =>
    !mayBeDuration("", text) || each.usual(names.filter((name) => !mayBeDuration(name, text))).includes(text);
  return [fields, outer].flatMap((each) => each?.usual(names).filter((text) => isTime(each, text)) ?? []);
}

function fieldOf({ fields, outer }: Draft, path: string, flag: string): string {
  return fields.text(path) ?? outer?.text(path) ?? fields.required(path, flag);
}
