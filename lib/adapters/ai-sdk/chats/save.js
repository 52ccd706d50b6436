import { jsonText } from "../../../client/json-text.js";
import { defined } from "../../../core/defined.js";
import { createdAtMs, createdAtOf } from "../../../core/ui-message/created-at.js";
import { change } from "./change.js";
import { keys, newPlace, placeMetadata } from "./layout.js";
import { hasSameContents, isSameJson } from "./plan.js";
import { ChatRefusal } from "./refusal.js";
import { checkedMessage } from "./request.js";
export async function save(log, given, settings) {
    if (!Array.isArray(given))
        throw new ChatRefusal(400, "messages is no list: give a list of UI messages");
    const ids = new Set();
    const messages = given.map((one, at) => {
        const message = checkedMessage(`messages[${at}]`, one, settings.maxMessageBytes);
        checkJson(`messages[${at}]`, one);
        // Without the SDK's option generateMessageId, saved answers have the empty id.
        const id = ids.has(message.id) ? "" : message.id;
        ids.add(id);
        return { ...message, id, ...timeOf(`messages[${at}]`, one), isSaved: true };
    });
    const result = await change(log, ({ tree }) => entriesFor(tree, withTimesOfTurns(messages), settings));
    if (result === "deleted")
        throw new ChatRefusal(409, "The chat was deleted while its messages were saved.");
}
function checkJson(field, { metadata, parts }) {
    try {
        jsonText({ metadata, parts }, field);
    }
    catch (error) {
        throw error instanceof TypeError ? new ChatRefusal(400, error.message) : error;
    }
}
function timeOf(field, given) {
    const told = createdAtOf(given);
    if (told === undefined)
        return {};
    const createdAt = told instanceof Date ? told.toJSON() : typeof told === "bigint" ? String(told) : told;
    const timeMs = createdAtMs(createdAt);
    if (timeMs === undefined)
        throw new ChatRefusal(400, `createdAt of ${field} is no time: give a Date, ISO text such as 2026-03-01T12:00:00Z, or a number since 1970`);
    return { timeMs, ...(told === given.createdAt && { createdAt }) };
}
function withTimesOfTurns(messages) {
    const turns = [];
    for (const message of messages) {
        if (message.role === "user" || turns.length === 0)
            turns.push([]);
        turns.at(-1)?.push(message);
    }
    return turns.flatMap((turn) => {
        let timeMs = turn.find((message) => message.timeMs !== undefined)?.timeMs;
        return turn.map((message) => ({
            ...message,
            ...defined({ timeMs: (timeMs = message.timeMs ?? timeMs) }),
        }));
    });
}
function entriesFor(tree, messages, { metadata, generateId }) {
    const namesakes = Map.groupBy(tree.nodes(), ({ message }) => message.id);
    const current = new Set(tree.pathTo(tree.head).map(({ node }) => node));
    const entries = [];
    let [parent, head] = [undefined, tree.head];
    for (const message of messages) {
        const siblings = tree.childrenOf(parent);
        // A stored answer may have been continued since it was saved.
        const equal = siblings.findLast((node) => isEqual(node.message, message) || isEqual(node.saved, message));
        const known = equal ?? siblings.findLast((node) => isNewVersion(node.message, message));
        const place = known ?? newPlace(parent);
        parent = place.node;
        if (equal !== undefined)
            continue;
        const original = known === undefined
            ? namesakes.get(message.id)?.find((node) => hasSameParts(node.message, message))
            : undefined;
        const id = message.id || (known?.message.id ?? generateId());
        const value = { ...message, id, ...defined({ copyOf: original?.node }) };
        entries.push({ key: keys.message, metadata: { ...metadata, ...placeMetadata(place) }, value });
        head = place.node;
    }
    // The chat may have gone on after the list.
    const end = parent === undefined || current.has(parent) ? tree.head : parent;
    if (end !== undefined && end !== head)
        entries.push({ key: keys.branch, metadata: { node: end }, value: {} });
    return entries;
}
function isEqual(stored, given) {
    if (stored?.role !== given.role || (given.id !== "" && stored.id !== given.id))
        return false;
    return hasSameContents(stored, given) && (given.createdAt ?? stored.createdAt) === stored.createdAt;
}
function isNewVersion(stored, given) {
    if (given.id === "")
        return hasSameParts(stored, given);
    return (stored.id === given.id &&
        (given.role === "user" ? hasSameParts(stored, given) : stored.role === given.role));
}
function hasSameParts(stored, given) {
    return stored.role === given.role && isSameJson(stored.parts, given.parts);
}
