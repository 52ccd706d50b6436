export function* windowsFromEnd({ after, through }, limit, isFiltered) {
    let end = through;
    for (let size = isFiltered ? limit * 4 : limit; end > after; size *= 4) {
        const begin = Math.max(after, end - size);
        yield { after: begin, through: end };
        end = begin;
    }
}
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
