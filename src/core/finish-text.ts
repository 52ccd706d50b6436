/**
 * The words for an answer that has not ended normally, in the console, in commands and in evidence.
 *
 * @module
 */

const labels: ReadonlyMap<string, string> = new Map([
  ["length", "cut at the token limit"],
  ["filtered", "filtered"],
  ["refused", "refused"],
  ["empty", "empty"],
]);

export const flaggedFinishes: readonly string[] = [...labels.keys()];

const explanations: ReadonlyMap<string, string> = new Map([
  ["length", "The model reached its limit of tokens before the answer was complete."],
  ["filtered", "The provider's content filter stopped the answer."],
  ["refused", "The model declined to answer."],
  ["empty", "The model ended its turn without an answer."],
]);

/** Takes the `finish` of a message. Returns undefined unless it is one of the four that are marked. */
export function finishLabel(finish: string | undefined): string | undefined {
  return labels.get(finish ?? "");
}

/** Like {@link finishLabel}, as a sentence. */
export function finishExplanation(finish: string | undefined): string | undefined {
  return explanations.get(finish ?? "");
}
