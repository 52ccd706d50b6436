import { modelCallType, toolCauseKey } from "../../../core/ui-message/run.js";
import { isObject } from "../../json.js";
import { isTyped } from "./history.js";
import { causeOf, factsOf, isModelResult, maskedError, statusOf, uiMessageStreamOf, } from "./result-stream.js";
export async function* answerEvents(generate, cancelled, onError) {
    try {
        const reader = streamOf(await generate()).getReader();
        const cancel = () => {
            reader.cancel().catch(() => { });
        };
        if (cancelled.aborted)
            cancel();
        cancelled.addEventListener("abort", cancel);
        for (let next = await reader.read(); !next.done; next = await reader.read()) {
            const event = next.value;
            if (!isTyped(event))
                throw new TypeError("the stream has a chunk that is no event: return a UI message stream, not its text or bytes");
            // Only the model's own parts have `request`, and their deltas have other fields than the events.
            if (event.type === "start-step" && "request" in event)
                throw new TypeError("the stream has the model's parts: return the result of streamText, not its stream or fullStream");
            const { call, cause, status } = factsOf(event);
            if (call !== undefined)
                yield asJson({ type: modelCallType, ...call });
            if (event.type === "error")
                yield asJson({ ...event, cause, status });
            else
                yield cause === undefined ? asJson(event) : { ...asJson(event), [toolCauseKey]: cause };
        }
    }
    catch (error) {
        onError(error);
        yield { type: "error", errorText: maskedError, cause: causeOf(error), status: statusOf(error) };
    }
}
function streamOf(generated) {
    if (isModelResult(generated))
        return uiMessageStreamOf(generated);
    if (isObject(generated) && typeof generated["getReader"] === "function")
        return generated;
    throw new TypeError("the function of respond returned no stream: return the result of streamText, or a UI message stream");
}
function asJson(event) {
    return JSON.parse(JSON.stringify(event));
}
