/**
 * Exact sums of decimal numbers. They do not depend on the order of the terms, so parts of a count add up to the same result.
 *
 * @module
 */

/** The number `units` / 10^`scale`. */
export interface Decimal {
  readonly units: bigint;
  readonly scale: number;
}

export const zero: Decimal = { units: 0n, scale: 0 };

/** Every double has a smaller power of ten. */
const exponentMax = 400;
/** By exponent. Computing a large one takes several times as long as the addition that needs it. */
const powersOfTen: bigint[] = [];

/** Reads digits with an optional sign, fraction and exponent. Returns undefined for other text, and for more than `lengthMax` characters. */
export function parseDecimal(text: string, lengthMax: number): Decimal | undefined {
  if (text.length > lengthMax) return undefined;
  const [, sign, whole = "", fraction = "", exponent = "0"] =
    /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/.exec(text.trim()) ?? [];
  if (whole + fraction === "" || Math.abs(Number(exponent)) > exponentMax) return undefined;
  const units = BigInt(`${sign}${whole}${fraction}`);
  const scale = fraction.length - Number(exponent);
  return scale >= 0 ? { units, scale } : { units: units * powerOfTen(-scale), scale: 0 };
}

export function addDecimals(a: Decimal, b: Decimal): Decimal {
  if (a.scale === b.scale) return { units: a.units + b.units, scale: a.scale };
  const [fine, coarse] = a.scale > b.scale ? [a, b] : [b, a];
  return { units: fine.units + coarse.units * powerOfTen(fine.scale - coarse.scale), scale: fine.scale };
}

/** Returns a number of JSON, without an exponent. */
export function decimalText({ units, scale }: Decimal): string {
  const digits = (units < 0n ? -units : units).toString().padStart(scale + 1, "0");
  const point = digits.length - scale;
  // The pattern /0+$/ takes quadratic time on the zeros of a small number.
  let end = digits.length;
  while (end > point && digits[end - 1] === "0") end -= 1;
  const fraction = digits.slice(point, end);
  return `${units < 0n ? "-" : ""}${digits.slice(0, point)}${fraction === "" ? "" : `.${fraction}`}`;
}

function powerOfTen(exponent: number): bigint {
  return (powersOfTen[exponent] ??= 10n ** BigInt(exponent));
}
