const idLengthMax = 256;
export function requestOf(messages) {
    const continued = continuedIn(messages);
    const ids = messages.filter((message) => message?.role === "user").map(({ id }) => id);
    const [questionId, previousQuestionId] = [ids.at(-1), ids.at(-2)].map((id) => typeof id === "string" && id.length <= idLengthMax ? id : undefined);
    return { continued, questionId, previousQuestionId };
}
function continuedIn(messages) {
    if (!Array.isArray(messages))
        throw new TypeError(`messages is of type ${typeof messages}: give the list of messages of the request`);
    const last = messages.at(-1);
    if (last?.role !== "assistant")
        return null;
    const { id, role, metadata, parts } = last;
    if (!Array.isArray(parts) || !parts.every((part) => typeof part?.type === "string"))
        throw new TypeError("the last of messages has no list of parts: give UI messages, not model messages");
    // The SDK adds to the message while the answer runs.
    return JSON.parse(JSON.stringify({ id, role, metadata, parts }));
}
export function eventsOf({ metadata, parts }) {
    const events = parts.flatMap((part, at) => eventsOfPart(part, `part-${at}`));
    return metadata === undefined
        ? events
        : [{ type: "message-metadata", messageMetadata: metadata }, ...events];
}
function eventsOfPart(part, fallbackId) {
    const { type, id = fallbackId, text, state, providerMetadata, citations } = part;
    if (type === "step-start")
        return [{ type: "start-step" }];
    if (type === "dynamic-tool" || type.startsWith("tool-"))
        return toolEvents(part);
    // Files, sources, data and the like are their own events.
    if (type !== "text" && type !== "reasoning")
        return [part];
    return [
        { type: `${type}-start`, id, providerMetadata },
        { type: `${type}-delta`, id, delta: text },
        ...(state === "streaming" ? [] : [{ type: `${type}-end`, id, citations }]),
    ];
}
function toolEvents(part) {
    return [...inputEvents(part), ...approvalEvents(part), ...outputEvents(part)];
}
function inputEvents(part) {
    const { type, state, toolCallId, input, rawInput, errorText, providerExecuted, title, toolMetadata } = part;
    const dynamic = type === "dynamic-tool" || undefined;
    const toolName = dynamic ? part["toolName"] : type.slice("tool-".length);
    const providerMetadata = part["callProviderMetadata"];
    const call = { toolCallId, toolName, dynamic, providerExecuted, title, toolMetadata };
    const start = { type: "tool-input-start", ...call, providerMetadata };
    switch (state) {
        case "input-streaming":
            return [
                { ...start, inputEncoding: part["inputEncoding"] },
                ...inputDelta(toolCallId, rawInput ?? JSON.stringify(input)),
            ];
        case "output-available":
            return [start, ...inputDelta(toolCallId, JSON.stringify(input))];
        case "output-error":
            return [start, { type: "tool-input-error", ...call, input: input ?? rawInput ?? null, errorText }];
        default:
            return [{ type: "tool-input-available", ...call, providerMetadata, input }];
    }
}
function inputDelta(toolCallId, inputTextDelta) {
    return typeof inputTextDelta === "string" ? [{ type: "tool-input-delta", toolCallId, inputTextDelta }] : [];
}
function approvalEvents({ toolCallId, approval }) {
    if (typeof approval !== "object" || approval === null)
        return [];
    const { id: approvalId, approved, reason, descriptor, requestReason, ...rest } = approval;
    const request = {
        ...rest,
        type: "tool-approval-request",
        toolCallId,
        approvalId,
        approvalDescriptor: descriptor,
        reason: requestReason,
    };
    return approved === undefined
        ? [request]
        : [request, { type: "tool-approval-response", approvalId, approved, reason }];
}
function outputEvents(part) {
    const { state, toolCallId, output = null, errorText, preliminary, resultProviderMetadata: providerMetadata, } = part;
    switch (state) {
        case "output-available":
            return [{ type: "tool-output-available", toolCallId, output, preliminary, providerMetadata }];
        case "output-error":
            return [{ type: "tool-output-error", toolCallId, errorText, providerMetadata }];
        case "output-denied":
            return [{ type: "tool-output-denied", toolCallId }];
        default:
            return [];
    }
}
