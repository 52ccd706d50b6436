import { changeOf } from "../json-change.js";
import { cursorOf, knownCount } from "./cursor.js";
const headers = {
    "content-type": "text/event-stream",
    "cache-control": "no-store, no-transform",
    "x-accel-buffering": "no",
};
export async function liveFeed(request, follow, onError) {
    const gone = new AbortController();
    const states = follow(gone.signal)[Symbol.asyncIterator]();
    const leave = () => {
        gone.abort();
        states.return?.().catch(onError);
    };
    if (request.signal.aborted)
        gone.abort();
    request.signal.addEventListener("abort", leave);
    const eventOf = eventWriter(new URL(request.url).searchParams.get("cursor") ?? "");
    const first = await states.next();
    const body = new ReadableStream({
        start: (stream) => (first.done ? stream.close() : stream.enqueue(eventOf(first.value))),
        async pull(stream) {
            const next = await states.next().catch((error) => {
                if (!gone.signal.aborted)
                    onError(error);
            });
            if (next === undefined || next.done)
                stream.close();
            else
                stream.enqueue(eventOf(next.value));
        },
        cancel: leave,
    });
    return new Response(body, { headers });
}
function eventWriter(pageCursor) {
    const encoder = new TextEncoder();
    let sent;
    let marked;
    return (state) => {
        const { messages, status } = state;
        // A running answer changes with each event.
        const settled = status === "streaming" && messages.at(-1)?.role === "assistant" ? messages.slice(0, -1) : messages;
        if (marked?.count !== settled.length || marked.last !== settled.at(-1))
            marked = { count: settled.length, last: settled.at(-1), cursor: cursorOf(settled) };
        const keep = sent === undefined ? knownCount(messages, pageCursor) : undefined;
        const before = sent ?? { messages: messages.slice(0, keep) };
        sent = { ...state, cursor: marked.cursor };
        return encoder.encode(`data: ${JSON.stringify({ keep, change: changeOf(before, sent) ?? {} })}\n\n`);
    };
}
