const waitingStates = new Set(["input-available", "approval-requested"]);
const decidedStates = new Set(["approval-responded", "output-available", "output-error"]);
export function withOwnDecisions(stored, own) {
    if (own?.id !== stored.id)
        return stored;
    const parts = stored.parts.map((part, index) => {
        const ownPart = own.parts[index];
        if (!isToolPart(part) || !isToolPart(ownPart) || ownPart.toolCallId !== part.toolCallId)
            return part;
        return waitingStates.has(part.state) && decidedStates.has(ownPart.state) ? ownPart : part;
    });
    return parts.every((part, index) => part === stored.parts[index]) ? stored : { ...stored, parts };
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
    return part !== undefined && "toolCallId" in part;
}
