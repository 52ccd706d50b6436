import { unlessThrown } from "../core/unless-thrown.js";
export function isObject(value) {
    return typeof value === "object" && value !== null && !Array.isArray(value);
}
const decoder = new TextDecoder("utf-8", { fatal: true });
export function parseObject(json) {
    const value = unlessThrown(() => JSON.parse(typeof json === "string" ? json : decoder.decode(json)));
    return isObject(value) ? value : undefined;
}
