import { parsePartialJson } from "./partial-json.js";
const cleared = {
    input: undefined,
    output: undefined,
    errorText: undefined,
    rawInput: undefined,
    inputEncoding: undefined,
    preliminary: undefined,
};
export function afterInputEvent(part, event) {
    const { type, toolCallId, toolName, dynamic, input, inputEncoding, errorText } = event;
    const isError = type === "tool-input-error";
    const isDynamic = isError && part !== undefined ? part.type === "dynamic-tool" : dynamic === true;
    const named = {
        ...part,
        ...(isDynamic ? { type: "dynamic-tool", toolName } : { type: `tool-${String(toolName)}` }),
        toolCallId,
        title: (isError ? undefined : event["title"]) ?? part?.["title"],
    };
    if (isError)
        return inState(named, event, { state: "output-error", input, errorText });
    return type === "tool-input-start"
        ? inState(named, event, { state: "input-streaming", inputEncoding })
        : inState(named, event, { state: "input-available", input });
}
export function afterCallEvent(part, event) {
    const { output, errorText, preliminary, approvalId: id, reason } = event;
    const { input, rawInput } = part;
    switch (event.type) {
        case "tool-input-delta":
            return {
                ...part,
                rawInput: `${typeof rawInput === "string" ? rawInput : ""}${String(event["inputTextDelta"])}`,
            };
        case "tool-approval-request": {
            const { approvalDescriptor: descriptor, inputSchemaInput, isAutomatic, signature } = event;
            const approval = { id, descriptor, inputSchemaInput, requestReason: reason, signature };
            return {
                ...part,
                state: "approval-requested",
                approval: { ...approval, isAutomatic: isAutomatic === true || undefined },
            };
        }
        case "tool-approval-response":
            return {
                ...part,
                state: "approval-responded",
                approval: {
                    ...approvalOf(part),
                    approved: event["approved"],
                    reason: reason ?? approvalOf(part)["reason"],
                },
                providerExecuted: event["providerExecuted"] ?? part["providerExecuted"],
                callProviderMetadata: event["providerMetadata"] ?? part["callProviderMetadata"],
            };
        case "tool-output-denied":
            return { ...part, state: "output-denied" };
        case "tool-output-available":
            return inState(part, event, { state: "output-available", input, output, preliminary });
        case "tool-output-error":
            return inState(part, event, {
                state: "output-error",
                input,
                errorText,
                rawInput: part.type === "dynamic-tool" ? undefined : rawInput,
            });
        default:
            return part;
    }
}
export function withParsedInput(part) {
    const { state, rawInput, inputEncoding } = part;
    if (state !== "input-streaming" || typeof rawInput !== "string")
        return part;
    return { ...part, input: inputEncoding === "text" ? rawInput : parsePartialJson(rawInput) };
}
export function approvalOf({ approval }) {
    return typeof approval === "object" && approval !== null ? approval : {};
}
function inState(part, event, fields) {
    const providerField = fields.state.startsWith("output-")
        ? "resultProviderMetadata"
        : "callProviderMetadata";
    return {
        ...part,
        ...cleared,
        ...fields,
        toolMetadata: (event.type === "tool-output-error" ? undefined : event["toolMetadata"]) ?? part["toolMetadata"],
        providerExecuted: event["providerExecuted"] ?? part["providerExecuted"],
        [providerField]: event["providerMetadata"] ?? part[providerField],
    };
}
