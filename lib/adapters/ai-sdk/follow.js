import { readFailure } from "../../client/index.js";
import { atMost } from "./at-most.js";
import { doneEvent } from "./chunks.js";
import { changeIn, chunksKey } from "./stream-log.js";
const reconnectMs = 2500;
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
        yield batch;
    }
    return mayLackEnd ? "deleted" : ifSilent;
}
async function* liveEntries(log, { start, silenceMs }, giveUp, signal) {
    const left = new AbortController();
    signal?.addEventListener("abort", () => left.abort());
    const items = log.ledger.watch(log.contextId, { after: start, signal: left.signal });
    let seen = start;
    // Waits while the ledger is away: its silence is not the producer's.
    const hasMore = async () => (await log.latestSequence()) > seen;
    try {
        for (let next = items.next();;) {
            const item = (await atMost(silenceMs, next))?.value;
            if (item === undefined) {
                if ((await hasMore()) || (await atMost(Math.min(silenceMs, reconnectMs), next)) || (await hasMore()))
                    continue;
                await giveUp().catch(unlessRefused);
                if (await hasMore())
                    continue;
                return;
            }
            if (item.kind === "entry") {
                seen = item.entry.sequence;
                yield item.entry;
            }
            else if (item.kind !== "caught-up")
                return;
            next = items.next();
        }
    }
    finally {
        left.abort();
    }
}
function unlessRefused(error) {
    if (!["PERMISSION_DENIED", "RESOURCE_EXHAUSTED"].includes(readFailure(error).code))
        throw error;
}
