import { modelCallType } from "../../../core/ui-message/run.js";
import { isObject } from "../../json.js";
import { isTyped } from "./history.js";
export const maskedError = "An error occurred.";
const causeLengthMax = 8192;
export async function* answerEvents(generate, cancelled, onError) {
    // The SDK shows the model's parts to a callback ahead of their events.
    const [calls, causes] = [[], []];
    const observe = ({ part }) => {
        if (isTyped(part) && part.type === "finish-step")
            calls.push(modelCallOf(part));
        if (isTyped(part) && part.type === "error")
            causes.push(causeOf(part["error"]));
    };
    try {
        const reader = streamOf(await generate(), observe).getReader();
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
            const call = event.type === "finish-step" ? calls.shift() : undefined;
            if (call !== undefined)
                yield asJson({ type: modelCallType, ...call });
            yield asJson(event.type === "error" ? { ...event, cause: causes.shift() } : event);
        }
    }
    catch (error) {
        onError(error);
        yield { type: "error", errorText: maskedError, cause: causeOf(error) };
    }
}
function streamOf(generated, messageMetadata) {
    if (isObject(generated) && typeof generated["toUIMessageStream"] === "function")
        return generated.toUIMessageStream({
            sendSources: true,
            // Some releases of versions 5 and 6 show the error to the page unless told otherwise.
            onError: () => maskedError,
            messageMetadata,
        });
    if (isObject(generated) && typeof generated["getReader"] === "function")
        return generated;
    throw new TypeError("the function of respond returned no stream: return the result of streamText, or a UI message stream");
}
function modelCallOf({ response, usage, finishReason, rawFinishReason, providerMetadata, performance, }) {
    const { modelId: model, id: responseId } = isObject(response) ? response : {};
    const { responseTimeMs } = isObject(performance) ? performance : {};
    const durationMs = typeof responseTimeMs === "number" ? Math.round(responseTimeMs) : undefined;
    return {
        model,
        responseId,
        finishReason,
        rawFinishReason,
        durationMs,
        usage,
        providerMetadata,
    };
}
function causeOf(error) {
    const message = isObject(error) ? error["message"] : error;
    const text = typeof message === "string" ? message : maskedError;
    return (error instanceof Error ? `${error.name}: ${text}` : text).slice(0, causeLengthMax);
}
function asJson(event) {
    return JSON.parse(JSON.stringify(event));
}
