import { Code, ConnectError } from "@connectrpc/connect";
import { reconnecting } from "./lively-stream.js";
import { WatchAllReader, } from "./watch-all-reader.js";
export function watchAll(calls, options, policy, servers) {
    const items = follow(calls, options, policy, servers, new WatchAllReader(options));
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
async function* follow(calls, { prefix = "", key = "", heartbeatMs = 15_000, signal }, policy, servers, reader) {
    const watching = {
        open: (both) => open(calls, { prefix, key, heartbeatMs, ...reader.request }, servers, both),
        *read(message) {
            for (const item of reader.read(message)) {
                signal?.throwIfAborted();
                yield item;
            }
        },
        // While a cluster is updated, an older node may answer in the place of the one that served it.
        mayPass: ({ code }, wasConnected, attempts) => code === "UNIMPLEMENTED" && (wasConnected || attempts < servers),
        heartbeatMs,
        signal,
    };
    try {
        return yield* reconnecting(watching, policy);
    }
    catch (error) {
        throw explained(error, reader.request.after !== "");
    }
}
async function* open(calls, request, servers, signal) {
    try {
        return yield* calls.followContexts(request, { signal });
    }
    catch (error) {
        if (request.after !== "" || !isUnimplemented(error))
            throw error;
    }
    // Each refusal moves on to the next address, so one attempt could miss the only server that has the call every time.
    for (let attempt = 1;; attempt += 1) {
        try {
            return yield* calls.watchContexts(request, { signal });
        }
        catch (error) {
            if (attempt >= servers || !isUnimplemented(error))
                throw error;
        }
    }
}
function isUnimplemented(error) {
    return error instanceof ConnectError && error.code === Code.Unimplemented;
}
function explained(error, hasOrderCursor) {
    if (!isUnimplemented(error))
        return error;
    // What servers of version 0.1.0 answer, others answer too.
    const text = hasOrderCursor
        ? "the server cannot continue after this cursor: it is of an older version than the server that made the cursor, or no ledger; update it, or check the address"
        : "the server cannot follow many contexts with one call: it is of an older version, or no ledger; update it, check the address, or watch the contexts one by one";
    return new ConnectError(text, Code.Unimplemented);
}
