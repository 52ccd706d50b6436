/**
 * The options with which a program selects entries.
 *
 * @module
 */
import type { MessageInitShape } from "@bufbuild/protobuf";
import { type Operator } from "../core/filter-text.js";
import type { SelectionSchema, StepFields } from "../gen/converge/ledger/v1/search_pb.js";
import { type EntryReference } from "./causes.js";
export type FieldValue = string | number | bigint | boolean | null;
/** Entries are values of the field `cause` only. */
type FilterValues = FieldValue | EntryReference | readonly (FieldValue | EntryReference)[];
/** Such as `{ ">=": 5, "<": 10 }` or `{ "!=": ["ok", "skipped"] }`. All must hold. A Date stands for its ISO text. */
export type Comparisons = {
    readonly [operator in Operator]?: FilterValues | Date | undefined;
};
/** A Date, nanoseconds since 1970, or a text such as `30m`, `2d` or `2026-12-24T18:30`, which is in UTC. */
export type PointInTime = Date | bigint | string;
export interface SelectionOptions {
    /** One context. Without this and `prefix`: all contexts that the caller may read. */
    readonly context?: string | undefined;
    readonly prefix?: string | undefined;
    /** Plain text: any word may occur, and a "quoted phrase" must. */
    readonly text?: string | undefined;
    /** Of a list, any value matches. */
    readonly key?: string | readonly string[] | undefined;
    /** The author. */
    readonly by?: string | readonly string[] | undefined;
    /** By field: `meta.NAME`, `json.PATH`, `span.NAME`, `step.NAME`, or `cause` with an entry or `context@sequence`. All must match. */
    readonly where?: Readonly<Record<string, FilterValues | Comparisons>> | undefined;
    /** Only the steps of turns that have all these labels, such as `release=1.5`. */
    readonly label?: string | readonly string[] | undefined;
    /** Inclusive. */
    readonly since?: PointInTime | undefined;
    /** Exclusive. */
    readonly until?: PointInTime | undefined;
    /** For steps or a `timeField`, in place of `since` and `until`: `7d`, `yesterday`, `2026-03`, or `A..B`, which ends before B. */
    readonly during?: string | undefined;
    /** Of `during` and of a count's groups by time, such as `Europe/Berlin`; UTC unless given. */
    readonly timeZone?: string | undefined;
    /** The field that has an entry's time, such as `meta.time`, in place of the time of the append. */
    readonly timeField?: string | undefined;
}
/** The options of a count that decide the meaning of `during`. */
interface CountedFields {
    readonly groupBy?: string | readonly string[] | undefined;
    readonly sum?: string | readonly string[] | undefined;
    readonly median?: string | readonly string[] | undefined;
    readonly p95?: string | readonly string[] | undefined;
}
/** Throws RangeError for a time or a bound that cannot be used, and TypeError for an unknown operator or a cause that names no entry. */
export declare function selectionMessage(options: SelectionOptions & CountedFields): MessageInitShape<typeof SelectionSchema>;
/** Resolves `during`. `columns` are further fields that the caller asks for. Throws RangeError. */
export declare function boundsOf(options: SelectionOptions & CountedFields, columns?: readonly string[]): Pick<SelectionOptions, "since" | "until">;
export declare function boundOf(name: string, time: PointInTime | undefined): bigint;
export declare function stepsMember(steps: readonly StepFields[]): {
    steps?: StepFields["fields"][];
};
export {};
