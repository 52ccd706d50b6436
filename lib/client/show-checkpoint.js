import { defined } from "../core/defined.js";
import { readFailure } from "./failure.js";
export async function showCheckpoint(integrity, log, knownCheckpoint, signal) {
    try {
        const sizes = { firstSize: 0n, knownCheckpoint };
        await integrity.proveConsistency(log, sizes, defined({ signal }));
        return undefined;
    }
    catch (error) {
        signal?.throwIfAborted();
        const { reason, message } = readFailure(error);
        return reason === "SIGNED_HISTORY_CHANGED" ? message : undefined;
    }
}
