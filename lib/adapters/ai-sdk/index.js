import { callback, checkOptions } from "../../client/options.js";
import { adapterRules, connect } from "../connect.js";
import { eraseContexts } from "../erase.js";
import { KeyedSerialQueue } from "../../system/tasks/serial.js";
import { givenLabels, labelsMetadata } from "../labels.js";
import { requiredNameOf } from "../names.js";
import { givenUser, userMetadata, userResolver } from "../user.js";
import { checkWhole } from "./check-whole.js";
import { follow } from "./follow.js";
import { eventStreamHeaders } from "./headers.js";
import { requestOf } from "./message.js";
import { flushMsMaxOf, produce } from "./produce.js";
import { replay } from "./replay.js";
import { chunksKey, StreamLog } from "./stream-log.js";
import { followMessage, readAll, startEventOf } from "./whole-message.js";
export { createChatStore } from "./chats/index.js";
export { ChatRefusal } from "./chats/refusal.js";
export { uiMessageStreamOf } from "./chats/result-stream.js";
const contextRules = {
    ...adapterRules,
    waitUntil: true,
    flushMs: true,
    silenceMs: true,
    onError: callback,
    userId: true,
    labels: true,
};
const recordRules = { messages: true, userId: true, labels: true };
const resumeRules = { lastMessageId: true, lastPartCount: true };
export function createResumableStreamContext(options) {
    const ledger = connect(options);
    // oxlint-disable-next-line no-console -- streams are stored in the background, where no caller can catch
    const { waitUntil, onError = console.error } = options;
    const { prefix = "streams/", flushMs = 50, silenceMs = 15_000 } = options;
    checkWhole("silenceMs", silenceMs, 100, 3_600_000);
    checkWhole("flushMs", flushMs, 1, flushMsMaxOf(silenceMs));
    if ("keyPrefix" in options)
        throw new TypeError('keyPrefix is not an option: give prefix, such as "streams/"');
    checkOptions("createResumableStreamContext", options, contextRules);
    const userOf = userResolver(options.userId);
    const commonLabels = givenLabels(options.labels);
    const metadataOf = (id, { userId, labels } = {}) => ({
        ...userMetadata(givenUser(userId) ?? userOf(id)),
        ...labelsMetadata(labels === undefined ? commonLabels : givenLabels(labels, options.labels)),
    });
    const contextOf = async (id) => prefix + (await requiredNameOf("id", id));
    const open = async (id, skipCharacters = 0) => {
        checkWhole("skipCharacters", skipCharacters, 0, Number.MAX_SAFE_INTEGER);
        return new StreamLog(ledger, await contextOf(id));
    };
    // Retries after an outage land in any order, and a stop or a deletion must find the stream that was started before it.
    const changes = new KeyedSerialQueue();
    const inOrder = (id, change, skipCharacters) => changes.run(id, async () => await change(await open(id, skipCharacters)));
    const openSettled = async (id, skipCharacters) => {
        await changes.settled(id);
        return await open(id, skipCharacters);
    };
    const run = (log, stream, makeStream, skipCharacters) => {
        const stored = produce(log, stream, makeStream, { flushMs, onError });
        waitUntil?.(stored);
        return replay(log, stream, { skipCharacters });
    };
    const record = async (id, source, generation, request, metadata) => {
        const makeStream = (signal) => {
            signal.addEventListener("abort", () => generation?.abort());
            return source;
        };
        try {
            const started = await inOrder(id, async (log) => ({
                log,
                stream: await log.start(silenceMs, request, metadata),
            }));
            await produce(started.log, started.stream, makeStream, { flushMs, onError });
        }
        catch (error) {
            onError(error);
            await source.pipeTo(new WritableStream()).catch(onError);
        }
    };
    return {
        contextOf,
        record(id, generation, given = {}) {
            checkOptions("record", given, recordRules);
            const { messages } = given;
            const metadata = metadataOf(id, given);
            const request = messages === undefined ? undefined : requestOf(messages);
            return ({ stream }) => {
                const stored = record(id, stream, generation, request, metadata);
                waitUntil?.(stored);
                return stored;
            };
        },
        async resumeResponse(id, page = {}) {
            checkOptions("resumeResponse", page, resumeRules);
            return await respond(await openSettled(id), page);
        },
        stopStream: (id) => inOrder(id, stop),
        continueStream: (id, makeRest) => inOrder(id, async (log) => {
            const stream = await log.current();
            if (stream?.state !== "interrupted")
                return false;
            const { chunks, ending } = await readAll(followMessage(log, stream));
            if (ending === "deleted" || ending === "incomplete")
                return false;
            const continued = await log.change(stream, "running");
            if (continued !== undefined)
                run(log, continued, (signal) => makeRest(chunks, signal));
            return continued !== undefined;
        }),
        deleteStreams: (id) => inOrder(id, erase),
        createNewResumableStream: (id, makeStream, skipCharacters) => inOrder(id, async (log) => run(log, await log.start(silenceMs, undefined, metadataOf(id)), makeStream, skipCharacters), skipCharacters),
        resumeExistingStream: async (id, skipCharacters) => await resume(await openSettled(id, skipCharacters), skipCharacters),
        resumableStream: (id, makeStream, skipCharacters) => inOrder(id, async (log) => {
            const stream = await log.startFirst(silenceMs, metadataOf(id));
            if (stream !== undefined)
                return run(log, stream, makeStream, skipCharacters);
            return (await resume(log, skipCharacters)) ?? null;
        }, skipCharacters),
        async hasExistingStream(id) {
            const stream = await (await openSettled(id)).current();
            return stream === undefined ? null : isOpen(stream) || "DONE";
        },
    };
}
function isOpen({ state }) {
    return state === "running" || state === "interrupted";
}
async function resume(log, skipCharacters) {
    const stream = await log.current();
    return (stream &&
        (isOpen(stream)
            ? replay(log, stream, { skipCharacters, isWholeMessage: skipCharacters === undefined })
            : null));
}
async function respond(log, page) {
    const stream = await log.current();
    if (stream === undefined || !(isOpen(stream) || (await isMissed(log, stream, page))))
        return new Response(null, { status: 204, headers: { "cache-control": "no-cache" } });
    const text = replay(log, stream, { keepAlive: ":\n\n", isWholeMessage: true });
    return new Response(text.pipeThrough(new TextEncoderStream()), { headers: eventStreamHeaders });
}
async function isMissed(log, stream, page) {
    if (typeof page.lastMessageId !== "string")
        return false;
    const messageId = (await startEventOf(follow(log, stream)))?.["messageId"];
    if (messageId === undefined)
        return false;
    if (messageId !== page.lastMessageId)
        return true;
    // The page has the message, but perhaps only as it was before this stream.
    return Number(page.lastPartCount ?? Infinity) <= (stream.continues?.partCount ?? -1);
}
async function stop(log) {
    for (let stream = await log.current(); stream !== undefined && isOpen(stream);) {
        if ((await log.change(stream, "stopped")) !== undefined)
            return true;
        const changed = await log.current();
        stream = changed?.start === stream.start && changed.since > stream.since ? changed : undefined;
    }
    return false;
}
async function erase(log) {
    const eraseAll = () => eraseContexts(log.ledger, [log.contextId], "stream deleted");
    try {
        await eraseAll();
    }
    finally {
        // A batch can arrive between the last erased entry and the record, where its producer does not notice the erasure.
        if ((await log.newest(chunksKey)) !== undefined && (await log.current()) === undefined)
            await eraseAll();
    }
}
