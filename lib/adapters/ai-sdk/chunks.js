import { parseObject } from "../json.js";
export const doneEvent = "data: [DONE]\n\n";
export function isStartEvent(chunk) {
    return typeof chunk !== "string" && chunk["type"] === "start";
}
export function textOf(chunk) {
    return typeof chunk === "string" ? chunk : `data: ${JSON.stringify(chunk)}\n\n`;
}
export function chunkOf(text) {
    if (!text.startsWith("data: {"))
        return text;
    const event = parseObject(text.slice("data: ".length));
    return event !== undefined && textOf(event) === text ? event : text;
}
