const labels = new Map([
    ["length", "cut at the token limit"],
    ["filtered", "filtered"],
    ["refused", "refused"],
    ["empty", "empty"],
]);
export const flaggedFinishes = [...labels.keys()];
const explanations = new Map([
    ["length", "The model reached its limit of tokens before the answer was complete."],
    ["filtered", "The provider's content filter stopped the answer."],
    ["refused", "The model declined to answer."],
    ["empty", "The model ended its turn without an answer."],
]);
export function finishLabel(finish) {
    return labels.get(finish ?? "");
}
export function finishExplanation(finish) {
    return explanations.get(finish ?? "");
}
