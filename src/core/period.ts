/**
 * Reads the periods that people write for `during`.
 *
 * @module
 */

import { quote } from "./errors.ts";
import { refused } from "./reasons.ts";
import { dayMs, parseDuration, parseTime } from "./time-text.ts";
import { type ZoneOffset, zoneOffsetOf } from "./time-zone.ts";

/** From inclusive to exclusive. An open end is undefined. */
export interface Period {
  readonly sinceNs: bigint | undefined;
  readonly untilNs: bigint | undefined;
}

/** The parts of a search, count or dump that decide the meaning of its `during`. */
export interface PeriodUse {
  /** The fields of its filters, groups, sums and columns. */
  readonly fields: readonly string[];
  readonly timeField: string | undefined;
  readonly timeZone: string | undefined;
  readonly hasSinceOrUntil: boolean;
}

export const periodForms =
  "7d, 1w, today, yesterday, 2026-03, 2026-03-14, or A..B, which ends before B and may lack one end";

const nsPerMs = 1_000_000n;
/** `7d` ends this long after now, because the clock of a sender may be ahead. */
const clockLeadMs = 3_600_000;
const textLengthMax = 200;
const monthPattern = /^\d{4}-\d\d$/;
const dayPattern = /^(?:\d{4}-\d\d-\d\d|yesterday|today|tomorrow)$/i;

/** Days, months, and times without an offset are those of the zone. Throws INVALID_ARGUMENT. */
export function parsePeriod(text: string, nowMs: number, timeZone = ""): Period {
  const calendar = new Calendar(nowMs, zoneOffsetOf(timeZone));
  const period = text.length > textLengthMax ? undefined : calendar.period(text.trim());
  if (period === undefined) throw wrongPeriod(text, "is no period", `write ${periodForms}`);
  const { sinceNs, untilNs } = period;
  if (sinceNs !== undefined && untilNs !== undefined && sinceNs >= untilNs)
    throw wrongPeriod(
      text,
      "is empty",
      "A..B ends before B: give the earlier time first, or one day or month alone",
    );
  return period;
}

/**
 * Returns the period to compare with: the day or month before, or else as much time before. Of a period that still runs, only the
 * elapsed length counts. Undefined if the period has no beginning in the past. Throws INVALID_ARGUMENT.
 */
export function periodBefore(text: string, nowMs: number, timeZone = ""): Period | undefined {
  const nowNs = nsOf(nowMs);
  const { sinceNs, untilNs = nowNs } = parsePeriod(text, nowMs, timeZone);
  if (sinceNs === undefined || sinceNs <= 0n || sinceNs >= nowNs) return undefined;
  const isRunning = untilNs > nowNs;
  const lengthNs = (isRunning ? nowNs : untilNs) - sinceNs;
  const isMonth = monthPattern.test(text.trim());
  if (!isMonth && !dayPattern.test(text.trim())) return { sinceNs: sinceNs - lengthNs, untilNs: sinceNs };

  const lastMs = Number(sinceNs / nsPerMs) - 1;
  const name = new Date(lastMs + zoneOffsetOf(timeZone)(lastMs)).toISOString().slice(0, isMonth ? 7 : 10);
  const { sinceNs: startNs = 0n } = parsePeriod(name, nowMs, timeZone);
  return {
    sinceNs: startNs,
    untilNs: isRunning && startNs + lengthNs < sinceNs ? startNs + lengthNs : sinceNs,
  };
}

/** Returns the bounds for a selection whose times are own times, and refuses any other. Throws INVALID_ARGUMENT. */
export function periodOfSelection(text: string, nowMs: number, use: PeriodUse): Period {
  const period = parsePeriod(text, nowMs, use.timeZone);
  if (use.hasSinceOrUntil) throw wrongPeriod(text, "is given with since or until", "give only one period");
  if (use.timeField || use.fields.some((field) => field.startsWith("step."))) return period;
  throw wrongPeriod(
    text,
    "selects by own times, which only steps and time fields have",
    "for the steps of conversations, add --time-field step.time (in a URL: time, in a client: timeField); for the times of appends, use since and until",
  );
}

/** A search with `during` is about the steps of conversations, unless it names another time. */
export function timeFieldOfSearch(
  during: string | undefined,
  timeField: string | undefined,
): string | undefined {
  return during === undefined || timeField ? timeField : "step.time";
}

function wrongPeriod(text: string, fault: string, remedy: string): Error {
  const value = text.slice(0, 64);
  return refused("PARAMETER_INVALID", `during ${quote(value)} ${fault}`, { field: "during", value, remedy });
}

/** Its methods return undefined for a text that they cannot read. */
class Calendar {
  readonly #nowMs: number;
  readonly #offsetAt: ZoneOffset;

  constructor(nowMs: number, offsetAt: ZoneOffset) {
    this.#nowMs = nowMs;
    this.#offsetAt = offsetAt;
  }

  period(text: string): Period | undefined {
    const [from = "", to, ...rest] = text.split("..").map((end) => end.trim());
    if (to === undefined) return this.#recent(from) ?? this.#dayOrMonth(from);
    if (rest.length > 0 || from + to === "") return undefined;
    const [sinceNs, untilNs] = [this.#beginning(from), this.#beginning(to)];
    const isRead = (from === "" || sinceNs !== undefined) && (to === "" || untilNs !== undefined);
    return isRead ? { sinceNs, untilNs } : undefined;
  }

  #recent(text: string): Period | undefined {
    const weeks = /^(\d{1,9})w$/.exec(text)?.[1];
    const lengthMs = weeks === undefined ? parseDuration(text) : Number(weeks) * 7 * dayMs;
    if (lengthMs === undefined) return undefined;
    return { sinceNs: nsOf(this.#nowMs - lengthMs), untilNs: nsOf(this.#nowMs + clockLeadMs) };
  }

  #dayOrMonth(text: string): Period | undefined {
    const isMonth = monthPattern.test(text);
    if (!isMonth && !dayPattern.test(text)) return undefined;
    const startNs = this.#wallTime(isMonth ? `${text}-01` : text);
    if (startNs === undefined) return undefined;
    const start = new Date(Number(startNs / nsPerMs));
    const endMs = isMonth ? start.setUTCMonth(start.getUTCMonth() + 1) : start.getTime() + dayMs;
    return { sinceNs: this.#instant(startNs), untilNs: this.#instant(nsOf(endMs)) };
  }

  #beginning(text: string): bigint | undefined {
    const whole = this.#recent(text) ?? this.#dayOrMonth(text);
    if (whole !== undefined) return whole.sinceNs;
    const wallNs = this.#wallTime(text);
    return wallNs === undefined ? parseTime(text, this.#nowMs) : this.#instant(wallNs);
  }

  /** Reads a time without an offset as if the zone's clocks showed UTC. */
  #wallTime(text: string): bigint | undefined {
    return parseTime(`${text}Z`, this.#nowMs + this.#offsetAt(this.#nowMs));
  }

  /** A time that the clocks show twice is the earlier one. One that they skip has the offset before the change. */
  #instant(wallNs: bigint): bigint {
    const wallMs = Number(wallNs / nsPerMs);
    const [before, after] = [this.#offsetAt(wallMs - dayMs), this.#offsetAt(wallMs + dayMs)];
    const fitting = [before, after].find((offsetMs) => this.#offsetAt(wallMs - offsetMs) === offsetMs);
    return wallNs - nsOf(fitting ?? before);
  }
}

function nsOf(ms: number): bigint {
  return BigInt(ms) * nsPerMs;
}
