import { isToolPart } from "../../../core/ui-message/message.js";
import { approvalOf } from "../../../core/ui-message/tool-part.js";
import { isObject } from "../../json.js";
import { isFilePart, isUsableFile } from "./file-address.js";
import { isSigned, refersToItem, withoutItems } from "./provider-items.js";
import { settledCall } from "./tool-calls.js";
import { partKey, withheldParts } from "./withheld-parts.js";
const itemsKeptMs = 29 * 24 * 60 * 60 * 1000;
const portableId = /^[\w-]{1,64}$/;
const stepStart = { type: "step-start" };
const notes = {
    file: "[A file is left out here, because it could not be given to you.]",
    question: "[A part of this message is left out, because the request with it was refused.]",
    result: "The call has ended, but its result is left out, because the request with it was refused.",
};
export function historyForModel(tree, continued, nowMs) {
    const [path, withheld] = [tree.pathTo(tree.head), withheldParts(tree, tree.head)];
    const writer = new HistoryWriter(nowMs);
    return path.flatMap((node, at) => {
        const message = writer.withoutRefused(node, withheld);
        const parts = message.role === "assistant"
            ? writer.partsOf({ ...node, message }, node === continued)
            : message.parts.filter((part) => !isBlank(part));
        const isEmpty = parts.every(isStepStart);
        if (at < path.length - 1)
            return isEmpty ? [] : [{ ...message, parts }];
        // The SDK changes the message that it continues.
        return [structuredClone(isEmpty && message.role === "user" ? message : { ...message, parts })];
    });
}
class HistoryWriter {
    #nowMs;
    #callIds = new Set();
    #isAsModelSaw = true;
    constructor(nowMs) {
        this.#nowMs = nowMs;
    }
    withoutRefused({ node, message }, withheld) {
        const parts = message.parts.map((part, at) => {
            const isRefused = withheld.has(partKey(node, at)) || (isFilePart(part) && !isUsableFile(part));
            return isRefused ? noteFor(part, message.role) : wellFormed(part);
        });
        if (parts.every((part, at) => part === message.parts[at]))
            return message;
        this.#isAsModelSaw = false;
        return { ...message, parts };
    }
    partsOf(answer, isContinued) {
        // This answer began from the history as it is written here.
        if (isContinued)
            this.#isAsModelSaw = true;
        const steps = stepsOf(answer.message);
        const parts = [];
        let isOpen = false;
        for (const step of steps) {
            const accepted = this.#accepted(step, answer, isContinued, isContinued && step === steps.at(-1));
            // Gemini takes a call only after a question or a result, so a step without calls is joined to the next.
            const kept = isOpen ? accepted.filter((part) => !isStepStart(part)) : accepted;
            for (const part of kept)
                parts.push(part);
            if (accepted.some(isContent))
                isOpen = !accepted.some(isToolPart);
        }
        return parts;
    }
    #accepted(step, answer, isContinued, goesOn) {
        const stored = step.map(([, part]) => part).filter((part) => !isStepStart(part));
        const settled = step.flatMap(([at, part]) => {
            if (isStepStart(part) || isBlank(part))
                return [];
            if (!isToolPart(part))
                return [part];
            const mayGoOn = part["providerExecuted"] === true ? isContinued : goesOn;
            return settledCall(part, mayGoOn && !answer.abandonedCalls.has(at));
        });
        const complete = withoutLooseEnd(settled);
        const hasItems = goesOn || this.#nowMs - (answer.producedAtMs ?? -Infinity) < itemsKeptMs;
        const isWhole = hasItems && complete.length === stored.length && !step.some(([at]) => answer.cutParts.has(at));
        const plain = isWhole || !stored.some(refersToItem) ? complete : complete.flatMap(withoutItems);
        const parts = plain
            .filter((part) => this.#isAsModelSaw || !isSigned(part))
            .map((part) => (isToolPart(part) ? this.#portable(part, isContinued) : part));
        const isChanged = parts.length < stored.length || parts.some((part, at) => part !== stored[at]);
        if (isChanged || parts.some(hasFailed) || mayHaveOtherOrder(parts))
            this.#isAsModelSaw = false;
        return parts.length > 0 && step.some(([, part]) => isStepStart(part)) ? [stepStart, ...parts] : parts;
    }
    #portable(call, keepsId) {
        if (call["providerExecuted"] === true)
            return call;
        const storedId = String(call["toolCallId"]);
        let toolCallId = storedId;
        for (let n = this.#callIds.size; !keepsId && !this.#isFree(toolCallId); n += 1)
            toolCallId = `call_${n}`;
        this.#callIds.add(toolCallId);
        const named = toolCallId === storedId ? call : { ...call, toolCallId };
        const input = call["input"] ?? call["rawInput"];
        const isInvalid = input === undefined || (call["state"] === "output-error" && !isObject(input));
        return isInvalid ? { ...named, input: input === undefined ? {} : { rawInvalidInput: input } } : named;
    }
    #isFree(callId) {
        return portableId.test(callId) && !this.#callIds.has(callId);
    }
}
function noteFor(part, role) {
    if (isToolPart(part) && part["providerExecuted"] !== true) {
        const { output: _output, preliminary: _preliminary, ...call } = part;
        return { ...call, state: "output-error", errorText: notes.result };
    }
    if (part.type === "file")
        return { type: "text", text: notes.file };
    return { type: "text", text: role === "user" ? notes.question : "" };
}
function wellFormed(part) {
    const { type, text } = part;
    return type === "text" && typeof text === "string" && !text.isWellFormed()
        ? { ...part, text: text.toWellFormed() }
        : part;
}
function stepsOf({ parts }) {
    const steps = [];
    for (const [at, part] of parts.entries()) {
        if (at === 0 || isStepStart(part))
            steps.push([]);
        steps.at(-1)?.push([at, part]);
    }
    return steps;
}
function withoutLooseEnd(parts) {
    const end = parts.findLastIndex(isContent);
    return parts.filter(({ type }, at) => at <= end || !(type.startsWith("reasoning") || (type === "custom" && end === -1)));
}
function isContent(part) {
    return part.type === "text" || part.type === "file" || isToolPart(part);
}
function isBlank({ type, text }) {
    return type === "text" && (typeof text !== "string" || text.trim() === "");
}
function isStepStart({ type }) {
    return type === stepStart.type;
}
function mayHaveOtherOrder(parts) {
    const calls = parts.filter((part) => isToolPart(part) && part["providerExecuted"] !== true);
    return calls
        .slice(0, -1)
        .map(approvalOf)
        .some(({ approved, isAutomatic }) => approved === true && isAutomatic !== true);
}
function hasFailed({ state }) {
    return state === "output-error" || state === "output-denied";
}
