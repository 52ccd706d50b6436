import { parseTime } from "../../../core/time-text.js";
export function createdNsOf(item) {
    return nanosecondsIn(item, "created") ?? updatedNsOf(item);
}
export function updatedNsOf(item) {
    return nanosecondsIn(item, "updated") ?? instantOf(item.metadata["time"]) ?? item.appendedAtNs;
}
export function instantOf(text) {
    return typeof text === "string" && /^\d{4}-\d\d-\d\d/.test(text) ? parseTime(text, 0) : undefined;
}
function nanosecondsIn({ metadata }, name) {
    const text = metadata[name] ?? "";
    return /^\d{1,19}$/.test(text) ? BigInt(text) : undefined;
}
