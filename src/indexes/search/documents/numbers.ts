/**
 * The spellings of a number: one for comparing and showing, and those that an index may have.
 *
 * @module
 */

import { addDecimals, decimalText, parseDecimal } from "../../../core/decimal.ts";

/** Digits after a leading zero are a code, such as `007`. */
const numberPattern = /^[+-]?(?:(?:0|[1-9]\d*)(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const lengthMax = 1000;
/** Programs print a double with up to this many digits. */
const doubleDigits = 17;

/**
 * Returns one text for all ways to write a value: that of JavaScript, unless it loses digits. A fraction of up to 17 digits stands
 * for the nearest double. Returns undefined for text that is no number.
 */
export function canonicalNumber(text: string): string | undefined {
  if (!numberPattern.test(text)) return undefined;
  const double = Number(text);
  const shortest = String(double);
  if (shortest === text) return text;
  const exact = plainDigits(text);
  if (exact === undefined) return text;
  const isDouble = double % 1 !== 0 && exact.replace(".", "").replace(/^-?0*/, "").length <= doubleDigits;
  return (isDouble && Number.isFinite(double)) || plainDigits(shortest) === exact ? shortest : exact;
}

/** Orders two results of {@link canonicalNumber} exactly. Returns NaN for two that differ only beyond the bounds of `parseDecimal`. */
export function compareNumbers(a: string, b: string): number {
  if (a === b) return 0;
  if (Number(a) !== Number(b)) return Number(a) - Number(b);
  const [first, second] = [parseDecimal(a, lengthMax), parseDecimal(b, lengthMax)];
  return first && second ? Number(addDecimals(first, { ...second, units: -second.units }).units) : NaN;
}

/** Returns the text under which the index has a number of JSON. Stored indexes depend on it. */
export function indexedNumber(source: string): string {
  const double = Number(source);
  if (Number.isSafeInteger(double)) return String(double);
  const losesDigits =
    /^-?\d+$/.test(source) && !(Number.isFinite(double) && BigInt(source) === BigInt(double));
  return losesDigits ? source : String(double);
}

/** Returns each result of {@link indexedNumber} for numbers of this value; none for text that is no number. */
export function indexedSpellings(text: string): string[] {
  if (!numberPattern.test(text)) return [];
  return [String(Number(text)), indexedNumber(plainDigits(text) ?? text)];
}

function plainDigits(text: string): string | undefined {
  const decimal = parseDecimal(text, lengthMax);
  return decimal && decimalText(decimal);
}
