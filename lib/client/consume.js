import { Code, ConnectError } from "@connectrpc/connect";
import { shareName } from "../core/context-share.js";
import { defined } from "../core/defined.js";
import { quote } from "../core/errors.js";
import { readFailure } from "./failure.js";
import { oncePerMinute } from "./once-per-minute.js";
import { WorkerRun } from "./worker-run.js";
const heartbeatMs = 5000;
export async function consume(ledger, consumer, options, handler) {
    checkArguments(options, handler);
    const { prefix = "", key = "", share, signal, concurrency = 1, onNotice = refuseGap } = options;
    const name = share === undefined ? consumer : shareName(consumer, share);
    const parts = {
        watch: (from) => ledger.watchAll({ ...from, prefix, key, share, heartbeatMs }),
        save: (cursor, previous, saving) => ledger.saveProgress({ name, prefix, key, cursor, previous }, saving),
        handler,
        concurrency,
        signal,
        untilCaughtUp: options.untilCaughtUp === true,
        saveAfterMs: options.saveAfterMs ?? 1000,
        saveAfterEntries: options.saveAfterEntries ?? Math.max(1000, 4 * concurrency),
        onNotice,
        onErased: options.onErased ?? oncePerMinute(warnOfErased),
        onOtherWorker: oncePerMinute(() => warn(`another worker saves under the name ${quote(name)}, so both get every entry; give each a share`)),
        onHeldUp: oncePerMinute((entry) => warn(`consumer ${quote(name)} reads no more until entry ${entry} is handled: it holds saveAfterEntries entries or 64 MiB`)),
        onUnnamedFailure: (entry) => warn(`the handler of consumer ${quote(name)} has failed at entry ${entry}`),
    };
    let cursor = await savedCursor(ledger, name, { prefix, key }, signal);
    while (cursor !== undefined) {
        const run = new WorkerRun(parts, cursor);
        cursor = await run.run();
        if (cursor === undefined || !run.hasBegun)
            continue;
        const message = `consumer ${quote(name)} was reset, and continues at its new position`;
        await onNotice({ kind: "replay", reason: "consumer-reset", message, cursor });
    }
}
async function savedCursor({ consumers }, name, { prefix, key }, signal) {
    try {
        const saved = await consumers.get(name, defined({ signal }));
        // The save of another prefix or key is refused, and says why.
        return saved.prefix === prefix && saved.key === key ? saved.cursor : "";
    }
    catch (error) {
        if (signal?.aborted)
            return undefined;
        if (readFailure(error).reason === "CONSUMER_NOT_FOUND")
            return "";
        throw error;
    }
}
function warnOfErased({ message }) {
    warn(`${message} (at most one warning a minute; onErased gets all)`);
}
function warn(message) {
    // oxlint-disable-next-line no-console -- nobody else would learn of it
    console.warn(`converge-ledger: ${message}`);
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
    for (const field of ["concurrency", "saveAfterMs", "saveAfterEntries"]) {
        const value = options[field] ?? 1;
        if (!Number.isInteger(value) || value < 1 || value >= 2 ** 31)
            throw new RangeError(`${field} is ${String(value)}: give a whole number from 1 to ${2 ** 31 - 1}`);
    }
}
