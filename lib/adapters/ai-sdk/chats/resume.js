import { doneEvent, textOf } from "../chunks.js";
import { eventsOf } from "../message.js";
import { changesOf } from "./follow.js";
import { endingTextOf, eventResponse, hasToldEndingAfter, keepAlive, pageTextOf } from "./page-events.js";
export function replayRun(log, { isWhole }) {
    const { run } = log.history;
    if (run === undefined)
        return new Response(null, { status: 204, headers: { "cache-control": "no-cache" } });
    return eventResponse((left) => textsOf(log, run, isWhole, left));
}
export function replayAnswer({ message, run }) {
    return eventResponse(() => [beginningOf(message), endingTextOf(run ?? { ending: "finished", firstPart: 0 })].values());
}
function beginningOf(message) {
    return [{ type: "start", messageId: message.id }, ...eventsOf(message)].map(textOf).join("");
}
async function* textsOf(log, { start, continued, node }, isWhole, left) {
    let [sent, hasToldEnding] = [0, false];
    // After an erasure the chat is read again, with new objects.
    let run = log.history.run;
    const news = () => {
        const events = run?.events.slice(sent) ?? [];
        sent += events.length;
        hasToldEnding = events.reduce(hasToldEndingAfter, hasToldEnding);
        return events.map(pageTextOf).join("");
    };
    yield (isWhole && continued !== undefined ? beginningOf(continued.message) : "") + news() || keepAlive;
    for await (const _ of changesOf(log, left)) {
        const isOpen = log.history.run?.start === start;
        if (isOpen)
            run = log.history.run;
        yield news() || keepAlive;
        if (!isOpen)
            break;
    }
    const stored = log.history.tree.get(node)?.run;
    yield hasToldEnding ? doneEvent : endingTextOf(stored);
}
