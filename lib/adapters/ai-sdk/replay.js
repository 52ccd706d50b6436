/**
 * A stored stream as the text that its producer wrote.
 *
 * @module
 */
import { doneEvent, textOf } from "./chunks.js";
import { follow } from "./follow.js";
/** Makes no call until the stream is read. */
export function replay(log, stream, { skipCharacters = 0, keepAlive = "" }) {
    const cancelled = new AbortController();
    const texts = textsOf(follow(log, stream, cancelled.signal), keepAlive);
    let skip = skipCharacters;
    return new ReadableStream({
        async pull(controller) {
            for (let next = await texts.next(); !next.done; next = await texts.next()) {
                const text = next.value.slice(skip);
                skip = Math.max(0, skip - next.value.length);
                if (text !== "")
                    return controller.enqueue(text);
            }
            controller.close();
        },
        cancel: () => cancelled.abort(),
    }, { highWaterMark: 0 });
}
/** An early end is an event that the SDK's client understands. A failure of any other text is thrown. */
async function* textsOf(batches, keepAlive) {
    let isEvents;
    let next = await batches.next();
    for (; !next.done; next = await batches.next()) {
        const text = next.value.map(textOf).join("");
        if (text !== "")
            isEvents = /^(?:data)?:/.test(text) && text.endsWith("\n\n");
        yield text === "" && isEvents !== false ? keepAlive : text;
    }
    const ending = next.value;
    if (ending === "finished")
        return;
    const isFailure = ending === "failed" || ending === "interrupted";
    const errorText = ending === "failed" ? "The answer failed." : "The answer was interrupted.";
    if (isEvents !== false)
        yield textOf(isFailure ? { type: "error", errorText } : { type: "abort", reason: ending }) + doneEvent;
    else if (isFailure)
        throw new Error(errorText);
}
