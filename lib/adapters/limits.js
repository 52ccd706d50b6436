export const limits = {
    contextIdBytesMax: 1024,
    payloadBytesMax: 4 * 1024 * 1024,
    batchEntriesMax: 1000,
    searchHitsMax: 100,
};
