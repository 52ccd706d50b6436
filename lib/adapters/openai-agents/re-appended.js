export function formerSequenceOf(metadata) {
    const digits = /^\d+(?= )/.exec(metadata["converge-ledger/moved"] ?? "")?.[0];
    return digits === undefined ? undefined : Number(digits);
}
export function renumbered(marker, moved) {
    const pairs = [...moved].toSorted(([left], [right]) => left - right);
    const fork = (pairs[0]?.[0] ?? 1) - 1;
    const within = (from, to) => pairs.filter(([former]) => former >= from && former <= to).map(([, sequence]) => sequence);
    const { start, through, removes, adds } = marker;
    return {
        ...marker,
        start: Math.min(start, fork),
        through: through <= fork || through === start ? Math.min(through, fork) : (within(1, through).at(-1) ?? fork),
        removes: [
            ...within(1, start),
            ...removes.flatMap((former) => (former <= fork ? former : (moved.get(former) ?? []))),
        ],
        adds: adds.flatMap(([from, to]) => [
            ...(from <= fork ? [[from, Math.min(to, fork)]] : []),
            ...within(from, to).map((sequence) => [sequence, sequence]),
        ]),
    };
}
