/**
 * Tells an answer that was recorded as blank from one that was not recorded.
 *
 * @module
 */

import type { Finish, Message } from "../../../message.ts";
import { type Operation, type SpanTree, tokensOf } from "./operations.ts";
import { hasPart } from "./wording.ts";

/** Takes a call whose spans have no part of an answer. True if they prove that the model has given none. */
export function provesBlank(
  operation: Operation,
  finish: Finish | undefined,
  input: readonly Message[],
  tree: SpanTree,
): boolean {
  const contents = operation.layers.map((layer) => layer.contents);
  const caveats = contents.flatMap((each) => each.caveats);
  // A sender that records the question, and hides or cuts nothing, would have recorded a text.
  const recordsText = caveats.length === 0 && input.some((message) => hasPart(message, "text"));
  const isShown = contents.some(
    ({ output }) => output.isResponse === true || (recordsText && output.messages.length > 0),
  );
  const { input: read = 0, output = 0, reasoning = 0 } = tokensOf(operation) ?? {};
  const hasNoTokens = read > 0 && output === reasoning && !caveats.some(({ kind }) => kind === "cut");
  switch (finish) {
    case "filtered":
    case "refused":
      return isShown || recordsText || hasNoTokens;
    case "length":
      return isShown || (hasNoTokens && reasoning > 0) || (recordsText && tree.recordsAnswers(operation));
    case "stop":
      return isShown || (recordsText && hasNoTokens);
    case undefined:
      // Without a usage, the stream may have been left early.
      return (
        read > 0 &&
        (isShown || (recordsText && contents.some(({ clues }) => clues?.includes("no output tokens"))))
      );
    default:
      return false;
  }
}
