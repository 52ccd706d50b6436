import { doneEvent, isStartEvent } from "./chunks.js";
import { follow, readEarlier } from "./follow.js";
import { eventsOf } from "./message.js";
const otherStreamsMax = 4;
export async function* followMessage(log, stream, signal) {
    const batches = follow(log, stream, signal);
    try {
        for (;;) {
            const next = await batches.next();
            if (next.done)
                return next.value;
            const batch = next.value;
            const start = batch.find(isStartEvent);
            if (start === undefined) {
                yield batch;
                continue;
            }
            const beginning = await beginningOf(log, stream, start["messageId"], batch.begunAt);
            // Without a start event the page keeps the message that it has.
            if (beginning === undefined)
                return "incomplete";
            const at = batch.indexOf(start) + 1;
            // The metadata of this start event is newer than that of the beginning.
            const middle = beginning.length === 0 ? [] : [...beginning, ...metadataEvents(start)];
            yield [...batch.slice(0, at), ...middle, ...batch.slice(at)];
            return yield* batches;
        }
    }
    finally {
        await batches.return("stopped");
    }
}
export async function startEventOf(batches) {
    for await (const batch of batches) {
        const start = batch.find(isStartEvent);
        if (start !== undefined)
            return start;
    }
    return undefined;
}
async function beginningOf(log, stream, messageId, begunAt = stream.start) {
    if (stream.continues === null)
        return [];
    if (stream.continues !== undefined) {
        const message = await log.message(stream.continues);
        return message && eventsOf(message);
    }
    if (messageId === undefined)
        return [];
    let others = 0;
    for await (const earlier of log.before(stream)) {
        if ((await startEventOf(readEarlier(log, earlier)))?.["messageId"] === messageId) {
            const [beginning, { chunks, ending }] = await Promise.all([
                beginningOf(log, earlier, messageId, begunAt),
                readAll(readEarlier(log, earlier)),
            ]);
            if (beginning === undefined || ending === "deleted")
                return undefined;
            return wasSuperseded(earlier, chunks) ? beginning : [...beginning, ...chunks.flatMap(withoutFraming)];
        }
        others += 1;
        if (others >= otherStreamsMax && (begunAt >= stream.start || earlier.start < begunAt))
            break;
    }
    return begunAt < stream.start ? undefined : [];
}
export async function readAll(batches) {
    const all = [];
    let next = await batches.next();
    for (; !next.done; next = await batches.next())
        all.push(next.value);
    return { chunks: all.flat(), ending: next.value };
}
function wasSuperseded({ state }, chunks) {
    if (state !== "running" && state !== "finished")
        return false;
    return !chunks.some((chunk) => typeof chunk === "string" ? chunk === doneEvent : /^finish$|^tool-/.test(String(chunk["type"])));
}
function withoutFraming(chunk) {
    if (typeof chunk === "string")
        return chunk === doneEvent ? [] : [chunk];
    return ["start", "finish", "abort", "error"].includes(String(chunk["type"]))
        ? metadataEvents(chunk)
        : [chunk];
}
function metadataEvents({ messageMetadata }) {
    return messageMetadata === undefined ? [] : [{ type: "message-metadata", messageMetadata }];
}
