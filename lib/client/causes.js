import { parseReference, referenceText } from "../core/causes.js";
import { checkCauses } from "../core/check-causes.js";
import { quote } from "../core/errors.js";
import { hashBytes } from "../core/hasher.js";
import { unhex } from "../core/hex.js";
import { sameBytes } from "../core/same-bytes.js";
export function readReference(reference, name) {
    const invalid = (problem) => new TypeError(`${name} ${problem}: give an entry, a hit or a receipt as the client returned it, "context@5", or { context, sequence }`);
    if (typeof reference === "string") {
        const parsed = parseReference(reference);
        if (parsed === undefined)
            throw invalid(`is the text ${quote(reference)}`);
        return parsed;
    }
    if (typeof reference !== "object" || reference === null)
        throw invalid(reference === undefined || reference === null ? `is ${String(reference)}` : `is a ${typeof reference}`);
    if (Array.isArray(reference))
        throw invalid("is a list");
    if ("then" in reference)
        throw invalid("is a promise that was not awaited");
    // The notice of a reset has a context and a sequence too.
    if ("kind" in reference && reference.kind === "reset")
        throw invalid("is the notice of a reset");
    const place = ("entry" in reference && reference.entry) || reference;
    const contextId = place["context"] ?? place["contextId"];
    if (typeof contextId !== "string" || contextId === "")
        throw invalid("has no context (copies of entries lose it)");
    const sequence = typeof place["sequence"] === "bigint" ? Number(place["sequence"]) : place["sequence"];
    if (typeof sequence !== "number" || !Number.isSafeInteger(sequence) || sequence < 1)
        throw invalid("has no sequence that is a whole number from 1 to 2^53-1");
    const hash = place["contentHash"] ?? place["hash"] ?? "";
    const contentHash = typeof hash === "string" ? unhex(hash) : hash;
    if (!(contentHash instanceof Uint8Array) || ![0, hashBytes].includes(contentHash.length))
        throw invalid(`has a hash that is not ${hashBytes} bytes`);
    return contentHash.length === 0 ? { contextId, sequence } : { contextId, sequence, contentHash };
}
export function causeMessages(...lists) {
    const distinct = new Map();
    for (const list of lists) {
        if (list === undefined)
            continue;
        const isList = Array.isArray(list);
        if (!isList)
            throw new TypeError("causes is not a list: write causes: [entry]");
        for (const [at, reference] of list.entries()) {
            const cause = readReference(reference, `causes[${at}]`);
            const text = referenceText(cause);
            const known = distinct.get(text)?.contentHash;
            if (known === undefined)
                distinct.set(text, cause);
            else if (!sameBytes(known, cause.contentHash ?? known))
                throw new TypeError(`causes name ${quote(text)} with two hashes: read the entry again`);
        }
    }
    const causes = [...distinct.values()];
    checkCauses(causes);
    return causes.map(({ contextId, sequence, contentHash = new Uint8Array(0) }) => ({
        contextId,
        sequence: BigInt(sequence),
        contentHash,
    }));
}
