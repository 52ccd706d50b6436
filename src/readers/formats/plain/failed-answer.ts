/**
 * An answer with the text of an `error`, as logs and tables of chats have it.
 *
 * @module
 */

import { asObject, firstText } from "../../../core/json-values.ts";
import type { Message } from "../../message.ts";
import { answerFactsOf, messageOf } from "../message-of.ts";

const noError =
  /^(?:|0|0[.,]0+|f|false|falsch|faux|falso|n|no|no error|ok|success|null|none|nan|n\/a|\\N|-|\{\}|\[\])$/i;

export function isErrorText(text: string): boolean {
  return !noError.test(text.trim());
}

/** Returns undefined for any other value. */
export function failedAnswerOf(json: unknown): Message | undefined {
  const fields = asObject(json);
  const text = firstText(fields["error"]);
  if (fields["role"] !== "assistant" || text === undefined || !isErrorText(text)) return undefined;
  const answer = messageOf(json) ?? { role: "assistant", parts: [], ...answerFactsOf(fields) };
  return { ...answer, parts: [...answer.parts, { kind: "notice", text, isError: true }] };
}
