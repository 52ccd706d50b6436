export function beginsAgainAfter({ reason, sequence }) {
    const isGone = reason === "HISTORY_REPLACED" || (reason === "SEQUENCE_ABOVE_HEAD" && sequence !== undefined);
    return isGone ? BigInt(sequence ?? 0) : undefined;
}
export function isBehind({ reason, sequence }) {
    return reason === "SEQUENCE_ABOVE_HEAD" && sequence === undefined;
}
