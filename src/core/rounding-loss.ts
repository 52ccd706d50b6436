/**
 * Returns what `a + b` loses by rounding. A sum that adds these losses at its end is the same in any order of its terms, unless it
 * lies within about 1e-30 of its size from the middle between two doubles.
 */
export function roundingLoss(a: number, b: number): number {
  const sum = a + b;
  const partOfB = sum - a;
  // An infinite sum gives NaN.
  return a - (sum - partOfB) + (b - partOfB) || 0;
}
