/** What is looked at in an entry. */
interface Dated {
  readonly sequence: bigint;
  readonly appendedAtNs: bigint;
}

/**
 * Returns the newest sequence that was appended before a time, 0 if there is none. It yields sequences, and is given the newest entry
 * below each, or of all for 0. Times ascend in a context, so few entries are read.
 */
export function* sequenceBefore(timeNs: bigint): Generator<bigint, bigint, Dated | undefined> {
  const newest = yield 0n;
  let before = 0n;
  let from = (newest?.sequence ?? 0n) + 1n;
  while (from - before > 1n) {
    const middle = (from + before) / 2n;
    const entry = yield middle + 1n;
    if (entry === undefined || entry.appendedAtNs < timeNs) before = middle;
    else from = middle;
  }
  return before;
}
