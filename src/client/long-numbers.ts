/**
 * Reads JSON without rounding the numbers that a double cannot hold, such as ids of 64 bits.
 *
 * @module
 */

import { parseWrittenNumbers, reviveNumbers } from "../core/exact-json.ts";
import { mayHaveSpellings, parseWithSpellings } from "../core/written-numbers.ts";

/** Counts as the nearest double in arithmetic. `String` and `JSON.stringify` give all its digits. */
class LongNumber extends Number {
  readonly #digits: string;

  constructor(digits: string) {
    super(digits);
    this.#digits = digits;
  }

  override toString(): string {
    return this.#digits;
  }

  toJSON(): unknown {
    return parseWrittenNumbers(this.#digits);
  }

  [Symbol.toPrimitive](hint: string): string | number {
    return hint === "string" ? this.#digits : this.valueOf();
  }

  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return this.#digits;
  }
}

/** As JSON.parse, but a number that would be rounded becomes a `Number` object that keeps its digits. */
export function parseUnrounded(text: string): unknown {
  // A double holds every number of up to 15 digits with a moderate exponent.
  if (!/\d[\d.]{15}|\d[eE][-+]?\d{3}/.test(text)) return JSON.parse(text);
  return reviveNumbers(text, unrounded);
}

/** As {@link parseUnrounded}, and `JSON.stringify` also keeps the spelling of all other numbers, such as `19.90`. */
export function parseAsWritten(text: string): unknown {
  return mayHaveSpellings(text) ? parseWithSpellings(text, unrounded) : JSON.parse(text);
}

function unrounded(value: number, source: string): unknown {
  return isHeld(value, source) ? value : new LongNumber(source);
}

function isHeld(value: number, source: string): boolean {
  const shortest = String(value);
  if (shortest === source) return true;
  if (!Number.isFinite(value)) return false;
  const digits = significantDigits(source);
  if (digits === significantDigits(shortest)) return true;
  // C writes the double 0.1 as 0.10000000000000001.
  return /[.eE]/.test(source) && digits === significantDigits(value.toPrecision(17));
}

function significantDigits(number: string): string {
  return /[1-9](?:\d*[1-9])?/.exec(number.replace(/[eE].*|\./g, ""))?.[0] ?? "";
}
