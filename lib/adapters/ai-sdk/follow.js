import { readFailure } from "../../client/index.js";
import { doneEvent } from "./chunks.js";
import { changeIn, chunksKey } from "./stream-log.js";
import { watchProducer } from "./watch-producer.js";
export function follow(log, stream, signal) {
    return batchesIn(log, stream, (ifSilent) => stream.state === "running"
        ? liveEntries(log, stream, () => log.change(stream, ifSilent()), signal)
        : log.ledger.get(log.contextId, { after: stream.start, before: stream.since + 1n }));
}
export function readEarlier(log, stream) {
    const before = stream.state === "running" ? 0n : stream.since + 1n;
    return batchesIn(log, stream, async function* () {
        for await (const entry of log.ledger.get(log.contextId, { after: stream.start, before }))
            if (changeIn(entry, stream) !== "replaced")
                yield entry;
    });
}
async function* batchesIn(log, stream, entriesOf) {
    let producer = stream.start;
    let count = 0;
    let ifSilent = "interrupted";
    // An erased batch shows by the number of the next one, unless it was the last.
    let mayLackEnd = false;
    for await (const entry of entriesOf(() => ifSilent)) {
        if (entry.erased !== undefined && ifSilent !== "finished")
            mayLackEnd = true;
        const change = changeIn(entry, stream);
        if (change !== undefined && mayLackEnd)
            return "deleted";
        if (change === "running")
            [producer, count] = [entry.sequence, 0];
        else if (change === "interrupted" && entry.sequence < stream.since)
            producer = undefined;
        else if (change !== undefined)
            return change;
        if (entry.key !== chunksKey || entry.metadata["producer"] !== String(producer))
            continue;
        count += 1;
        if (entry.metadata["batch"] !== String(count))
            return "deleted";
        mayLackEnd = false;
        const batch = await log.ledger.read(log.contextId, entry).json();
        if (batch.at(-1) === doneEvent)
            ifSilent = "finished";
        const { begunAt = "" } = entry.metadata;
        yield /^\d+$/.test(begunAt) ? Object.assign(batch, { begunAt: BigInt(begunAt) }) : batch;
    }
    return mayLackEnd ? "deleted" : ifSilent;
}
async function* liveEntries(log, { start, silenceMs }, giveUp, signal) {
    let seen = start;
    for await (const item of watchProducer(log.ledger, log.contextId, {
        after: start,
        silenceMs: () => silenceMs,
        signal,
    })) {
        if (item === "silent") {
            await giveUp().catch(unlessRefused);
            if ((await log.latestSequence()) <= seen)
                return;
        }
        else {
            seen = item.sequence;
            yield item;
        }
    }
}
export function unlessRefused(error) {
    if (!["PERMISSION_DENIED", "RESOURCE_EXHAUSTED"].includes(readFailure(error).code))
        throw error;
}
