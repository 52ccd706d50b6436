import { readFailure } from "../../../client/index.js";
import { inLanes } from "../../../system/in-lanes.js";
import { callsMax } from "../../concurrently.js";
import { kinds } from "./layout.js";
const refreshesPerTtlMax = 100;
export function ttlMetadata(minutes) {
    if (!minutes)
        return {};
    const ttl = Math.max(0, Math.round(minutes * 60_000));
    // The server finds metadata by its words. With the unit, a query for a round number does not find the item.
    return { ttl: `${ttl}ms`, expires: `${Date.now() + ttl}ms` };
}
export function pastDeadline() {
    return { "meta.expires": { "<=": `${Date.now()}ms` } };
}
export async function isExpired(ledger, item) {
    return await endsBy(ledger, item, Date.now());
}
export async function refresh(ledger, items) {
    const failures = [];
    const extend = async (item) => {
        const ttl = millisecondsIn(item.entry, "ttl");
        if (ttl === undefined || !(await endsBy(ledger, item, Date.now() + ttl - 1)))
            return;
        // The surplus spares the next reads an entry of their own.
        const expires = `${Date.now() + ttl + Math.floor(ttl / refreshesPerTtlMax)}ms`;
        try {
            await ledger.put(item.context, refreshKeyOf(item), {}, { metadata: { kind: kinds.refresh, expires } });
        }
        catch (error) {
            // A scope or a limit may concern this namespace alone. An outage would delay the read for every item.
            const { transient, code } = readFailure(error);
            if (transient || (code !== "PERMISSION_DENIED" && code !== "RESOURCE_EXHAUSTED"))
                throw error;
            failures.push(error);
        }
    };
    await inLanes(items, callsMax, extend).catch((error) => failures.push(error));
    if (failures.length > 0) {
        // oxlint-disable-next-line no-console -- BaseStore has no way to report it
        console.warn(`converge-ledger: could not refresh a TTL (${readFailure(failures[0]).message}): leave out refreshOnRead if this reader may not append`);
    }
}
async function endsBy(ledger, item, timeMs) {
    if ((millisecondsIn(item.entry, "expires") ?? Infinity) > timeMs)
        return false;
    const refreshes = await ledger.last(item.context, { key: refreshKeyOf(item), limit: 1 });
    return refreshes.every((entry) => (millisecondsIn(entry, "expires") ?? 0) <= timeMs);
}
function refreshKeyOf({ entry }) {
    return `@${entry.metadata["version"] ?? ""}`;
}
function millisecondsIn({ metadata }, name) {
    const digits = /^(\d{1,15})ms$/.exec(metadata[name] ?? "")?.[1];
    return digits === undefined ? undefined : Number(digits);
}
