import { readFailure } from "./failure.js";
import { cosignedEvidence, lacksWitnesses } from "./make-evidence.js";
import { pause } from "./pause.js";
const witnessWaitMs = 130_000;
const witnessPollMs = 500;
export async function whenCosigned(source, entry, { hasher, unwitnessed = false, cosignContext = false, onWait }) {
    for (let waitedMs = 0;; waitedMs += witnessPollMs) {
        try {
            return await cosignedEvidence(source, hasher, { ...entry, unwitnessed, cosignContext });
        }
        catch (error) {
            if (readFailure(error).reason !== "NOT_COSIGNED_YET" || waitedMs >= witnessWaitMs)
                throw error;
        }
        onWait?.();
        await pause(witnessPollMs, source.signal);
    }
}
export async function twoStepEvidence(source, entry, options) {
    return await whenCosigned(source, entry, options).catch((error) => {
        if (!lacksWitnesses(error) || options.cosignContext === true)
            throw error;
        return cosignedEvidence(source, options.hasher, { ...entry, unwitnessed: true });
    });
}
