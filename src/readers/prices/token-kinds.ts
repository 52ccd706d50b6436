/**
 * The kinds of units that providers bill apart, as a set of bits: one for each row of `furtherRates`. Input images are left out,
 * because most providers bill them as text.
 *
 * @module
 */

import { furtherRates, type RateField } from "../../core/price-rates.ts";
import type { Tokens } from "../message.ts";

const bit = Object.fromEntries(furtherRates.map(({ field }, at) => [field, 1 << at])) as Record<
  RateField,
  number
>;

export function kindsOf({ cached, cacheWritten = 0, extras }: Tokens): number {
  const forAnHour = extras?.writtenForAnHour ?? 0;
  const common = (cached ? bit.cached : 0) | (cacheWritten > forAnHour ? bit.cacheWrite : 0);
  if (extras === undefined) return common;
  return (
    common |
    (forAnHour ? bit.cacheWrite1h : 0) |
    (extras.audioInput ? bit.audioInput : 0) |
    (extras.audioOutput ? bit.audioOutput : 0) |
    (extras.visual?.imageOutput ? bit.imageOutput : 0) |
    (extras.visual?.videoOutput ? bit.videoOutput : 0) |
    (extras.webSearches ? bit.webSearch : 0)
  );
}

/** `rateOf` takes the keys of the price list. */
export function unratedKindsOf(rateOf: (key: string) => number | undefined): number {
  let kinds = 0;
  for (const { field, key } of furtherRates) if (rateOf(key) === undefined) kinds |= bit[field];
  // The list gives a model that only draws, such as gpt-image-1, the rate of images as that of its output.
  return kinds & bit.imageInput ? kinds : kinds & ~bit.imageOutput;
}

/** Returns the names of their rates. */
export function rateNamesOf(kinds: number): string[] {
  return kinds === 0 ? [] : furtherRates.filter(({ field }) => kinds & bit[field]).map(({ name }) => name);
}
