/**
 * Counts and sums are decimals, as the server's are, so that adding parts and bars loses no digit.
 *
 * @module
 */

import { type Decimal, decimalText } from "../../src/core/decimal.ts";
import { count } from "../shell/format.ts";

export function digitsOf(amount: Decimal): `${number}` {
  return decimalText(amount) as `${number}`;
}

export function amountText(amount: Decimal): string {
  return count(digitsOf(amount));
}

/** For orders and the lengths of bars. */
export function sizeOf(amount: Decimal): number {
  return Number(decimalText(amount));
}
