import { referenceText } from "../core/causes.js";
import { quote } from "../core/errors.js";
import { sameBytes } from "../core/same-bytes.js";
import { readReference } from "./causes.js";
import { cosignedEvidence, entryEvidence, lacksWitnesses, } from "./make-evidence.js";
import { VerificationError } from "./verification-error.js";
import { whenCosigned } from "./when-cosigned.js";
export async function proveEntry(client, entry, options) {
    const reference = readReference(entry, "entry");
    const name = { contextId: reference.contextId, sequence: BigInt(reference.sequence) };
    const source = { client, signal: options.signal ?? new AbortController().signal };
    const made = await chosenEvidence(source, name, options);
    if (reference.contentHash !== undefined && !sameBytes(reference.contentHash, made.proven.leaf))
        throw new VerificationError("entry-changed", `the server has another entry at ${quote(referenceText(reference))}`);
    return made;
}
export async function chosenEvidence(source, entry, options) {
    const { hasher, unwitnessed = false, cosignContext = false } = options;
    if (cosignContext)
        return await cosignedEvidence(source, hasher, { ...entry, cosignContext });
    if (unwitnessed)
        return await entryEvidence(source, hasher, entry);
    return await whenCosigned(source, entry, options).catch((error) => lacksWitnesses(error) ? entryEvidence(source, hasher, entry) : Promise.reject(error));
}
