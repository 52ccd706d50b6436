/**
 * Tells an answer that was recorded as blank from one that was not recorded.
 *
 * @module
 */

import { isFlagged } from "../../../endings.ts";
import type { Finish, Message } from "../../../message.ts";
import { type Operation, type SpanTree, tokensOf } from "./operations.ts";
import { hasPart } from "./wording.ts";

/** With more tokens than these, a blank answer may have had parts that its instrumentation does not record, such as pictures. */
const blankTokensMax = 100;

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
  const { input: read = 0, output = 0, reasoning = 0, extras } = tokensOf(operation) ?? {};
  const mayHideParts =
    !isFlagged(finish) && (output - reasoning > blankTokensMax || Boolean(extras?.audioOutput));
  const isShown = contents.some(
    (each) =>
      each.output.isResponse === true || (recordsText && !mayHideParts && each.output.messages.length > 0),
  );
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
        (isShown || (recordsText && contents.some(({ absentUsage }) => absentUsage === "no output")))
      );
    default:
      return false;
  }
}
