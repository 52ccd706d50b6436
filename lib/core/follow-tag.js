export const followTag = {
    event: 0x0a,
    entryEvent: 0x0a,
    cursor: 0x3a,
    contextId: 0x0a,
    entry: 0x12,
};
