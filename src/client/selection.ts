/**
 * The options with which a program selects entries.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import { referenceText } from "../core/causes.ts";
import { defined } from "../core/defined.ts";
import { LedgerError, quote } from "../core/errors.ts";
import { isOperator, type Operator, operators } from "../core/filter-text.ts";
import { labelFieldFilters, labelFieldPrefix } from "../core/label-filter.ts";
import { limits } from "../core/limits.ts";
import { periodForms, periodOfSelection } from "../core/period.ts";
import { parseTime, timeAdvice } from "../core/time-text.ts";
import type { FieldFilterSchema, SelectionSchema, StepFields } from "../gen/converge/ledger/v1/search_pb.ts";
import { type EntryReference, readReference } from "./causes.ts";

export type FieldValue = string | number | bigint | boolean | null;

/** Entries are values of the field `cause` only. */
type FilterValues = FieldValue | EntryReference | readonly (FieldValue | EntryReference)[];

/** Such as `{ ">=": 5, "<": 10 }` or `{ "!=": ["ok", "skipped"] }`. All must hold. A Date stands for its ISO text. */
export type Comparisons = { readonly [operator in Operator]?: FilterValues | Date | undefined };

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
export function selectionMessage(
  options: SelectionOptions & CountedFields,
): MessageInitShape<typeof SelectionSchema> {
  const { context = "", prefix = "", text = "", key, by, where, label = [], timeField = "" } = options;
  const fields: (readonly [string, unknown])[] = [
    ...Object.entries(defined({ key, by })),
    ...Object.entries(where ?? {}),
  ];
  const { since, until } = boundsOf(options);
  return {
    contextId: context,
    prefix,
    text,
    filters: [
      ...fields.flatMap(([field, given]) => filterMessages(field, given)),
      ...withRangeErrors(() => labelFieldFilters([label].flat())),
    ],
    sinceNs: boundOf("since", since),
    untilNs: boundOf("until", until),
    timeField,
  };
}

/** Resolves `during`. `columns` are further fields that the caller asks for. Throws RangeError. */
export function boundsOf(
  options: SelectionOptions & CountedFields,
  columns: readonly string[] = [],
): Pick<SelectionOptions, "since" | "until"> {
  const { during, since, until, where = {}, label = [], timeField, timeZone } = options;
  if (during === undefined) return { since, until };
  if (typeof during !== "string") throw new RangeError(`during is no text: write ${periodForms}`);
  const { groupBy = [], sum = [], median = [], p95 = [] } = options;
  const labelFields = [label].flat().map(() => labelFieldPrefix);
  const fields = [Object.keys(where), labelFields, groupBy, sum, median, p95, columns].flat();
  const hasSinceOrUntil = (since ?? until) !== undefined;
  const { sinceNs, untilNs } = withRangeErrors(() =>
    periodOfSelection(during, Date.now(), { fields, timeField, timeZone, hasSinceOrUntil }),
  );
  return { since: sinceNs, until: untilNs };
}

function withRangeErrors<Result>(check: () => Result): Result {
  try {
    return check();
  } catch (error) {
    throw error instanceof LedgerError ? new RangeError(error.message, { cause: error }) : error;
  }
}

function filterMessages(field: string, given: unknown): MessageInitShape<typeof FieldFilterSchema>[] {
  const isPlain = given instanceof Object && Object.getPrototypeOf(given) === Object.prototype;
  const compares = isPlain && (field !== "cause" || Object.keys(given).some(isOperator));
  const comparisons = Object.entries<unknown>(compares ? (given as Comparisons) : { "=": given });
  const advice = `use one of ${operators.join(" ")}`;
  if (comparisons.length === 0) throw new TypeError(`where has no operator for ${quote(field)}: ${advice}`);
  return comparisons.flatMap(([operator, operand]) => {
    if (!isOperator(operator)) throw new TypeError(`where has the operator ${quote(operator)}: ${advice}`);
    if (operand === undefined && operator !== "=") return [];
    const isFiniteBound = [operand].flat().every((each) => typeof each !== "number" || Number.isFinite(each));
    if (/[<>]/.test(operator) && !isFiniteBound)
      throw new RangeError(
        `where has no finite bound for ${quote(field)}: give one, or leave ${operator} out`,
      );
    const values = [operand].flat().map((value) => valueText(field, value));
    return operator === "=" ? { field, values } : { field, comparison: { operator, values } };
  });
}

function valueText(field: string, value: unknown): string {
  if (value instanceof Date) return value.toISOString();
  if (field === "cause" && typeof value !== "string")
    return referenceText(readReference(value as EntryReference, "where.cause"));
  const text = String(value);
  if (
    value === undefined ||
    typeof value === "function" ||
    (typeof value === "object" && text.startsWith("[object "))
  )
    throw new TypeError(
      `where has a value of type ${typeof value} for ${quote(field)}: give text, a number, a boolean or null, or leave the field out`,
    );
  return text;
}

export function boundOf(name: string, time: PointInTime | undefined): bigint {
  if (time === undefined) return 0n;
  const ns = typeof time === "string" ? parseTime(time, Date.now()) : nanosecondsOf(time);
  if (ns === undefined)
    throw new RangeError(`${name} is ${quote(String(time))}: give a Date, or ${timeAdvice}`);
  // 0 would mean no bound.
  return ns < 1n ? 1n : ns > limits.timeNsMax ? limits.timeNsMax : ns;
}

function nanosecondsOf(time: Date | bigint): bigint | undefined {
  if (typeof time === "bigint") return time;
  return time instanceof Date && !Number.isNaN(time.getTime())
    ? BigInt(time.getTime()) * 1_000_000n
    : undefined;
}

export function stepsMember(steps: readonly StepFields[]): { steps?: StepFields["fields"][] } {
  return steps.length === 0 ? {} : { steps: steps.map(({ fields }) => fields) };
}
