/**
 * A sender may wrap a model's words in an object of its own, and a model may answer in JSON. The next request tells them apart: its
 * history repeats the whole object, or one member.
 *
 * @module
 */

import type { MemberText } from "../member-texts.ts";
import { type ModelCall, neighboursMax } from "./model-calls.ts";
import { hasSameWords } from "./wording.ts";

/** Replaces each envelope with the member that histories repeat, and returns these members. Takes the calls in the order of their starts. */
export function openEnvelopes(calls: readonly ModelCall[]): Set<string> {
  const keyOf = ({ span }: ModelCall, { path }: MemberText): string => `${span.scope} ${path}`;
  const repeated = new Set<string>();
  const envelopes = calls.filter((call, at) => {
    if (textsOf(call).length === 0) return false;
    const answers = calls
      .slice(at + 1, at + 1 + neighboursMax)
      .map((next) => next.readInput().findLast(({ role }) => role === "assistant"));
    if (answers.some((answer) => hasSameWords(answer, call.answer))) return false;
    const member = textsOf(call).find((text) => answers.some((answer) => hasSameWords(answer, text)));
    if (member !== undefined) repeated.add(keyOf(call, member));
    return true;
  });
  for (const call of envelopes) {
    const words = textsOf(call).find((text) => repeated.has(keyOf(call, text)));
    if (words !== undefined) call.answer = { role: "assistant", parts: words.parts };
  }
  return repeated;
}

function textsOf({ span, answer }: ModelCall): readonly MemberText[] {
  const { messages, texts = [] } = span.contents.output;
  return texts.length > 0 && hasSameWords(messages[0], answer) ? texts : [];
}
