import { unlessThrown } from "../../../core/unless-thrown.js";
import { idOf, nameOf } from "../../names.js";
export const keys = {
    message: "message",
    start: "start",
    chunks: "chunks",
    stop: "stop",
    branch: "branch",
};
export function newPlace(parent) {
    return { node: randomName(), parent };
}
export function randomName() {
    return crypto.randomUUID().replaceAll("-", "").slice(-16);
}
export function placeMetadata({ node, parent }) {
    return parent === undefined ? { node } : { node, parent };
}
export async function chatIdMetadata(id) {
    return idOf(await nameOf(id)) === id ? {} : { chat: JSON.stringify(id) };
}
export function chatIdIn({ chat = "" }) {
    const id = unlessThrown(() => JSON.parse(chat));
    return typeof id === "string" ? id : undefined;
}
export function versionOf(message, previous) {
    const changed = message.parts.findIndex((part, at) => part !== previous?.parts[at]);
    const keeps = changed === -1 ? message.parts.length : changed;
    return keeps === 0 ? message : { ...message, parts: message.parts.slice(keeps), keeps };
}
