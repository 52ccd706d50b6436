import { atMost } from "./at-most.js";
const reconnectMs = 2500;
export async function* watchProducer(ledger, contextId, { after, silenceMs, signal }) {
    const left = new AbortController();
    const leave = () => left.abort();
    signal?.throwIfAborted();
    signal?.addEventListener("abort", leave);
    const items = ledger.watch(contextId, { after, signal: left.signal });
    let seen = after;
    // Waits while the ledger is away: its silence is not the producer's.
    const hasMore = async () => ((await ledger.last(contextId, { limit: 1 }))[0]?.sequence ?? 0n) > seen;
    try {
        for (let next = items.next();;) {
            const ms = silenceMs();
            const item = (await (ms === undefined ? next : atMost(ms, next)))?.value;
            if (item === undefined) {
                const isAlive = (await hasMore()) || (await atMost(Math.min(ms ?? 0, reconnectMs), next)) || (await hasMore());
                if (!isAlive)
                    yield "silent";
                continue;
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
        signal?.removeEventListener("abort", leave);
        leave();
    }
}
