import { defined } from "../core/defined.js";
import { emptyFilterOf, valuesOf, } from "../core/filters/filter.js";
import { requestOf } from "../core/filters/request.js";
import { countFilters, listFilters } from "../core/filters/tables.js";
import { limits } from "../core/limits.js";
import { withJsonNumbers } from "./entry.js";
import { readFailure } from "./failure.js";
import { randomKey } from "./random-id.js";
import { boundOf } from "./selection.js";
const renamed = {
    contextId: "context",
    timeNs: "time",
    startedAtNs: "started",
    endedAtNs: "ended",
    updatedAtNs: "updated",
    firstSeenNs: "firstSeen",
    lastSeenNs: "lastSeen",
    sinceNs: "since",
    untilNs: "until",
};
export function conversationCalls(service, call) {
    return {
        async conversations({ limit = limits.conversationsDefault, pageToken = "", ...options } = {}) {
            if (!(limit >= 1 && Math.floor(limit) === limit))
                throw new RangeError(`limit is ${limit}: give a whole number from 1 on, or Infinity`);
            const { signal } = options;
            const filters = filterFields(listFilters, options);
            const conversations = [];
            const gaps = new Set();
            let behind;
            let [pagesLeft, examined] = [options.pagesMax ?? Infinity, 0];
            do {
                const size = Math.min(limit - conversations.length, limits.conversationsMax);
                const request = { ...filters, limit: size, pageToken };
                const page = await call(signal, (how) => service.listConversations(request, how));
                conversations.push(...readable(page.conversations));
                for (const gap of page.gaps)
                    gaps.add(gap);
                behind ??= readable(page.behind);
                pageToken = page.nextPageToken;
                examined += page.examined;
                await options.onProgress?.(examined);
            } while (pageToken !== "" && conversations.length < limit && (pagesLeft -= 1) > 0);
            return { conversations, nextPageToken: pageToken, gaps: [...gaps], ...defined({ behind }) };
        },
        async countConversations(options = {}) {
            const { quick = false, choicesOnly = false } = options;
            const request = { list: filterFields(countFilters, options), quick, choicesOnly };
            return readable(await call(options.signal, (how) => service.countConversations(request, how)));
        },
        conversation: (contextId, { signal } = {}) => call(signal, async (how) => {
            const responses = [];
            for await (const response of service.readConversation({ contextId }, how))
                responses.push(response);
            return readableTranscript(responses);
        }),
        stepRecord: (contextId) => call(undefined, async (how) => {
            let record = "";
            for await (const response of service.readConversation({ contextId, stepRecord: true }, how))
                record += response.stepRecord;
            return record;
        }),
        async setTitle(conversationId, title, { idempotencyKey = randomKey(), signal } = {}) {
            // A missing title must not pass for an empty one.
            if (typeof title !== "string")
                throw new TypeError(`title is of type ${typeof title}: give text, or "" to take the title back`);
            const request = { conversationId, title, idempotencyKey };
            return readable(await call(signal, (how) => service.setTitle(request, how)));
        },
        halves: (contextId, { signal } = {}) => call(signal, (how) => service.listHalves({ contextId }, how)).then(readable, noHalves),
        async senders({ prefix = "", since, signal } = {}) {
            const request = { prefix, sinceNs: boundOf("since", since) };
            return readable(await call(signal, (how) => service.listSenders(request, how)));
        },
        sealExtract: (request, { signal } = {}) => call(signal, async () => {
            let sealed = { reading: "", seal: "", verifierKeys: [], withholdsPrivate: false };
            for await (const { reading, seal, verifierKeys, withholdsPrivate } of service.sealExtract(request, defined({ signal })))
                sealed = { reading: sealed.reading + reading, seal, verifierKeys, withholdsPrivate };
            return sealed;
        }),
    };
}
export function filterFields(table, options) {
    const given = options;
    const empty = emptyFilterOf(table, "javascript", ({ name }) => given[name]);
    if (empty !== undefined)
        throw new RangeError(`${empty.name} is empty: ${empty.remedy}`);
    const values = valuesOf(table, "javascript", ({ name, kind }) => kind === "time" ? boundOf(name, given[name]) : given[name]);
    return requestOf(table, values);
}
export function readableTranscript(responses) {
    const [first] = responses;
    if (first?.summary === undefined)
        throw new Error("the answer does not describe a conversation");
    const messages = responses.flatMap((response) => readable(response.messages));
    const generalFeedback = readable(first.generalFeedback);
    return { ...readable(first.summary), members: readable(first.members), generalFeedback, messages };
}
export function readable(value) {
    if (Array.isArray(value))
        return value.map(readable);
    if (typeof value !== "object" || value === null)
        return value;
    const fields = Object.entries(value)
        .filter(([name]) => !name.startsWith("$"))
        .map(([name, field]) => [readableName(name), readableField(name, field)]);
    return withJsonNumbers(Object.fromEntries(fields));
}
export function readableName(name) {
    return name in renamed ? renamed[name] : name;
}
function readableField(name, value) {
    if (typeof value !== "bigint")
        return readable(value);
    if (name.endsWith("Ns"))
        return value === 0n ? undefined : new Date(Number(value / 1000000n));
    return name.endsWith("Tokens") || name === "tokens" ? Number(value) : value;
}
function noHalves(error) {
    if (readFailure(error).reason === "CONVERSATION_NOT_FOUND")
        return { halves: [], gaps: [] };
    throw error;
}
