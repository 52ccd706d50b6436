import { defined } from "../core/defined.js";
import { listFilters } from "../core/filters/tables.js";
import { refused } from "../core/reasons.js";
import { flaggedAnswerOf } from "./chat-request.js";
import { conversationCalls, filterFields, readable, } from "./conversations.js";
import { readFailure } from "./failure.js";
const pageSize = 100;
const selectingFilters = ["feedback", "failed", "error", "finish"];
const ownFailures = new Set(["RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "PERMISSION_DENIED", "DATA_LOSS"]);
export function inputCalls(service, call, url) {
    return {
        async input(answer, { conversation, signal } = {}) {
            const message = typeof answer === "string"
                ? undefined
                : { contextId: answer.context, sequence: BigInt(answer.sequence), index: answer.index };
            const contextId = conversation ?? (typeof answer === "string" ? answer : answer.context);
            const request = { contextId, ...defined({ message }) };
            const [input] = await Array.fromAsync(inputsOf(service, call, request, signal));
            if (input === undefined)
                throw new Error("the answer has no input");
            return input;
        },
        async *flaggedAnswers({ limit = Infinity, onProgress, onGap, ...options } = {}) {
            const isSelected = Object.entries(options).some(([name, value]) => value && selectingFilters.includes(name));
            // Only the order of ids misses no conversation that grows between two pages.
            const byId = options.byId ?? (limit === Infinity && !options.sort);
            const filters = { ...options, byId, ...(!isSelected && { feedback: "flagged" }) };
            const flaggedIn = filterFields(listFilters, filters);
            const lists = conversationCalls(service, call);
            let [pageToken, read] = ["", 0];
            do {
                const page = await lists.conversations({
                    ...filters,
                    pageToken,
                    limit: Math.min(pageSize, limit - read),
                });
                for (const gap of page.gaps)
                    (onGap ?? refuseGap)(gap);
                for (const { id } of page.conversations) {
                    try {
                        for await (const input of inputsOf(service, call, { contextId: id, flaggedIn }, options.signal))
                            yield flaggedAnswerOf(input, url);
                    }
                    catch (error) {
                        const { code, message } = readFailure(error);
                        // NOT_FOUND: it was erased after the list was read.
                        if (code !== "NOT_FOUND" && (onGap === undefined || !ownFailures.has(code)))
                            throw error;
                        if (code !== "NOT_FOUND")
                            onGap?.(`${id} was left out: ${message}`);
                    }
                    read += 1;
                    await onProgress?.(read);
                }
                pageToken = page.nextPageToken;
            } while (pageToken !== "" && read < limit);
        },
    };
}
function refuseGap(gap) {
    const remedy = "retry later, or pass onGap to accept that";
    throw refused("SCAN_INCOMPLETE", `answers may be lacking: ${gap}`, { remedy });
}
async function* inputsOf(service, call, request, signal) {
    const ended = new AbortController();
    // Edge runtimes have no AbortSignal.any.
    const abort = () => ended.abort(signal?.reason);
    signal?.throwIfAborted();
    signal?.addEventListener("abort", abort);
    const how = { signal: ended.signal };
    try {
        const { responses, first } = await call(signal, async (bounds) => {
            const opened = service.readInputs(request, { ...bounds, ...how })[Symbol.asyncIterator]();
            return { responses: opened, first: await opened.next() };
        });
        for (let next = first; next.done !== true; next = await responses.next())
            if (next.value.input !== undefined)
                yield readable(next.value.input);
    }
    finally {
        signal?.removeEventListener("abort", abort);
        ended.abort();
    }
}
