import { digitsOf } from "./exact-json.js";
export function isJsonObject(value) {
    return (typeof value === "object" && value !== null && !Array.isArray(value) && digitsOf(value) === undefined);
}
export function objectAt(parent, name) {
    const value = parent[name];
    return isJsonObject(value) ? value : {};
}
export function scalarText(value) {
    if (typeof value === "string")
        return value;
    if (typeof value === "number" || typeof value === "boolean" || value === null)
        return String(value);
    return digitsOf(value);
}
export function asObject(value) {
    return isJsonObject(value) ? value : {};
}
export function asList(value) {
    return Array.isArray(value) ? value : [];
}
export function firstText(...values) {
    for (const value of values)
        if (typeof value === "string" && value !== "")
            return value;
    return undefined;
}
