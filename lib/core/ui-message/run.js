export const modelCallType = "model-call";
export const toolCauseKey = Symbol("tool cause");
export function hasEndedInOrder({ ending, finishReason }) {
    return ending === "finished" && ["stop", "tool-calls", undefined].includes(finishReason);
}
