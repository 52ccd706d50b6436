import { reconnecting } from "./lively-stream.js";
import { WatchAllReader, } from "./watch-all-reader.js";
export function watchAll(calls, options, policy) {
    const items = follow(calls, options, policy, new WatchAllReader(options));
    // Without the callback, the reader returns no such items.
    return options.onErased === undefined
        ? items
        : withoutErased(items, options);
}
async function* withoutErased(items, { onErased, onProgress }) {
    for await (const item of items) {
        if (item.kind === "erased") {
            await onErased?.(item);
            onProgress?.(item.cursor);
        }
        else
            yield item;
    }
    throw new Error("a watch ends only by throwing");
}
async function* follow(calls, { prefix = "", key = "", share, heartbeatMs = 15_000, signal }, policy, reader) {
    const watching = {
        open: (both) => calls.followContexts({ prefix, key, share, heartbeatMs, ...reader.request }, { signal: both }),
        *read(message) {
            for (const item of reader.read(message)) {
                signal?.throwIfAborted();
                yield item;
            }
        },
        heartbeatMs,
        signal,
    };
    return yield* reconnecting(watching, policy);
}
