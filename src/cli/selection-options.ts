/**
 * The options with which commands select entries.
 *
 * @module
 */

import type { SelectionOptions } from "../client/selection.ts";
import { filterAdvice, parseFilter, whereOf, type WrittenFilter } from "../core/filter-text.ts";
import { labelFilter } from "../core/filters/tables.ts";
import { periodForms } from "../core/period.ts";
import { parseTime, timeAdvice } from "../core/time-text.ts";
import { UsageError } from "./errors.ts";
import type { Values } from "./grammar.ts";
import { notify } from "./notices.ts";
import { collect } from "./options.ts";
import type { Session } from "./session.ts";
import { escapeText } from "./text.ts";

/** With the options of `count` and `dump` that decide the meaning of `--during`. */
interface SelectionFlags extends Values<typeof selectionOptions> {
  readonly groupBy?: readonly string[] | undefined;
  readonly sum?: readonly string[] | undefined;
  readonly median?: readonly string[] | undefined;
  readonly p95?: readonly string[] | undefined;
  readonly columns?: readonly string[] | undefined;
}

/** The filters. The contexts and the text are arguments of each command. */
export const selectionOptions = {
  "--key <KEY>": { help: "only entries with this key; repeat it for any of several", parse: collect },
  "--by <AUTHOR>": { help: "only entries of this author; repeat it for any of several", parse: collect },
  "--where <FIELD=VALUE>": {
    help: "only entries with this meta.NAME, json.PATH, span.NAME, step.NAME or cause (CTX@SEQ); repeat a field for any of several values; also with !=, <, <=, > or >=, in quotes: 'json.total>5'",
    parse: addFilter,
  },
  "--label <NAME=VALUE>": { help: labelFilter.help, parse: collect },
  "--during <PERIOD>": `with step.NAME or --time-field: only what happened in ${periodForms}`,
  "--time-zone <ZONE>": "of --during, such as Europe/Berlin or +05:30; UTC by default",
  "--since <TIME>": {
    help: "only entries of the last 30m, 1h or 2d, or since today, yesterday or a time like 2026-12-24T18:30, in UTC unless it names an offset",
    parse: pointInTime,
  },
  "--until <TIME>": { help: "only entries before this time", parse: pointInTime },
  "--time-field <FIELD>": "take times from a field such as meta.time, not from the appends",
} as const;

/** `contexts` is an id, or a pattern such as `agents/*` unless a context has that very id. */
export async function selectionOf(
  session: Session,
  contexts: string,
  text: string,
  flags: SelectionFlags,
): Promise<SelectionOptions> {
  const { key, by, where = [], label, since, until, timeField } = flags;
  if (since !== undefined && until !== undefined && since > until)
    throw new UsageError("--since is later than --until; give the earlier time as --since");
  for (const { field, value } of where.filter(isLikelyMistake)) {
    const taken = escapeText(`--where takes the field "${field}" and the text "${value}" literally`);
    await notify(session, "filter", `${taken}; write filters like json.s=ok or 'json.due>=2027-01-31'`);
  }
  const { matchedPrefix } = await import("../client/context-pattern.ts");
  const prefix = contexts === "*" ? "" : await matchedPrefix(session, contexts);
  const context = prefix === undefined ? contexts : undefined;
  return {
    context,
    prefix,
    text,
    key,
    by,
    where: whereOf(where),
    label,
    ...(await checkedBounds(flags)),
    timeField,
  };
}

async function checkedBounds(flags: SelectionFlags): Promise<Pick<SelectionOptions, "since" | "until">> {
  const { boundsOf } = await import("../client/selection.ts");
  try {
    return boundsOf({ ...flags, where: whereOf(flags.where ?? []) }, flags.columns);
  } catch (error) {
    throw error instanceof RangeError ? new UsageError(error.message) : error;
  }
}

/** True for the habits of SQL, and for bounds that only look like a number or a time. */
function isLikelyMistake({ field, operator, value }: WrittenFilter): boolean {
  if (field.endsWith(" ") || /^[=<>'"]/.test(value)) return true;
  return /[<>]/.test(operator) && /^(?:now|today|yesterday|\d+,[\d,.]+|[\d.]+[a-z])$/i.test(value);
}

function addFilter(text: string, before: readonly WrittenFilter[] = []): readonly WrittenFilter[] {
  const filter = parseFilter(text);
  if (filter === undefined)
    throw new UsageError(`${JSON.stringify(text)} is not ${filterAdvice}; quote it for the shell`);
  return [...before, filter];
}

/** Returns nanoseconds since 1970. */
export function pointInTime(text: string): bigint {
  const time = parseTime(text, Date.now());
  if (time === undefined) throw new UsageError(`${JSON.stringify(text)} is no time; ${timeAdvice}`);
  return time;
}
