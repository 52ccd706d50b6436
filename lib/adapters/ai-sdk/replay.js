import { doneEvent, textOf } from "./chunks.js";
import { follow } from "./follow.js";
import { followMessage } from "./whole-message.js";
export const interruptedText = "The answer was interrupted.";
const errorTexts = {
    failed: "The answer failed.",
    interrupted: interruptedText,
    incomplete: "The beginning of the answer is erased.",
};
export function replay(log, stream, { skipCharacters = 0, keepAlive = "", isWholeMessage = false }) {
    const cancelled = new AbortController();
    const texts = textsOf((isWholeMessage ? followMessage : follow)(log, stream, cancelled.signal), keepAlive);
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
    const errorText = errorTexts[ending];
    if (isEvents !== false)
        yield textOf(errorText === undefined ? { type: "abort", reason: ending } : { type: "error", errorText }) +
            doneEvent;
    else if (errorText !== undefined)
        throw new Error(errorText);
}
