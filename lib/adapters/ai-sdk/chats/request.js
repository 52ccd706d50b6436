import { encodeUtf8 } from "../../../core/utf8.js";
import { isObject } from "../../json.js";
import { isUsableFile } from "./file-address.js";
import { isTyped } from "./history.js";
import { ChatRefusal } from "./refusal.js";
const idLengthMax = 1024;
const depthMax = 100;
export function requestOf(body, maxMessageBytes) {
    if (!isObject(body))
        throw bad("the body is no object: give { id, messages } or { id, message }");
    const { id, message, messages = [], parentId, trigger, messageId } = body;
    if (!Array.isArray(messages))
        throw bad("messages is no list: give the page's UI messages");
    if (message === undefined && messages.length === 0)
        throw bad("the body has no message: give message or messages");
    if (trigger !== undefined && trigger !== "submit-message" && trigger !== "regenerate-message")
        throw bad("trigger is unknown: give submit-message or regenerate-message, or leave it out");
    const before = message === undefined ? messages.at(-2) : undefined;
    const hasAnswerBefore = isObject(before) && before["role"] === "assistant";
    return {
        chatId: checkedId("id", id),
        message: pageMessage(message === undefined ? "the last of messages" : "message", message ?? messages.at(-1), maxMessageBytes),
        previous: hasAnswerBefore && hasPageChanges(before)
            ? pageMessage("the answer before the question", before, maxMessageBytes)
            : undefined,
        parentId: parentId === undefined || parentId === null ? parentId : checkedId("parentId", parentId),
        trigger,
        messageId: messageId === undefined || messageId === null ? undefined : checkedId("messageId", messageId),
        addedBytesMax: maxMessageBytes,
    };
}
function hasPageChanges({ parts }) {
    return Array.isArray(parts) && parts.some((part) => isObject(part) && "toolCallId" in part);
}
export function checkedId(field, id) {
    if (typeof id === "string" && id !== "" && id.length <= idLengthMax)
        return id;
    const given = typeof id === "string" ? `has ${id.length} characters` : `is of type ${typeof id}`;
    throw bad(`${field} ${given}: give text of 1 to ${idLengthMax} characters`);
}
function pageMessage(field, given, bytesMax) {
    // The server has written most of an answer, so only the page's additions count.
    const isAnswer = isObject(given) && given["role"] === "assistant";
    const message = checkedMessage(field, given, isAnswer ? Infinity : bytesMax);
    checkedId(`the id of ${field}`, message.id);
    if (message.role === "system")
        throw bad(`${field} has the role system: give instructions to the model on the server`);
    if (message.role === "user")
        for (const part of message.parts)
            checkQuestionPart(field, part);
    if (message.role === "user" && message.parts.length === 0)
        throw bad(`${field} has no parts: give a text or a file`);
    return message;
}
function checkQuestionPart(field, part) {
    const { type, text } = part;
    if (type === "text" ? typeof text === "string" : type.startsWith("data-"))
        return;
    if (type === "file" && isUsableFile(part))
        return;
    throw bad(`${field} has an unusable part of type ${JSON.stringify(type.slice(0, 64))}: give text, data, or a file with mediaType and an absolute url that a server can load, or a data URL with base64`);
}
export function checkedMessage(field, given, bytesMax) {
    if (!isObject(given))
        throw bad(`${field} is no object: give a UI message`);
    const { id = "", role, metadata, parts } = given;
    if (id !== "")
        checkedId(`the id of ${field}`, id);
    if (role !== "user" && role !== "assistant" && role !== "system")
        throw bad(`${field} has an unknown role: give user or assistant`);
    if (!Array.isArray(parts) || !parts.every(isTyped))
        throw bad(`${field} has no list of parts with a type: give UI messages, not model messages`);
    if (isDeeper([metadata, parts], depthMax))
        throw bad(`${field} is nested too deeply: give at most ${depthMax} levels`);
    const json = JSON.stringify({ id, role, metadata, parts });
    checkSize(field, json, bytesMax);
    return JSON.parse(json);
}
export function checkSize(field, json, bytesMax) {
    const bytes = json.length * 3 > bytesMax ? encodeUtf8(json).length : 0;
    if (bytes > bytesMax)
        throw new ChatRefusal(413, `${field} has ${bytes} bytes, and the limit is ${bytesMax}: send a smaller file, or its address`);
}
function isDeeper(value, levels) {
    if (typeof value !== "object" || value === null)
        return false;
    return levels === 0 || Object.values(value).some((member) => isDeeper(member, levels - 1));
}
function bad(message) {
    return new ChatRefusal(400, message);
}
