export const modelCallType = "model-call";
export function hasEndedInOrder({ ending, finishReason }) {
    return ending === "finished" && ["stop", "tool-calls", undefined].includes(finishReason);
}
