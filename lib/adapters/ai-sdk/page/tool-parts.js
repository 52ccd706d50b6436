const waitingStates = new Set(["input-available", "approval-requested"]);
const decidedStates = new Set(["approval-responded", "output-available", "output-error"]);
export class OwnDecisions {
    #parts = new Map();
    note(shown) {
        for (const [index, part] of shown.parts.entries())
            if (isToolPart(part) && decidedStates.has(part.state))
                this.#parts.set(keyOf(shown, index, part), part);
    }
    clear() {
        this.#parts.clear();
    }
    addedTo(stored) {
        const parts = stored.parts.map((part, index) => isToolPart(part) && waitingStates.has(part.state)
            ? (this.#parts.get(keyOf(stored, index, part)) ?? part)
            : part);
        return parts.every((part, index) => part === stored.parts[index]) ? stored : { ...stored, parts };
    }
}
export function withSkippedDenied(message) {
    const parts = message.parts.map((part) => isToolPart(part) && part.state === "approval-requested"
        ? { ...part, state: "output-denied", approval: { ...part.approval, approved: false } }
        : part);
    return parts.every((part, index) => part === message.parts[index]) ? message : { ...message, parts };
}
export function waitingCalls({ parts }) {
    return parts
        .filter(isToolPart)
        .filter(({ state, providerExecuted }) => state === "input-available" && !providerExecuted)
        .map(({ type, toolCallId, toolName, input }) => ({
        type: "tool-input-available",
        toolCallId,
        input,
        ...(type === "dynamic-tool" ? { toolName, dynamic: true } : { toolName: type.slice("tool-".length) }),
    }));
}
function isToolPart(part) {
    return "toolCallId" in part;
}
function keyOf(message, index, { toolCallId }) {
    return JSON.stringify([message.id, index, toolCallId]);
}
