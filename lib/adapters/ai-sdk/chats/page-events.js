import { modelCallType } from "../../../core/ui-message/run.js";
import { encodeUtf8 } from "../../../core/utf8.js";
import { doneEvent, textOf } from "../chunks.js";
import { eventStreamHeaders } from "../headers.js";
import { interruptedText } from "../replay.js";
export const keepAlive = ":\n\n";
export function pageTextOf(event) {
    if (event.type === modelCallType)
        return "";
    return textOf(event.type === "error" ? { type: "error", errorText: event["errorText"] } : event);
}
export function errorOf(run) {
    return run?.ending === "interrupted" ? interruptedText : run?.error;
}
export function endingTextOf(run) {
    const errorText = errorOf(run);
    if (errorText !== undefined)
        return textOf({ type: "error", errorText }) + doneEvent;
    return (textOf(run?.ending === "finished" ? { type: "finish", finishReason: run.finishReason } : { type: "abort" }) + doneEvent);
}
export function hasToldEndingAfter(hasTold, { type }) {
    return type === "finish" || type === "abort" || type === "error" || (hasTold && type !== "start-step");
}
export function eventResponse(open) {
    const left = new AbortController();
    const texts = open(left.signal);
    const body = new ReadableStream({
        async pull(controller) {
            for (let next = await texts.next(); !next.done; next = await texts.next())
                if (next.value !== "")
                    return controller.enqueue(encodeUtf8(next.value));
            controller.close();
        },
        cancel() {
            left.abort();
            void Promise.resolve(texts.return?.()).catch(() => { });
        },
    }, { highWaterMark: 0 });
    return new Response(body, { headers: eventStreamHeaders });
}
