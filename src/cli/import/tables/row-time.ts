/**
 * The time of a row, in the spellings of spreadsheets and help desks.
 *
 * @module
 */

import type { Fields } from "../../../readers/formats/record-fields.ts";
import { dayMs } from "../../../core/time-text.ts";
import { isMissing } from "../read/csv-cells.ts";
import { type DateOrder, isoTimeOf } from "../source-time.ts";

const months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const weekday = /^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? /i;
const spelledDates = [
  /^(?<month>[a-z]{3}) (?<day>\d\d?) (?<clock>\d\d:.+) (?<year>\d{4})$/i,
  /^(?<month>[a-z]{3})[a-z]*\.? (?<day>\d\d?)(?:st|nd|rd|th)?,? (?<year>\d{4})(?:,? (?:at )?(?<clock>.+))?$/i,
  /^(?<day>\d\d?)(?:st|nd|rd|th|\.)?[ -](?<month>[a-z]{3})[a-z]*[.,]?[ -](?<year>\d{4}|\d\d)(?:,? (?:at )?(?<clock>.+))?$/i,
  /^(?<year>\d{4})[/.-](?<month>\d\d?)[/.-](?<day>\d\d?)(?:,? (?<clock>.+))?$/,
];
/** The days from 1982 to 2064, as a spreadsheet counts them. */
const serialDay = /^[345]\d{4}(?:[.,]\d+)?$/;
const serialDayOf1970 = 25_569;
const timeLengthMax = 80;

function isClock(text: string): boolean {
  return /^\d\d?:\d\d/.test(text);
}

/** False for a text that tells no day in any spelling: a time of day, a duration, or a word for an empty cell. */
export function mayNameDay(text: string): boolean {
  return (
    !isMissing(text) && !/^(?:\d\d?:[\d:.,]+ ?(?:[ap]\.?m\.?)?|\d{1,4}(?:[.,]\d+)?(?: ?m?s)?)$/i.test(text)
  );
}

export function isDate(text: string): boolean {
  return (rowTimeOf(text, "dmy") ?? rowTimeOf(text, "mdy")) !== undefined;
}

/** Takes a number that may be a day of a spreadsheet. In a column such as `time`, it may be a duration. */
export function mayBeDuration(column: string, text: string): boolean {
  return serialDay.test(text) && !/date|datum|created|sent|stamp/i.test(column);
}

/** Joins a date and a time of day that have a column each. Otherwise it prefers the first cell that is a time. */
export function timeTextOf(row: Fields, columns: readonly string[]): string | undefined {
  const cells = columns.flatMap((column) => {
    const cell = row.text(column)?.trim();
    // With a fraction, the number is a day and its time.
    return cell === undefined || (mayBeDuration(column, cell) && !/[.,]/.test(cell)) ? [] : cell;
  });
  if (cells.length < 2) return cells[0];
  const date = cells.find(isDate);
  const clock = cells.find(isClock);
  if (date === undefined) return cells[0];
  return clock === undefined || /:|^\d{5}/.test(date) ? date : `${date} ${clock}`;
}

/** Returns a time in ISO 8601; undefined for other text, and for a date that needs an `order`. */
export function rowTimeOf(text: string, order: DateOrder | undefined): string | undefined {
  if (text.length > timeLengthMax) return undefined;
  return (
    isoTimeOf(text, order) ?? isoTimeOf(respelled(text.replaceAll(/\s+/g, " ").replace(weekday, "")), order)
  );
}

function respelled(text: string): string {
  if (serialDay.test(text)) {
    const days = Number(text.replace(",", ".")) - serialDayOf1970;
    return String(Math.round((days * dayMs) / 1000));
  }
  const parts = spelledDates.map((pattern) => pattern.exec(text)?.groups).find(Boolean);
  if (parts === undefined) return text;
  const { year = "", month = "", day = "", clock = "" } = parts;
  const monthNumber = /\d/.test(month) ? month : String(months.indexOf(month.toLowerCase()) + 1);
  return `${year.padStart(4, "20")}-${monthNumber.padStart(2, "0")}-${day.padStart(2, "0")} ${clock}`;
}
