const deltaFields = new Map([
    ["text-delta", ["id", "delta"]],
    ["reasoning-delta", ["id", "delta"]],
    ["tool-input-delta", ["toolCallId", "inputTextDelta"]],
]);
export class PendingEvents {
    #events = [];
    #parts = new Map();
    #textCount = 0;
    get length() {
        return this.#events.length;
    }
    add(given) {
        if (given["transient"] === true)
            return;
        const event = this.#shortened(given);
        const joined = joinedDeltas(this.#events.at(-1), event);
        if (joined === undefined)
            this.#events.push(event);
        else
            this.#events[this.#events.length - 1] = joined;
    }
    take() {
        return this.#events.splice(0);
    }
    #shortened(event) {
        const [, type, phase] = /^(text|reasoning)-(start|delta|end)$/.exec(event.type) ?? [];
        if (type === undefined)
            return event;
        const { id, providerMetadata, ...fields } = event;
        const key = `${type}:${String(id)}`;
        if (phase === "start")
            this.#parts.set(key, {
                storedId: type === "text" ? String(this.#textCount++) : id,
                providerMetadata: undefined,
            });
        // An event without its part must not get the short id of another.
        const part = this.#parts.get(key) ?? { storedId: key, providerMetadata: undefined };
        const json = providerMetadata === undefined || providerMetadata === null
            ? part.providerMetadata
            : JSON.stringify(providerMetadata);
        const isNew = json !== part.providerMetadata;
        part.providerMetadata = json;
        return { ...fields, id: part.storedId, ...(isNew && { providerMetadata }) };
    }
}
function joinedDeltas(earlier, later) {
    const [id, text] = deltaFields.get(later.type) ?? [];
    if (id === undefined || text === undefined || earlier?.type !== later.type || earlier[id] !== later[id])
        return undefined;
    return { ...earlier, ...later, [text]: String(earlier[text]) + String(later[text]) };
}
