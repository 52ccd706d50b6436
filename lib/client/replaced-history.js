export function beginsAgainAfter({ reason, sequence }) {
    if (reason === "HISTORY_REPLACED")
        return BigInt(sequence ?? 0);
    // The entries up to there were of another history. Older servers name their newest entry, after which some would be missed.
    return reason === "SEQUENCE_ABOVE_HEAD" && sequence !== undefined ? 0n : undefined;
}
export function isBehind({ reason, sequence }) {
    return reason === "SEQUENCE_ABOVE_HEAD" && sequence === undefined;
}
