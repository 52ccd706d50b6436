import { inLanes } from "../../../system/in-lanes.js";
import { callsMax } from "../../concurrently.js";
import { requireConfirmed } from "../../erase.js";
import { eraseExpired } from "./deletion.js";
import { isExpired, pastDeadline } from "./expiry.js";
import { currentItems } from "./scan.js";
export async function sweep(ledger, prefix) {
    const passes = (item) => isExpired(ledger, item);
    const expired = await currentItems({ ledger, storePrefix: prefix, prefix, where: pastDeadline(), passes });
    // A read may have refreshed an item since the scan.
    const answers = await inLanes(expired, callsMax, async (item) => (await isExpired(ledger, item)) ? await eraseExpired(ledger, item) : undefined);
    const erased = answers.filter((unconfirmed) => unconfirmed !== undefined);
    requireConfirmed(erased.flat(), "sweep again later");
    return erased.length;
}
