import { atMost } from "./at-most.js";
import { batchesOf } from "./batches.js";
import { doneEvent } from "./chunks.js";
import { changeIn } from "./stream-log.js";
const heartbeatsPerSilence = 5;
const lastBatchMs = 100;
export function flushMsMaxOf(silenceMs) {
    return Math.floor(silenceMs / 2);
}
export async function produce(log, stream, makeStream, { flushMs, onError }) {
    const unwanted = new AbortController();
    // Heartbeats begin while the application still prepares its stream.
    const source = (async () => (await makeStream(unwanted.signal)).getReader())();
    // It may fail before the first read, which reports that.
    source.catch(() => { });
    const read = async () => await (await source).read();
    const stop = () => {
        unwanted.abort();
        // Cancelling one branch of a tee settles only when the other has ended.
        source.then((reader) => reader.cancel()).catch(() => { });
    };
    try {
        // A continued stream keeps the silence of its first producer, which may be shorter than this process has.
        const times = {
            flushMs: Math.min(flushMs, flushMsMaxOf(stream.silenceMs)),
            idleMs: stream.silenceMs / heartbeatsPerSilence,
        };
        await store(log, stream, batchesOf(read, times), stop);
    }
    catch (error) {
        onError(error);
        // The application saves its answer when the source has been read to its end.
        const drain = async () => {
            while (!(await read()).done)
                ;
        };
        await Promise.allSettled([unwanted.signal.aborted || log.change(stream, "failed"), drain()]);
    }
}
async function store(log, stream, batches, stop) {
    const { ledger, contextId } = log;
    // A producer that continues a stream has not seen what came before its claim.
    if (stream.since > stream.start && (await log.current())?.since !== stream.since)
        return stop();
    let [after, count] = [stream.since, 0];
    const put = async (batch) => {
        count += 1;
        const sequence = await log.putBatch(stream, batch, count);
        const changes = [];
        if (sequence > after + 1n)
            for await (const entry of ledger.get(contextId, { after, before: sequence })) {
                const change = changeIn(entry, stream);
                if (change !== undefined)
                    changes.push(change);
            }
        after = sequence;
        return changes;
    };
    for await (const batch of batches) {
        const changes = await put(batch);
        if (changes.length === 0)
            continue;
        // The page can continue a message before the end of this stream is stored. A replay of the message needs that end.
        const isReplaced = changes.every((change) => change === "replaced");
        const last = isReplaced ? (await atMost(lastBatchMs, batches.next()))?.value : undefined;
        stop();
        if (last !== undefined && last.at(-1) === doneEvent)
            changes.push(...(await put(last)));
        if (changes.includes("deleted"))
            await eraseLate(log, after);
        return;
    }
    await log.change(stream, "finished");
}
async function eraseLate({ ledger, contextId }, sequence) {
    const { pending } = await ledger.eraseValue(contextId, sequence, { reason: "stream deleted" });
    if (pending.length > 0)
        throw new Error(`the erasure of ${contextId}@${sequence} is recorded, but not confirmed by ${pending.length} nodes`);
}
