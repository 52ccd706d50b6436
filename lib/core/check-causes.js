import { referenceText } from "./causes.js";
import { causesMetadataName } from "./entry.js";
import { quote } from "./errors.js";
import { hashBytes } from "./hasher.js";
import { limits } from "./limits.js";
import { refused } from "./reasons.js";
import { utf8Length } from "./utf8.js";
export function causesBytes(causes) {
    if (causes === undefined || causes.length === 0)
        return 0;
    let bytes = causesMetadataName.length - 1;
    for (const cause of causes)
        bytes += 2 * hashBytes + utf8Length(referenceText(cause)) + 2;
    return bytes;
}
export function checkCauses(causes) {
    if (causes.length > limits.causesMax)
        throw tooManyCauses(causes.length);
    for (const cause of causes) {
        const problem = problemOf(cause);
        if (problem !== undefined)
            throw refused("CAUSE_INVALID", `the cause ${quote(referenceText(cause))} ${problem}`, {
                field: "causes",
                value: referenceText(cause).slice(0, 128),
            });
    }
    const bytes = causesBytes(causes);
    if (bytes <= limits.causesBytesMax)
        return;
    throw refused("CAUSES_TOO_MANY", `the causes take ${bytes} bytes, more than ${limits.causesBytesMax}`, {
        field: "causes",
        value: bytes,
        limit: limits.causesBytesMax,
    });
}
export function checkBatchCauses(inputs) {
    let count = 0;
    for (const { causes = [] } of inputs) {
        checkCauses(causes);
        count += causes.length;
    }
    if (count <= limits.batchCausesMax)
        return;
    throw refused("BATCH_TOO_LARGE", `the batch has ${count} causes, more than ${limits.batchCausesMax}`, {
        field: "causes",
        value: count,
        limit: limits.batchCausesMax,
    });
}
export function tooManyCauses(count) {
    return refused("CAUSES_TOO_MANY", `the entry has ${count} causes, more than ${limits.causesMax}`, {
        field: "causes",
        value: count,
        limit: limits.causesMax,
    });
}
function problemOf({ contextId, sequence, contentHash }) {
    if (contextId === "")
        return "has no context id";
    if (!Number.isSafeInteger(sequence) || sequence < 1)
        return "has no sequence between 1 and 2^53-1";
    if (contentHash !== undefined && contentHash.length !== hashBytes)
        return `has a hash of ${contentHash.length} bytes, not ${hashBytes}`;
    return undefined;
}
