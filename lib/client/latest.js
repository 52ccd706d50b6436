import { create } from "@bufbuild/protobuf";
import { limits } from "../core/limits.js";
import { EntrySchema } from "../gen/converge/context/v1/context_pb.js";
import { ledgerEntry } from "./entry.js";
import { gapTeller } from "./scan.js";
import { selectionMessage } from "./selection.js";
export async function latest(options, send) {
    const { limit: wanted = Infinity, newestFirst = false, offset = 0, pageToken = "" } = options;
    if (!(wanted >= 1))
        throw new RangeError(`limit is ${wanted}: give 1 or more, or leave it out for all`);
    const request = {
        selection: selectionMessage(options),
        among: selectionMessage({ where: options.among }).filters ?? [],
        newestFirst,
        withoutPayloads: options.payloads === false,
        allowGaps: options.onGap !== undefined,
    };
    const tell = gapTeller(options);
    const entries = new Map();
    for (let start = { offset, pageToken };;) {
        const limit = Math.min(wanted - entries.size, limits.latestEntriesMax);
        const { nextPageToken, ...page } = await send({ ...request, ...start, limit });
        tell(page.gaps);
        for (const { contextId, entry = create(EntrySchema) } of page.entries)
            entries.set(`${contextId}\n${entry.key}`, { contextId, entry: ledgerEntry(entry, contextId) });
        if (nextPageToken === "" || entries.size >= wanted)
            return { entries: [...entries.values()], nextPageToken };
        start = { offset: 0, pageToken: nextPageToken };
    }
}
