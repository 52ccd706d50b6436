import { unlessThrown } from "../core/unless-thrown.js";
export function isObject(value) {
    return typeof value === "object" && value !== null && !Array.isArray(value);
}
const decoder = new TextDecoder("utf-8", { fatal: true });
export function parseObject(json, parse = JSON.parse) {
    const value = unlessThrown(() => parse(typeof json === "string" ? json : decoder.decode(json)));
    return isObject(value) ? value : undefined;
}
