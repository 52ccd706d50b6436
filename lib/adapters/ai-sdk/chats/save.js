import { change } from "./change.js";
import { keys, newPlace, placeMetadata } from "./layout.js";
import { hasSameContents } from "./plan.js";
import { ChatRefusal } from "./refusal.js";
import { checkedMessage } from "./request.js";
export async function save(log, given, settings) {
    if (!Array.isArray(given))
        throw new ChatRefusal(400, "messages is no list: give a list of UI messages");
    const ids = new Set();
    const messages = given.map((one, at) => {
        const message = checkedMessage(`messages[${at}]`, one, settings.maxMessageBytes);
        // Without the SDK's option generateMessageId, saved answers have the empty id.
        const id = ids.has(message.id) ? "" : message.id;
        ids.add(id);
        return { ...message, id };
    });
    const result = await change(log, ({ tree }) => entriesFor(tree, messages, settings));
    if (result === "deleted")
        throw new ChatRefusal(409, "The chat was deleted while its messages were saved.");
}
function entriesFor(tree, messages, { metadata, generateId }) {
    const entries = [];
    let parent;
    for (const message of messages) {
        const stored = tree.childrenOf(parent).findLast((child) => isSame(child.message, message));
        const place = stored ?? newPlace(parent);
        if (stored === undefined)
            entries.push({
                key: keys.message,
                metadata: { ...metadata, ...placeMetadata(place) },
                value: { ...message, id: message.id || generateId() },
            });
        parent = place.node;
    }
    return entries;
}
function isSame(stored, given) {
    if (stored.role !== given.role || (given.id !== "" && stored.id !== given.id))
        return false;
    return (given.role === "assistant" && given.id !== "") || hasSameContents(stored, given);
}
