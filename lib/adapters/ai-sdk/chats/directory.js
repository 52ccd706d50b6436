import { readFailure } from "../../../client/index.js";
import { checkOptions } from "../../../client/options.js";
import { LedgerError } from "../../../core/errors.js";
import { limits } from "../../../core/limits.js";
import { isSilentNodesGap } from "../../../core/parsed-sentences.js";
import { faultOfTitle, normalizedTitle } from "../../../core/title.js";
import { userVoteName } from "../../../core/user-vote.js";
import { idOf, nameOf } from "../../names.js";
import { chatIdIn, keys } from "./layout.js";
import { ChatRefusal } from "./refusal.js";
import { checkedId } from "./request.js";
export function chatDirectory(parts) {
    const { ledger, contextOf } = parts;
    return {
        list: (options = {}) => listChats(parts, options),
        async rename(id, title) {
            await ledger.setTitle(await contextOf(id), checkedTitle(title)).catch(refuse);
        },
        async vote(id, messageId, vote) {
            if (vote !== "up" && vote !== "down" && vote !== null)
                throw new ChatRefusal(400, 'vote is not known: give "up", "down", or null to withdraw it');
            const thumb = {
                name: userVoteName,
                messageId: checkedId("messageId", messageId),
                thumb: vote ?? "none",
            };
            await ledger.addFeedback(await contextOf(id), thumb).catch(refuse);
        },
        async votes(id) {
            const items = await ledger.feedback(await contextOf(id)).catch(noneIfMissing);
            return Object.fromEntries(items.flatMap(({ name, messageId, thumb }) => name === userVoteName && messageId !== undefined && (thumb === "up" || thumb === "down")
                ? [[messageId, thumb]]
                : []));
        },
    };
}
export function checkedTitle(given) {
    if (typeof given !== "string")
        throw new ChatRefusal(400, `title is of type ${typeof given}: give text, or "" for the first question`);
    const title = normalizedTitle(given);
    const fault = faultOfTitle(title);
    if (fault !== undefined)
        throw new ChatRefusal(400, `${fault}: give one short line`);
    return title;
}
async function listChats({ ledger, userPrefix, onError }, options) {
    checkOptions("list", options, { text: true, pageToken: true, limit: true });
    const { text = "", pageToken = "", limit = limits.conversationsDefault } = options;
    for (const [name, value] of Object.entries({ text, pageToken }))
        if (typeof value !== "string")
            throw new ChatRefusal(400, `${name} is of type ${typeof value}: give text`);
    if (!Number.isInteger(limit) || limit < 1 || limit > limits.conversationsMax)
        throw new ChatRefusal(400, `limit is out of range: give a whole number from 1 to ${limits.conversationsMax}`);
    const prefix = await userPrefix();
    const { conversations, nextPageToken, gaps } = await ledger
        .conversations({ prefix, text: text.trim() || undefined, asTyped: true, pageToken, limit })
        .catch(refuse);
    const silence = gaps.find(isSilentNodesGap);
    if (silence !== undefined)
        throw new LedgerError("UNAVAILABLE", silence, { reason: "SCAN_INCOMPLETE", remedy: "retry later" });
    // Any other gap is of one chat, and may last. It must not hide the others.
    if (gaps.length > 0)
        onError(new Error(`the list of chats may be incomplete: ${gaps.join("; ")}`));
    const chats = [];
    for (const conversation of conversations) {
        const { title, firstQuestion, updated = new Date(0) } = conversation;
        const id = await chatIdOf(ledger, conversation, prefix);
        if (id !== undefined)
            chats.push({ id, title: title || firstQuestion, updatedAt: updated });
    }
    return { chats, nextPageToken };
}
async function chatIdOf(ledger, { id: contextId }, prefix) {
    const name = contextId.slice(prefix.length);
    const decoded = idOf(name);
    if (decoded !== undefined)
        return decoded;
    const [newest] = await ledger.last(contextId, { key: keys.message, limit: 1 });
    const stored = newest && chatIdIn(newest.metadata);
    return stored !== undefined && (await nameOf(stored)) === name ? stored : undefined;
}
function refuse(error) {
    const { code, reason, field } = readFailure(error);
    if (reason === "CONVERSATION_NOT_FOUND")
        throw new ChatRefusal(404, "there is no chat with this id: a chat begins with its first question");
    if (reason === "MESSAGE_NOT_FOUND")
        throw new ChatRefusal(404, "the chat has no message with this messageId: load the chat again");
    if (reason === "FEEDBACK_FULL")
        throw new ChatRefusal(409, `the chat has had ${limits.feedbackEntriesMax} votes and titles, and takes no more`);
    if (code === "INVALID_ARGUMENT" && field === "page_token")
        throw new ChatRefusal(400, "pageToken is not of this list: give nextPageToken of the page before, with the same text");
    if (code === "INVALID_ARGUMENT" && field === "text")
        throw new ChatRefusal(400, "text is too long: give fewer words");
    throw error;
}
function noneIfMissing(error) {
    if (readFailure(error).reason === "CONVERSATION_NOT_FOUND")
        return [];
    throw error;
}
