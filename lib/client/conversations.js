import { Code, ConnectError } from "@connectrpc/connect";
import { limits } from "../core/limits.js";
import { withJsonNumbers } from "./entry.js";
import { boundOf } from "./selection.js";
export function conversationCalls(service, call) {
    return {
        async conversations({ limit = limits.conversationsDefault, pageToken = "", ...options } = {}) {
            if (!(limit >= 1 && Math.floor(limit) === limit))
                throw new RangeError(`limit is ${limit}: give a whole number from 1 on, or Infinity`);
            const { prefix = "", user = "", source = "", failed = false, byId = false } = options;
            if (options.user === "")
                throw new RangeError("user is empty: give a user's id, or leave it out");
            const [sinceNs, untilNs] = [boundOf("since", options.since), boundOf("until", options.until)];
            const filters = { prefix, user, source, failed, byId, sinceNs, untilNs };
            const conversations = [];
            const gaps = new Set();
            let { pagesMax: pagesLeft = Infinity } = options;
            do {
                const size = Math.min(limit - conversations.length, limits.conversationsMax);
                const request = { ...filters, limit: size, pageToken };
                const page = await call(options.signal, (how) => service.listConversations(request, how)).catch(explain);
                const found = page.conversations.map(readableSummary);
                pageToken = page.nextPageToken;
                options.onPage?.({ conversations: found, nextPageToken: pageToken, gaps: page.gaps });
                conversations.push(...found);
                for (const gap of page.gaps)
                    gaps.add(gap);
            } while (pageToken !== "" && conversations.length < limit && (pagesLeft -= 1) > 0);
            return { conversations, nextPageToken: pageToken, gaps: [...gaps] };
        },
        conversation: (contextId, { signal } = {}) => call(signal, async (how) => {
            const responses = [];
            for await (const response of service.readConversation({ contextId }, how))
                responses.push(response);
            return readableTranscript(responses);
        }).catch(explain),
    };
}
export function readableSummary(summary) {
    const { id, source, user, firstQuestion, turns, toolCalls, failures, cost, erasedEntries, problem } = summary;
    return {
        id,
        source,
        user,
        firstQuestion,
        turns,
        toolCalls,
        failures,
        ...tokensOf(summary),
        cost,
        started: dateOf(summary.startedAtNs),
        updated: dateOf(summary.updatedAtNs),
        erasedEntries,
        problem,
    };
}
export function readableTranscript(responses) {
    const [first] = responses;
    if (first?.summary === undefined)
        throw new Error("the answer does not describe a conversation");
    return {
        ...readableSummary(first.summary),
        members: first.members.map(({ contextId, role, size, sharedWith }) => withJsonNumbers({ context: contextId, role, size, sharedWith })),
        messages: responses.flatMap(({ messages }) => messages.map(readableMessage)),
    };
}
export function readableMessage(message) {
    const { contextId, sequence, role, timeNs, model, agent, dropped } = message;
    const parts = message.parts.map(({ kind, text, name, callId, failed, result }) => ({
        kind,
        text,
        name,
        callId,
        failed,
        result: result && withJsonNumbers({ context: result.contextId, sequence: result.sequence, text: result.text }),
    }));
    const time = dateOf(timeNs);
    return withJsonNumbers({
        context: contextId,
        sequence,
        role,
        time,
        model,
        agent,
        dropped,
        ...tokensOf(message),
        parts,
    });
}
function tokensOf(counted) {
    return { inputTokens: Number(counted.inputTokens), outputTokens: Number(counted.outputTokens) };
}
function dateOf(ns) {
    return ns === 0n ? undefined : new Date(Number(ns / 1000000n));
}
function explain(error) {
    if (!(error instanceof ConnectError) || error.code !== Code.Unimplemented)
        throw error;
    throw new ConnectError("the server cannot list or read conversations: it is of version 0.3.0 or older, or no ledger; update it, or check the address", Code.Unimplemented);
}
