import { defined } from "../defined.js";
import { isJsonObject } from "../json-values.js";
import { isToolPart } from "./message.js";
import { modelCallType, toolCauseKey } from "./run.js";
import { afterCallEvent, afterInputEvent, approvalOf, withParsedInput } from "./tool-part.js";
const partless = new Set([
    "start",
    "finish",
    "message-metadata",
    "finish-step",
    "abort",
    "error",
    "ping",
    modelCallType,
]);
export class MessageFold {
    #id;
    #metadata;
    #parts;
    #firstPart;
    #continues;
    #openTexts = new Map();
    #calls = new Map();
    #data = new Map();
    #unparsed = new Set();
    #stepStart = 0;
    #runMetadata;
    #modelCalls = [];
    #toolCauses = new Map();
    #finish;
    #error;
    #isAborted = false;
    #hasUnseenStep = false;
    #message;
    constructor(start) {
        const isNew = typeof start === "string";
        this.#continues = !isNew;
        this.#id = isNew ? start : start.id;
        this.#metadata = isNew ? undefined : start.metadata;
        this.#parts = isNew ? [] : [...start.parts];
        this.#firstPart = this.#parts.length;
        this.#indexParts();
    }
    get message() {
        for (const at of this.#unparsed)
            this.#change(at, withParsedInput);
        this.#unparsed.clear();
        const metadata = this.#metadata;
        return (this.#message ??= {
            id: this.#id,
            role: "assistant",
            ...(metadata !== undefined && { metadata }),
            parts: [...this.#parts],
        });
    }
    run(ending) {
        const told = this.#isAborted ? "stopped" : this.#finish === undefined ? ending : "finished";
        return defined({
            ending: this.#error === undefined ? told : "failed",
            firstPart: Math.min(this.#firstPart, this.#parts.length),
            hasUnseenStep: this.#hasUnseenStep || undefined,
            finishReason: this.#finish?.["finishReason"],
            error: this.#error?.["errorText"],
            cause: this.#error?.["cause"],
            status: this.#error?.["status"],
            toolCauses: this.#toolCauses.size > 0 ? Object.fromEntries(this.#toolCauses) : undefined,
            calls: this.#modelCalls.length > 0 ? [...this.#modelCalls] : undefined,
            metadata: this.#continues ? this.#runMetadata : undefined,
        });
    }
    add(event) {
        const { type } = event;
        this.#message = undefined;
        if (changesMessage(event))
            this.#hasUnseenStep = type === "start-step";
        // A stream that merges several may go on after a `finish`.
        if (type === "start-step")
            this.#finish = undefined;
        if (partless.has(type))
            this.#addFacts(event);
        else if (/^(?:text|reasoning)-(?:start|delta|end)$/.test(type))
            this.#addText(event);
        else if (type.startsWith("tool-"))
            this.#addToolEvent(event);
        else if (type.startsWith("data-"))
            this.#addData(event);
        else if (type === "start-step")
            this.#push({ type: "step-start" });
        else if (type === "reset-step")
            this.#resetStep();
        // Files, sources and the like are their own events.
        else
            this.#push(event);
    }
    #addFacts(event) {
        const { type, ...fields } = event;
        const { messageId, messageMetadata } = fields;
        if (type === "start" && typeof messageId === "string")
            this.#id = messageId;
        else if (type === "finish")
            this.#finish = { ...this.#finish, ...defined(event) };
        else if (type === "abort")
            this.#isAborted = true;
        else if (type === "error")
            this.#error ??= event;
        else if (type === modelCallType)
            this.#modelCalls.push(fields);
        if (messageMetadata === undefined || messageMetadata === null)
            return;
        this.#metadata = merged(this.#metadata, messageMetadata);
        this.#runMetadata = merged(this.#runMetadata, messageMetadata);
    }
    #addText({ type: eventType, id, delta, citations, providerMetadata }) {
        const [type = "", phase] = eventType.split("-");
        const key = `${type}:${String(id)}`;
        if (phase === "start") {
            this.#openTexts.set(key, this.#parts.length);
            return this.#push({
                type,
                id: type === "reasoning" ? id : undefined,
                text: "",
                providerMetadata,
                state: "streaming",
            });
        }
        this.#change(this.#openTexts.get(key), (part) => ({
            ...part,
            ...(phase === "delta"
                ? { text: String(part["text"]) + String(delta) }
                : { state: "done", citations: type === "text" ? (citations ?? undefined) : undefined }),
            providerMetadata: providerMetadata ?? part["providerMetadata"],
        }));
        if (phase === "end")
            this.#openTexts.delete(key);
    }
    #addToolEvent(event) {
        const { type, toolCallId, approvalId } = event;
        const at = type === "tool-approval-response"
            ? this.#parts.findIndex((part) => isToolPart(part) && approvalOf(part)["id"] === approvalId)
            : (this.#calls.get(toolCallId) ?? -1);
        if (type === "tool-input-delta")
            this.#unparsed.add(at);
        else if (this.#unparsed.delete(at))
            this.#change(at, withParsedInput);
        if (!/^tool-input-(?:start|available|error)$/.test(type))
            this.#change(at, (part) => afterCallEvent(part, event));
        // Some providers use the same id in every step.
        else if (at >= this.#stepStart)
            this.#change(at, (part) => afterInputEvent(part, event));
        else
            this.#push(afterInputEvent(undefined, event));
        const [cause, failed] = [
            event[toolCauseKey],
            this.#calls.get(toolCallId),
        ];
        if (cause !== undefined && failed !== undefined)
            this.#toolCauses.set(failed, cause);
    }
    #addData(event) {
        if (event["transient"] === true)
            return;
        const at = this.#data.get(dataKeyOf(event) ?? "");
        if (at === undefined)
            this.#push(event);
        else
            this.#change(at, (part) => ({ ...part, data: event["data"] }));
    }
    #resetStep() {
        this.#parts.length = this.#stepStart;
        for (const at of this.#toolCauses.keys())
            if (at >= this.#stepStart)
                this.#toolCauses.delete(at);
        for (const map of [this.#openTexts, this.#calls, this.#data])
            map.clear();
        this.#indexParts();
    }
    #change(at, change) {
        const part = this.#parts[at ?? -1];
        if (at !== undefined && part !== undefined)
            this.#parts[at] = defined(change(part));
    }
    #push(part) {
        this.#index(part, this.#parts.push(defined(part)) - 1);
    }
    #indexParts() {
        for (const [at, part] of this.#parts.entries())
            this.#index(part, at);
    }
    #index(part, at) {
        const dataKey = dataKeyOf(part);
        if (part.type === "step-start")
            this.#stepStart = at + 1;
        else if (isToolPart(part))
            this.#calls.set(part["toolCallId"], at);
        else if (dataKey !== undefined)
            this.#data.set(dataKey, at);
    }
}
function changesMessage({ type, transient, messageId, messageMetadata }) {
    return partless.has(type) ? (messageId ?? messageMetadata ?? null) !== null : transient !== true;
}
function dataKeyOf({ type, id }) {
    return type.startsWith("data-") && typeof id === "string" ? JSON.stringify([type, id]) : undefined;
}
function merged(earlier, later) {
    if (!isJsonObject(earlier) || !isJsonObject(later))
        return later;
    const members = new Map(Object.entries(earlier));
    for (const [name, value] of Object.entries(later))
        if (value !== undefined)
            members.set(name, merged(members.get(name), value));
    return Object.fromEntries(members);
}
