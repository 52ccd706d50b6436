/**
 * Cuts a range into windows from its end, each larger than the one before: for reads that begin with the oldest entry, of which the
 * last `limit` are wanted. `isFiltered` if not every sequence has an entry that counts.
 */
export function* windowsFromEnd({ after, through }, limit, isFiltered) {
    let end = through;
    for (let size = isFiltered ? limit * 4 : limit; end > after; size *= 4) {
        const begin = Math.max(after, end - size);
        yield { after: begin, through: end };
        end = begin;
    }
}
/**
 * Returns the newest sequence that was appended before a time, 0 if there is none. It yields sequences, and is given the newest entry
 * below each, or of all for 0. Times ascend in a context, so few entries are read.
 */
export function* sequenceBefore(timeNs) {
    const newest = yield 0n;
    let before = 0n;
    let from = (newest?.sequence ?? 0n) + 1n;
    while (from - before > 1n) {
        const middle = (from + before) / 2n;
        const entry = yield middle + 1n;
        if (entry === undefined || entry.appendedAtNs < timeNs)
            before = middle;
        else
            from = middle;
    }
    return before;
}
