import { defined } from "../core/defined.js";
import { unlessThrown } from "../core/unless-thrown.js";
export function chatRequestOf(input) {
    if (input.missing !== undefined)
        return undefined;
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
    return {
        conversation: input.conversationId,
        address: `${context}@${sequence}`,
        time: time?.toISOString() ?? null,
        flags: input.flags,
        input: chatRequestOf(input) ?? null,
        ...defined({ missing: input.missing?.cause }),
        ...(input.caveats.length > 0 && { caveats: input.caveats }),
        documents: input.documents.map(({ name, score, text }) => ({ name, ...defined({ score }), text })),
        answer: spokenMessageOf("assistant", parts),
        ...defined({ error }),
        finish: finish || null,
        labels: input.labels,
        feedback: feedback.map(({ thumb, name, score, label, note, author }) => Object.fromEntries(Object.entries({ thumb, name, score: score ?? "", label, note, author }).filter(([, value]) => value !== ""))),
        link: linkOf(url, input),
    };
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
function chatMessagesOf({ role, parts }) {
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
    const hasFiles = shown.some(({ kind }) => kind === "file");
    const content = hasFiles ? shown.map(contentPartOf) : shown.map(({ text }) => text).join("\n");
    return calls.length === 0 ? { role, content } : { role, content: content || null, tool_calls: calls };
}
function contentPartOf({ kind, name, text }) {
    if (kind !== "file")
        return { type: "text", text };
    return /^(?:data:image\/|https?:(?!.*\.pdf$))/i.test(text)
        ? { type: "image_url", image_url: { url: text } }
        : { type: "file", file: { filename: name, file_data: text } };
}
function parsed(json) {
    return unlessThrown(() => JSON.parse(json)) ?? json;
}
