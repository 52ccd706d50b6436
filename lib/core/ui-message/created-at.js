import { fieldTimeNs } from "../field-time.js";
import { asObject } from "../json-values.js";
export function createdAtOf(message) {
    const [own, metadata] = [asObject(message), asObject(asObject(message)["metadata"])];
    return (own["createdAt"] ?? own["created_at"] ?? metadata["createdAt"] ?? metadata["created_at"] ?? undefined);
}
export function createdAtMs(createdAt) {
    if (typeof createdAt !== "string" && typeof createdAt !== "number")
        return undefined;
    const timeMs = Number((fieldTimeNs(String(createdAt)) ?? 0n) / 1000000n);
    return timeMs > 0 ? timeMs : undefined;
}
