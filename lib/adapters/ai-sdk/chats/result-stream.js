import { unlessThrown } from "../../../core/unless-thrown.js";
import { isObject } from "../../json.js";
import { isTyped } from "./history.js";
export const maskedError = "An error occurred.";
const causeLengthMax = 8192;
const factsKey = Symbol.for("converge-ledger.event-facts");
export function isModelResult(value) {
    return isObject(value) && typeof value["toUIMessageStream"] === "function";
}
export function factsOf(event) {
    return event[factsKey] ?? {};
}
// oxlint-disable-next-line typescript/no-explicit-any -- the package does not depend on the SDK's types
export function uiMessageStreamOf(result, options = {}) {
    if (!isModelResult(result))
        throw new TypeError("uiMessageStreamOf needs a result: give what streamText has returned");
    const { onError, messageMetadata } = options;
    // Callbacks such as `onFinish` get the message, and must get it masked.
    const masksHere = !Object.entries(options).some(([name, value]) => /^on[A-Z]/.test(name) && value !== undefined);
    const facts = new FactsAhead();
    const events = result.toUIMessageStream({
        sendSources: true,
        // The SDK warns that a mask of its own can invalidate later reasoning. The store's history allows for that.
        ...(masksHere && { redactToolErrors: false }),
        ...options,
        // Some releases of versions 5 and 6 show the error to the page unless told otherwise.
        onError: onError ?? (() => maskedError),
        messageMetadata(step) {
            if (isTyped(step.part))
                facts.note(step.part);
            return messageMetadata?.(step);
        },
    });
    const completed = (event) => ({
        ...event,
        ...(masksHere && isOwnToolError(event) && { errorText: maskedError }),
        [factsKey]: facts.take(event),
    });
    return events.pipeThrough(new TransformStream({
        transform: (event, stream) => stream.enqueue((isTyped(event) ? completed(event) : event)),
    }));
}
class FactsAhead {
    #calls = [];
    #errors = [];
    #toolCauses = new Map();
    #notedSteps = 0;
    #takenSteps = 0;
    note(part) {
        const { type, error, toolCallId, invalid } = part;
        if (type === "start-step")
            this.#notedSteps += 1;
        else if (type === "finish-step")
            this.#calls.push(modelCallOf(part));
        else if (type === "error") {
            const call = this.#notedSteps === 0 ? refusedCallOf(error) : undefined;
            this.#errors.push({ call, cause: causeOf(error), status: statusOf(error) });
        }
        else if (type === "tool-error" || (type === "tool-call" && invalid === true)) {
            const key = `${this.#notedSteps}:${String(toolCallId)}`;
            if (!this.#toolCauses.has(key))
                this.#toolCauses.set(key, causeOf(error));
        }
    }
    take(event) {
        const { type, toolCallId } = event;
        if (type === "start-step")
            this.#takenSteps += 1;
        if (type === "finish-step")
            return { call: this.#calls.shift() };
        if (type === "error")
            return this.#errors.shift();
        if (type === "tool-input-error" || isOwnToolError(event))
            return { cause: this.#toolCauses.get(`${this.#takenSteps}:${String(toolCallId)}`) };
        return undefined;
    }
}
function isOwnToolError({ type, providerExecuted }) {
    return (type === "tool-output-error" || type === "tool-input-error") && providerExecuted !== true;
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
function lastErrorOf(error) {
    const last = isObject(error) ? (error["lastError"] ?? error) : undefined;
    return isObject(last) ? last : {};
}
export function statusOf(error) {
    const { statusCode, status } = lastErrorOf(error);
    return [statusCode, status].find((code) => typeof code === "number");
}
function refusedCallOf(error) {
    const body = lastErrorOf(error)["requestBodyValues"];
    const model = isObject(body) ? body["model"] : undefined;
    return typeof model === "string" && model !== "" ? { model, finishReason: "error" } : undefined;
}
export function causeOf(error) {
    const message = isObject(error) ? error["message"] : error;
    const text = typeof message === "string" ? message : (unlessThrown(() => JSON.stringify(error)) ?? maskedError);
    return (error instanceof Error ? `${error.name}: ${text}` : text).slice(0, causeLengthMax);
}
