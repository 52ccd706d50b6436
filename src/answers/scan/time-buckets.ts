/**
 * The minutes, hours, days, weeks and months of a time zone.
 *
 * @module
 */

import { dayMs } from "../../core/time-text.ts";
import { type ZoneOffset, zoneOffsetOf } from "../../core/time-zone.ts";

export const timeUnits = ["minute", "hour", "day", "week", "month"] as const;
export type TimeUnit = (typeof timeUnits)[number];

interface Label {
  readonly bucket: number;
  readonly offsetMs: number;
  readonly text: string;
}

const minuteMs = 60_000;
const hourMs = 3_600_000;
const cachedLabelsMax = 10_000;
const cachedHoursMax = 10_000;
/** Labels have years of four digits. */
const timeMsMax = Date.UTC(9999, 11, 30);
const timeMsMin = Date.parse("0001-01-09T00:00:00Z");

export class TimeZone {
  readonly #isUtc: boolean;
  readonly #exactOffset: ZoneOffset;
  /** The offset at the beginning of each hour: asking `Intl` takes microseconds. */
  readonly #hourOffsets = new Map<number, number>();
  /** The hour that was asked for last, of those with one offset throughout. */
  #lastHour: number | undefined;
  #lastOffsetMs = 0;

  /** `name` is such as Europe/Berlin or +05:30; empty for UTC. Throws INVALID_ARGUMENT. */
  constructor(name: string) {
    this.#isUtc = name === "";
    this.#exactOffset = zoneOffsetOf(name);
  }

  /**
   * Returns a function from a time to the beginning of its unit: `2026-12`, `2026-12-24` (for a week, its Monday) or `2026-12-24T18:00+01:00`.
   * The offset tells apart the hour that is repeated in autumn.
   */
  labeller(unit: TimeUnit): (timeMs: number) => string | undefined {
    const lengthMs = unit === "minute" ? minuteMs : unit === "hour" ? hourMs : dayMs;
    const labels = new Map<number, Label>();
    // The steps of a conversation are mostly in one bucket.
    let last: Label | undefined;
    return (timeMs) => {
      if (timeMs > timeMsMax || timeMs < timeMsMin) return undefined;
      const offsetMs = this.#offsetMs(timeMs);
      const bucket = Math.floor((timeMs + offsetMs) / lengthMs);
      if (last?.bucket !== bucket) last = labels.get(bucket);
      if (last?.offsetMs !== offsetMs) {
        if (labels.size >= cachedLabelsMax) labels.clear();
        last = { bucket, offsetMs, text: labelOf(unit, timeMs, offsetMs) };
        labels.set(bucket, last);
      }
      return last.text;
    };
  }

  #offsetMs(timeMs: number): number {
    if (this.#isUtc) return 0;
    const hour = Math.floor(timeMs / hourMs);
    if (hour !== this.#lastHour) {
      const offsetMs = this.#hourOffset(hour);
      if (offsetMs !== this.#hourOffset(hour + 1)) return this.#exactOffset(timeMs);
      this.#lastHour = hour;
      this.#lastOffsetMs = offsetMs;
    }
    return this.#lastOffsetMs;
  }

  #hourOffset(hour: number): number {
    if (this.#hourOffsets.size >= cachedHoursMax) this.#hourOffsets.clear();
    return this.#hourOffsets.getOrInsertComputed(hour, () => this.#exactOffset(hour * hourMs));
  }
}

function labelOf(unit: TimeUnit, timeMs: number, offsetMs: number): string {
  const local = new Date(timeMs + offsetMs);
  if (unit === "week") local.setTime(local.getTime() - ((local.getUTCDay() + 6) % 7) * dayMs);
  const text = local.toISOString();
  if (unit === "minute") return `${text.slice(0, 16)}${offsetText(offsetMs)}`;
  if (unit === "hour") return `${text.slice(0, 13)}:00${offsetText(offsetMs)}`;
  return text.slice(0, unit === "month" ? 7 : 10);
}

function offsetText(offsetMs: number): string {
  if (offsetMs === 0) return "Z";
  return `${offsetMs < 0 ? "-" : "+"}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
}
