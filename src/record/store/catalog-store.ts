/**
 * Storage for the catalog, in tables beside those of the ledger. The catalog has no authority: backups and copies leave it out, and it
 * can be emptied at any time.
 *
 * @module
 */

import type { Inheritance } from "../ledger/store-port.ts";

export interface CatalogState {
  /** 0 for a catalog that was never written. Each `write` adds 1, and so does emptying the catalog. */
  readonly version: number;
  /** Empty if the catalog is. */
  readonly manifest: Uint8Array;
  /** False while the store lacks the tables, or is shared with a server that would erase without telling the catalog. */
  readonly isUsable: boolean;
  /** The version has then made a leap. */
  readonly inheritance?: Inheritance;
}

/** Says that a context must be read again. */
export interface StaleMark {
  readonly id: string;
  /** The versions of the catalog at the first and the last change that its row lacks. */
  readonly first: number;
  readonly last: number;
}

export interface WrittenMark extends StaleMark {
  /** Always the same for an id, and in the range of a row's keys. */
  readonly key: number;
}

/** The bits of `RowColumns.flags`. A row without `conversation` only has keys. Unlike `failed`, `errors` includes routine ones. */
export const rowFlags = {
  conversation: 1,
  failed: 2,
  waiting: 4,
  errors: 8,
  feedback: 16,
  flagged: 32,
  /** The whole list has its chat under another half, or not at all. */
  unlisted: 64,
  /** A count must read it: it has unread parts, flags that the joined chat lacks, or no time. */
  unsure: 128,
} as const;

/** The values that select and order rows. All are integers from 0 on. */
export interface RowColumns {
  readonly flags: number;
  /** The last append to a member. */
  readonly updatedAtNs: bigint;
  /** No message or step has an own time outside these, both inclusive. */
  readonly firstMs: number;
  readonly lastMs: number;
  readonly durationMs: number;
  readonly tokens: number;
}

export interface WrittenRow extends RowColumns {
  readonly id: string;
  /** Distinct integers from 0 to below 2^47. */
  readonly keys: readonly number[];
  /** Members and steps. */
  readonly body: Uint8Array;
  /** The fields that only a list needs. */
  readonly line: Uint8Array;
}

export interface StoredRow extends Pick<WrittenRow, "id" | "body"> {
  /** Set if it was asked for. */
  readonly line?: Uint8Array | undefined;
  /** The value of the column that orders the rows; 0 in the order of ids. */
  readonly rank: bigint;
  /** Set if they were asked for. */
  readonly times?: RowTimes | undefined;
}

export type RowTimes = Pick<RowColumns, "firstMs" | "lastMs">;

/** From inclusive to exclusive. */
export interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Selects the conversations whose `lastMs` lies in the range. */
export interface EndingQuery extends TimeRange {
  readonly firstMsMax: number;
  readonly limit: number;
}

export type EndingRow = Pick<WrittenRow, "id" | "lastMs">;

/** Ids in the order of their bytes, from inclusive to exclusive. The bounds need not be valid UTF-8. */
export interface IdRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

/** `id` ascends. The columns descend, and rows of equal rank descend by id. By a column, only conversations are found. */
export type RowOrder = "id" | "updatedAtNs" | "lastMs" | "durationMs" | "tokens";

export type RowPosition = Pick<StoredRow, "id" | "rank">;

/** All conditions must hold. */
export interface RowQuery {
  /** Ascending and without overlaps. Undefined for all ids. */
  readonly ranges?: readonly IdRange[] | undefined;
  readonly ids?: readonly string[] | undefined;
  /** A row must have one of them. */
  readonly keys?: readonly number[] | undefined;
  /** A row must have all these bits. */
  readonly flags?: number | undefined;
  readonly updatedSinceNs?: bigint | undefined;
  /** The row's own times must overlap this period, whose ends are inclusive. */
  readonly during?: { readonly firstMs: number; readonly lastMs: number } | undefined;
  readonly order: RowOrder;
  /** Exclusive. */
  readonly after?: RowPosition | undefined;
  readonly limit: number;
  readonly withLines: boolean;
  /** Only in the order of ids, and without lines. */
  readonly withTimes?: boolean | undefined;
}

