import { segmentStartOf, serviceSegmentOf, tracePrefixOf } from "./trace-contexts.js";
export const namedFacts = {
    user: "the id of the person",
    conversation: "the id of the conversation; A+B combines several attributes",
    question: "the user's words",
    answer: "the text that the user got",
    model: "the model of a call",
    prompt: "the input of a model's call, as a text or as messages",
    completion: "the output of a model's call",
    inputTokens: "the input tokens of a call",
    outputTokens: "the output tokens of a call",
    cachedTokens: "the input tokens that were read from the cache",
    cacheWriteTokens: "the input tokens that were written to the cache",
    reasoningTokens: "the output tokens that were spent on reasoning",
    tokens: "a provider's usage object, with all counts of a call",
    cost: "the cost of a call in US dollars",
    tool: "the name of the tool that a span runs",
    toolArguments: "the arguments of that tool",
    toolResult: "the result of that tool",
};
export const namedFactList = Object.keys(namedFacts);
export const noNames = { version: 0, byService: new Map() };
export function nameTableOf(rows, version = 0) {
    const byService = new Map();
    for (const row of rows.toSorted((one, other) => one.prefix.length - other.prefix.length)) {
        const key = serviceKeyOf(row.service);
        byService.set(key, [...(byService.get(key) ?? []), row]);
    }
    return { version, byService };
}
export function rowsIn({ byService }) {
    return [...byService.values()].flat();
}
export function distinctRows(rows) {
    if (rows.length === 0)
        return undefined;
    return [...new Map(rows.map((row) => [JSON.stringify([row.service, row.prefix]), row])).values()];
}
export function serviceKeyOf(service) {
    return serviceSegmentOf(segmentStartOf(service));
}
export function rowsFor(table, serviceKey, contextId) {
    return (table.byService.get(serviceKey) ?? []).filter(({ prefix }) => prefix === "" ||
        prefix === tracePrefixOf(contextId) ||
        `${contextId}/`.startsWith(`${prefix}${serviceKey}/`));
}
export function namesAt(rows, storedAtNs) {
    let applied = {};
    for (const { names, groupings } of rows) {
        const { conversation: _current, ...others } = names;
        const { conversation } = groupings.findLast(({ fromNs }) => fromNs <= (storedAtNs ?? fromNs)) ?? {};
        applied = { ...applied, ...others, ...(conversation ? { conversation } : {}) };
    }
    return applied;
}
export function needsRegrouping({ groupings }) {
    return groupings.some(({ fromNs }) => fromNs > 0n);
}
export function attributesOfConversation(conversation) {
    return conversation.split("+");
}
export function combinedId(values) {
    return values.map((value) => (values.length > 1 ? value.replaceAll(/[\\:]/g, "\\$&") : value)).join(":");
}
export function valuesOfId(id, count) {
    if (count === 1)
        return [id];
    const values = (id.match(/(?:\\.|[^\\:])+/gs) ?? []).map((value) => value.replaceAll(/\\(.)/gs, "$1"));
    return values.length === count && combinedId(values) === id ? values : undefined;
}
export function spelledFact(fact, separator) {
    return fact.replaceAll(/[A-Z]/g, (letter) => separator + letter.toLowerCase());
}
export function namedIn(names) {
    return namedFactList.flatMap((fact) => (names[fact] ? [[fact, names[fact]]] : []));
}
