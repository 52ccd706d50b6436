/**
 * Pairs steps that only their order and their times tell apart, such as each "Yes." of a chat whose tracing began late.
 *
 * @module
 */

interface Timed {
  readonly timeMs: number;
}

/** Longer lists are divided, so that the work stays about linear. */
const cellsMax = 4096;

/** Gives each step of the shorter list a partner. The pairs keep the order of both lists, and are as close in time as possible. */
export function alignedByTime<Step extends Timed>(
  left: readonly Step[],
  right: readonly Step[],
): [Step, Step][] {
  if (left.length > right.length) return alignedByTime(right, left).map(([one, other]) => [other, one]);
  if (left.length === right.length) return left.map((step, at) => [step, right[at] as Step]);
  const isSmall = left.length <= 1 || left.length * (right.length - left.length) <= cellsMax;
  return isSmall ? closestPairs(left, right) : dividedPairs(left, right);
}

function closestPairs<Step extends Timed>(few: readonly Step[], many: readonly Step[]): [Step, Step][] {
  const spare = many.length - few.length;
  /** For each of `few`: the least sum of distances up to it, by the number of `many` that may be skipped. */
  const costs: number[][] = [];
  for (const [at, { timeMs }] of few.entries()) {
    const row: number[] = [];
    for (let skipped = 0; skipped <= spare; skipped += 1) {
      const distance = Math.abs(timeMs - (many[at + skipped] as Step).timeMs);
      row.push(Math.min(row.at(-1) ?? Infinity, (costs.at(-1)?.[skipped] ?? 0) + distance));
    }
    costs.push(row);
  }
  const pairs: [Step, Step][] = [];
  for (let at = few.length - 1, skipped = spare; at >= 0; at -= 1) {
    while (skipped > 0 && costs[at]?.[skipped - 1] === costs[at]?.[skipped]) skipped -= 1;
    pairs.push([few[at] as Step, many[at + skipped] as Step]);
  }
  return pairs.reverse();
}

function dividedPairs<Step extends Timed>(few: readonly Step[], many: readonly Step[]): [Step, Step][] {
  const middle = Math.floor(few.length / 2);
  const middleMs = ((few[middle - 1] as Step).timeMs + (few[middle] as Step).timeMs) / 2;
  const lastCut = middle + many.length - few.length;
  let cut = middle;
  while (cut < lastCut && (many[cut] as Step).timeMs < middleMs) cut += 1;
  return [
    ...alignedByTime(few.slice(0, middle), many.slice(0, cut)),
    ...alignedByTime(few.slice(middle), many.slice(cut)),
  ];
}