export interface RowPage {
  readonly rows: readonly StoredRow[];
  /**
   * The `after` of the next page; undefined on the last. Work and bytes are bounded, so an earlier page may be short or empty. It
   * need not be the position of a matching row, and its id may be empty.
   */
  readonly next: RowPosition | undefined;
}

/** Looks at up to `limit` conversations: any that have the flags, or without flags the newest of the period. */
export interface TallyQuery {
  readonly during: NonNullable<RowQuery["during"]>;
  readonly limit: number;
  readonly flags: number;
}

/** Rows of equal flags. Those outside the period have only `unlisted`, and so may any in a tally that reaches its limit. */
export interface RowGroup {
  readonly flags: number;
  readonly count: number;
  /** Of a row that is `unsure`, or reaches beyond the period. It is a group of its own. */
  readonly unsureId: string | undefined;
}

/** One transaction. Its parts apply in this order, and no list has an id twice. */
export interface CatalogWrite {
  /** The version that the write is based on. */
  readonly version: number;
  readonly manifest: Uint8Array;
  /** Rows to delete, with their keys. They need not exist. */
  readonly deleted?: readonly string[];
  /** Each replaces the row of its id, and its keys. */
  readonly rows?: readonly WrittenRow[];
  /** Marks to delete. They need not exist. */
  readonly unmarked?: readonly string[];
  /** An existing mark keeps the lower `first`, and the higher `last`. */
  readonly marks?: readonly WrittenMark[];
  /** The rows with one of these keys are marked likewise, with the new version as `first` and `last`. */
  readonly staleKeys?: readonly number[];
  /** True to use the disk's reserve. Other writes leave room for entries. */
  readonly isErasure?: boolean;
}

/**
 * Writes let commits of entries go first. They are not synced: a crash may take the last ones back, but none that ended before a
 * later `Store.erase` or `Store.wipe`. A wipe covers the bytes of all replaced and deleted rows. Methods reject with StoreError.
 */
export interface CatalogStore {
  /** True once a call has met a damaged page, until `clear` succeeds. */
  readonly isDamaged?: boolean;
  state(): Promise<CatalogState>;
  /** Returns false, and writes nothing, if the catalog has another version or is not usable. A repeated write may return false. */
  write(write: CatalogWrite): Promise<boolean>;
  /**
   * Empties the manifest, and then deletes all rows, keys and marks, also on a full disk. Returns false, and changes nothing, if
   * the catalog has another version. It deletes nothing that was written after it began.
   */
  clear(version: number): Promise<boolean>;
  rows(query: RowQuery): Promise<RowPage>;
  tally(query: TallyQuery): Promise<RowGroup[]>;
  /** Returns for each range the number of conversations whose `lastMs` lies in it. */
  countEnding(ranges: readonly TimeRange[]): Promise<number[]>;
  /** Returns the first in the order of `lastMs`, as they are at one moment. */
  rowsEnding(query: EndingQuery): Promise<EndingRow[]>;
  /** Returns those of the keys that a row has. */
  usedKeys(keys: readonly number[]): Promise<number[]>;
  /** Counts the rows of a range once for each of the keys that they have. It reads no bodies. */
  countRows(keys: readonly number[], range: IdRange): Promise<number>;
  /** Returns marks in the order of their ids; fewer than `limit` only at the end of the range. */
  marks(range: IdRange, limit: number): Promise<StaleMark[]>;
  marksOf(ids: readonly string[]): Promise<StaleMark[]>;
  /** Returns at most `limit` marks that were written with the key. Those that began by `staleKeys` may be lacking. */
  marksWith(key: number, limit: number): Promise<StaleMark[]>;
  countMarks(): Promise<number>;
}
