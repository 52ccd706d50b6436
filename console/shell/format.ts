/**
 * Numbers and times as text. Each function that rounds obeys the switch "Exact numbers".
 *
 * @module
 */

import { showsExact } from "./preferences.ts";

/** The zone in which all times are shown and typed. */
export const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();

const unrounded = new Intl.NumberFormat("en", { maximumFractionDigits: 100 });
/** Further digits of a quotient or a floating-point sum are noise. */
const computed = new Intl.NumberFormat("en", { maximumSignificantDigits: 13 });
const rough = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const monthAndDay = new Intl.DateTimeFormat("en", { month: "short", day: "numeric" });

/** Has all digits, also of a fraction. */
export function count(value: number | bigint | `${number}`): string {
  return unrounded.format(value);
}

/** Returns `1 entry` or `1,200 entries`. */
export function counted(amount: number | bigint, one: string, many = `${one}s`): string {
  return `${count(amount)} ${Number(amount) === 1 ? one : many}`;
}

export function roughly(value: number): string {
  return (showsExact.value ? computed : rough).format(value);
}

/** Returns all meaningful digits of a computed number. */
export function exactly(value: number): string {
  return computed.format(value);
}

/** Returns `6.07%`, or exactly `3/49`; a dash if `whole` is 0. */
export function shareText(part: number, whole: number): string {
  if (whole === 0) return "–";
  return showsExact.value ? `${count(part)}/${count(whole)}` : `${roughly((100 * part) / whole)}%`;
}

export function size(bytes: number | bigint): string {
  const step = Math.min(4, Math.floor(Math.log2(Math.max(1, Number(bytes))) / 10));
  if (step === 0 || showsExact.value) return `${count(bytes)} B`;
  return `${roughly(Number(bytes) / 1024 ** step)} ${"KMGT"[step - 1]}iB`;
}

export function dateOf(ns: bigint): Date {
  return new Date(Number(ns / 1_000_000n));
}

/** Returns `2026-12-25 11:22:10Z`. */
export function utcTime(date: Date): string {
  return `${date.toISOString().slice(0, 19).replace("T", " ")}Z`;
}

/** Returns `2026-12-25 12:22:10`, in the reader's zone. */
export function localTime(date: Date): string {
  return utcTime(new Date(date.getTime() - date.getTimezoneOffset() * 60_000)).slice(0, -1);
}

/** Returns `2026-12-25 12:22:10.045`, in the reader's zone. */
export function exactTime(date: Date): string {
  return localTime(date) + date.toISOString().slice(-5, -1);
}

/** Returns `5 min ago` within a day, `Dec 25, 12:22` within the year, and otherwise `Dec 25, 2025`. */
export function ageText(date: Date, now: Date): string {
  const minutes = Math.floor((now.getTime() - date.getTime()) / 60_000);
  if (minutes < -1 || minutes >= 24 * 60) {
    const isThisYear = date.getFullYear() === now.getFullYear();
    return `${monthAndDay.format(date)}, ${isThisYear ? localTime(date).slice(11, 16) : date.getFullYear()}`;
  }
  if (minutes < 1) return "just now";
  return minutes < 60 ? `${minutes} min ago` : `${Math.floor(minutes / 60)} h ago`;
}

/** Returns `81 ms`, `1.4 s`, `12 s`, `5 min`, `3 h` or `2 d`. */
export function durationText(ms: number): string {
  if (showsExact.value) return exactDuration(ms);
  if (ms > 0 && ms < 1) return "under 1 ms";
  const seconds = Math.round(ms) / 1000;
  if (seconds < 1) return `${Math.round(ms)} ms`;
  if (seconds < 120) return `${Number(seconds.toFixed(seconds < 10 ? 1 : 0))} s`;
  const hours = seconds / 3600;
  if (hours < 2) return `${Math.round(seconds / 60)} min`;
  return hours < 48 ? `${Math.round(hours)} h` : `${Math.round(hours / 24)} d`;
}

/** Returns `0.25 ms` or `1,440.5 ms`. */
export function exactDuration(ms: number): string {
  // The difference of two times in floating point has noise below a microsecond.
  return `${count(Number(ms.toFixed(ms < 1 ? 6 : 3)))} ms`;
}
