import { causesMetadataName } from "./entry.js";
import { hex, unhex } from "./hex.js";
export function referenceText({ contextId, sequence }) {
    return `${contextId}@${sequence}`;
}
export function parseReference(text) {
    const at = text.lastIndexOf("@");
    const digits = text.slice(at + 1);
    const sequence = Number(digits);
    const isValid = at > 0 && /^[1-9]\d*$/.test(digits) && Number.isSafeInteger(sequence);
    return isValid ? { contextId: text.slice(0, at), sequence } : undefined;
}
export function causesText(causes) {
    return causes.map((cause) => `${hex(cause.contentHash)} ${referenceText(cause)}`).join("\n");
}
export function parseCauses(text) {
    const causes = [];
    for (const line of text?.split("\n") ?? []) {
        const contentHash = line[64] === " " ? unhex(line.slice(0, 64)) : undefined;
        const reference = parseReference(line.slice(65));
        if (contentHash !== undefined && reference !== undefined)
            causes.push({ ...reference, contentHash });
    }
    return causes;
}
export function causesOf({ metadata }) {
    return parseCauses(metadata.find(([name]) => name === causesMetadataName)?.[1]);
}
