import { defined } from "../core/defined.js";
import { unlessThrown } from "../core/unless-thrown.js";
import { parseAsWritten } from "./long-numbers.js";
export function chatRequestOf(input) {
    if (input.missing !== undefined)
        return undefined;
    if (input.request)
        return parsed(input.request);
    // A server of 0.7.0 gives only the parts.
    const instructions = input.instructions === "" ? [] : [{ role: "system", content: input.instructions }];
    const tools = input.tools.map(({ name, description, schema }) => ({
        type: "function",
        function: { name, ...(description && { description }), ...(schema && { parameters: parsed(schema) }) },
    }));
    return {
        model: input.model,
        messages: [...instructions, ...input.messages.flatMap(chatMessagesOf)],
        ...(input.toolsKnown && { tools }),
        parameters: Object.fromEntries(input.parameters.map(({ name, value }) => [name, parsed(value)])),
    };
}
export function flaggedAnswerOf(input, url) {
    const { context = "", sequence = 0n, time, parts = [], finish, feedback = [] } = input.answer ?? {};
    const error = input.error || parts.find(({ kind, failed }) => kind === "notice" && failed)?.text;
    const caveats = [...input.caveats, ...input.requestCaveats];
    return {
        conversation: input.conversationId,
        address: `${context}@${sequence}`,
        time: time?.toISOString() ?? null,
        flags: input.flags,
        input: chatRequestOf(input) ?? null,
        ...defined({ missing: input.missing?.cause }),
        ...(caveats.length > 0 && { caveats }),
        documents: input.documents.map(({ name, score, text }) => ({ name, ...defined({ score }), text })),
        answer: answerOf(parts),
        ...defined({ error }),
        finish: finish || null,
        labels: input.labels,
        feedback: feedback.map(({ thumb, name, score, label, note, author }) => Object.fromEntries(Object.entries({ thumb, name, score: score ?? "", label, note, author }).filter(([, value]) => value !== ""))),
        link: linkOf(url, input),
    };
}
function answerOf(parts) {
    const message = spokenMessageOf("assistant", parts);
    const { content } = message;
    if (typeof content === "string" || !content?.every((part) => part.type === "text"))
        return message;
    return { ...message, content: content.map(({ text }) => text).join("\n") };
}
function linkOf(url, { conversationId, answer }) {
    const query = new URLSearchParams({
        view: "conversation",
        input: `${answer?.context}@${answer?.sequence}`,
        index: `${answer?.index}`,
    });
    const address = `${url}/console/c/${encodeURIComponent(conversationId)}?${query.toString()}`;
    const link = new URL(address, globalThis.location?.href);
    [link.username, link.password] = ["", ""];
    return link.href;
}
export function chatMessagesOf({ role, parts, }) {
    const results = parts
        .filter(({ kind }) => kind === "result")
        .map(({ callId, text }) => ({ role: "tool", tool_call_id: callId, content: text }));
    // A summary, or an application's notice, is sent in the role of the user.
    const spoken = spokenMessageOf(role === "system" || role === "assistant" ? role : "user", parts);
    if (results.length === 0)
        return [spoken];
    if (spoken.content === "")
        return results;
    // A result follows its call, and precedes the user's next words.
    return spoken.tool_calls === undefined ? [...results, spoken] : [spoken, ...results];
}
function spokenMessageOf(role, parts) {
    const calls = parts
        .filter(({ kind }) => kind === "call")
        .map(({ callId, name, text }) => ({
        id: callId,
        type: "function",
        function: { name, arguments: text },
    }));
    const shown = parts.filter(({ kind }) => kind === "text" || kind === "data" || kind === "file");
    const isList = shown.length > 1 || shown.some(({ kind }) => kind === "file");
    const content = isList ? shown.map(contentPartOf) : (shown[0]?.text ?? "");
    return calls.length === 0 ? { role, content } : { role, content: content || null, tool_calls: calls };
}
function contentPartOf({ kind, name, text, block }) {
    if (kind !== "file")
        return { type: "text", text };
    if (block !== undefined)
        return block;
    if (isImageAddress(text))
        return { type: "image_url", image_url: { url: text } };
    const [head, subtype = ""] = /^data:audio\/(?:x-)?(\w+);base64,/.exec(text) ?? [];
    if (head !== undefined)
        return {
            type: "input_audio",
            input_audio: { data: text.slice(head.length), format: subtype.replace("mpeg", "mp3") },
        };
    const source = text.includes(":") ? { file_data: text } : { file_id: text };
    return { type: "file", file: { ...(name && { filename: name }), ...source } };
}
export function isImageAddress(address) {
    return /^(?:data:image\/|https?:(?!.*\.pdf$))/i.test(address);
}
function parsed(json) {
    return unlessThrown(() => parseAsWritten(json)) ?? json;
}
