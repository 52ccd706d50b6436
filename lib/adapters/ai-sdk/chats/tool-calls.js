import { isToolPart } from "../../../core/ui-message/message.js";
import { hasEndedInOrder } from "../../../core/ui-message/run.js";
import { approvalOf } from "../../../core/ui-message/tool-part.js";
const noResult = "The answer ended before this call had a result. The call may or may not have taken effect.";
const noDecision = "The user went on without approving this call, so it was not run.";
function isApproved(part) {
    return part["state"] === "approval-responded" && approvalOf(part)["approved"] === true;
}
function awaitsResult(part) {
    const { state, preliminary } = part;
    return (isToolPart(part) &&
        (state === "input-available" ||
            isApproved(part) ||
            (state === "output-available" && preliminary === true)));
}
export function abandonedCallsOf({ parts }, run) {
    if (run === undefined || hasEndedInOrder(run))
        return [];
    return parts.flatMap((part, at) => (awaitsResult(part) ? [at] : []));
}
export function withPageChanges({ message, run, abandonedCalls }, copy) {
    // Some providers use the same id in every step, so calls are told apart by their order.
    const copies = copy.parts.filter(isToolPart).values();
    const parts = message.parts.map((part, at) => {
        const copied = isToolPart(part) ? copies.next().value : undefined;
        if (copied === undefined || copied["toolCallId"] !== part["toolCallId"] || abandonedCalls.has(at))
            return part;
        if (part["state"] === "approval-requested")
            return withDecision(part, copied);
        // An approved call is the page's only once a run has passed it without running its tool.
        const isOfPage = part["state"] === "input-available" || (isApproved(part) && run !== undefined);
        return isOfPage && part["providerExecuted"] !== true ? withOutput(part, copied) : part;
    });
    return parts.every((part, at) => part === message.parts[at]) ? message : { ...message, parts };
}
function withDecision(part, copied) {
    const { id, approved, reason } = approvalOf(copied);
    if (id !== approvalOf(part)["id"] || typeof approved !== "boolean")
        return part;
    const approval = { ...approvalOf(part), approved, ...(typeof reason === "string" && { reason }) };
    return { ...part, state: "approval-responded", approval };
}
function withOutput(part, { state, output, errorText, preliminary }) {
    if (preliminary === true)
        return part;
    if (state === "output-available")
        return { ...part, state, ...(output !== undefined && { output }) };
    return state === "output-error" && typeof errorText === "string" ? { ...part, state, errorText } : part;
}
export function isInStep(stored, copy) {
    return outlineOf(stored) === outlineOf(copy);
}
function outlineOf({ parts }) {
    const contents = parts.filter(({ type }) => type !== "step-start");
    return JSON.stringify(contents.map((part) => (isToolPart(part) ? [part["state"], approvalOf(part)["approved"]] : part.type)));
}
export function settledCall(part, mayGoOn) {
    const { state, providerExecuted } = part;
    if (state === "input-streaming")
        return [];
    if (state === "approval-requested") {
        const approval = { ...approvalOf(part), approved: false, reason: noDecision };
        return [{ ...part, state: "output-denied", approval }];
    }
    // Before version 7, the SDK gives a denial its result only in the request that continues its answer.
    if (state === "approval-responded" && !isApproved(part))
        return [mayGoOn ? part : { ...part, state: "output-denied" }];
    if (!awaitsResult(part))
        return [part];
    const { output: _output, preliminary, ...call } = part;
    // A provider may give the result of its own tool in a later step.
    if (mayGoOn && (isApproved(part) || providerExecuted === true))
        return [preliminary === true ? { ...call, state: "input-available" } : part];
    if (providerExecuted === true)
        return [];
    return [{ ...call, state: "output-error", errorText: noResult }];
}
