import type { Pace } from "../pace.ts";

/** Two arrays of one length. */
export interface Keyed {
  readonly keys: Int32Array;
  readonly values: Int32Array;
}

const digitBits = 11;
const digitMask = (1 << digitBits) - 1;
const signBit = 1 << 31;

/** Sorts by the signed keys, and keeps the order of equal ones. It overwrites the given arrays. */
export async function sortByKey(given: Keyed, pace: Pace): Promise<Keyed> {
  const { length } = given.keys;
  let [sorted, spare]: [Keyed, Keyed] = [
    given,
    { keys: new Int32Array(length), values: new Int32Array(length) },
  ];
  for (let shift = 0; shift < 32; shift += digitBits) {
    moveByDigit(sorted, spare, startsOfDigits(sorted.keys, shift), shift);
    [sorted, spare] = [spare, sorted];
    if (pace.isDue) await pace.pause();
  }
  return sorted;
}

function digitOf(key: number, shift: number): number {
  return ((key ^ signBit) >>> shift) & digitMask;
}

/** Returns for each digit the number of keys with a lower one. */
function startsOfDigits(keys: Int32Array, shift: number): Int32Array {
  const starts = new Int32Array(digitMask + 2);
  for (let at = 0; at < keys.length; at += 1) {
    const next = digitOf(keys[at] ?? 0, shift) + 1;
    starts[next] = (starts[next] ?? 0) + 1;
  }
  for (let digit = 1; digit <= digitMask; digit += 1)
    starts[digit] = (starts[digit] ?? 0) + (starts[digit - 1] ?? 0);
  return starts;
}

function moveByDigit({ keys, values }: Keyed, target: Keyed, starts: Int32Array, shift: number): void {
  const { keys: targetKeys, values: targetValues } = target;
  for (let at = 0; at < keys.length; at += 1) {
    const key = keys[at] ?? 0;
    const digit = digitOf(key, shift);
    const to = starts[digit] ?? 0;
    starts[digit] = to + 1;
    targetKeys[to] = key;
    targetValues[to] = values[at] ?? 0;
  }
}
