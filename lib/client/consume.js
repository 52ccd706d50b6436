import { Code, ConnectError } from "@connectrpc/connect";
import { defined } from "../core/defined.js";
import { quote } from "../core/errors.js";
import { ConsumerPosition } from "./consumer-position.js";
import { readFailure } from "./failure.js";
import { oncePerMinute } from "./once-per-minute.js";
const heartbeatMs = 5000;
export async function consume(ledger, name, options, handler) {
    checkArguments(options, handler);
    const { prefix = "", key = "", signal, saveAfterMs = 1000, saveAfterEntries = 1000 } = options;
    const ending = new AbortController();
    const end = () => ending.abort(signal?.reason);
    // Edge runtimes have no AbortSignal.any.
    signal?.addEventListener("abort", end);
    if (signal?.aborted)
        end();
    let position;
    try {
        const cursor = await savedCursor(ledger.consumers, name, { prefix, key }, ending.signal);
        position = new ConsumerPosition({
            cursor,
            save: (newer, saving) => ledger.consumers.save(name, { prefix, key, cursor: newer }, { signal: saving }),
            saveAfterMs,
            saveAfterEntries,
            ending,
        });
        const after = cursor === "" ? undefined : cursor;
        for await (const item of ledger.watchAll({
            prefix,
            key,
            onErased: options.onErased ?? oncePerMinute(warnOfErased),
            heartbeatMs,
            onProgress: position.moved,
            signal: ending.signal,
            ...defined({ after }),
        })) {
            ending.signal.throwIfAborted();
            if (item.kind === "entry")
                await handler({ contextId: item.contextId, entry: item.entry });
            else
                await (options.onNotice ?? refuseGap)(item);
            await position.advance(item.cursor);
            if (item.kind === "caught-up" && options.untilCaughtUp === true)
                break;
        }
    }
    catch (error) {
        if (signal?.aborted !== true || error !== signal.reason) {
            // The first failure matters more, and an older position only repeats entries.
            await position?.finish().catch(() => { });
            throw error;
        }
    }
    finally {
        signal?.removeEventListener("abort", end);
    }
    await position?.finish();
}
async function savedCursor(consumers, name, { prefix, key }, signal) {
    const saved = await consumers.get(name, { signal }).catch((error) => {
        signal.throwIfAborted();
        if (readFailure(error).reason === "CONSUMER_NOT_FOUND")
            return undefined;
        throw error;
    });
    // The save of another prefix or key is refused, and says why.
    const cursor = saved?.prefix === prefix && saved.key === key ? saved.cursor : "";
    await consumers.save(name, { prefix, key, cursor }, { signal });
    return cursor;
}
function warnOfErased({ message }) {
    // oxlint-disable-next-line no-console -- nobody else would learn of the loss
    console.warn(`converge-ledger: ${message} (at most one warning a minute; onErased gets all)`);
}
function refuseGap(notice) {
    if (notice.kind !== "failure" || notice.skipped === undefined)
        return;
    const { contextId, skipped, failure } = notice;
    const entries = `entries ${skipped.after + 1n} to ${skipped.through} of context ${quote(contextId)}`;
    const remedy = "repair them, or pass onNotice to continue without them";
    throw new ConnectError(`${entries} cannot be read: ${failure.message}; ${remedy}`, Code.DataLoss);
}
function checkArguments(options, handler) {
    if (typeof handler !== "function")
        throw new TypeError("the handler is missing: call consume(name, { prefix }, handler)");
    if (typeof options !== "object" || "after" in options)
        throw new TypeError("consume takes { prefix }, and begins at the saved position; consumers.save sets another");
    for (const field of ["saveAfterMs", "saveAfterEntries"]) {
        const value = options[field] ?? 1;
        if (!Number.isInteger(value) || value < 1 || value >= 2 ** 31)
            throw new RangeError(`${field} is ${String(value)}: give a whole number from 1 to ${2 ** 31 - 1}`);
    }
}
