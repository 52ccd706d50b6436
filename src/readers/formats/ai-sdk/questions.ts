/**
 * Finds the answers that a regeneration or an edit has discarded, by the ids of the questions that `start` entries name.
 *
 * @module
 */

import { firstText, type JsonObject } from "../../../core/json-values.ts";

/** The streams that answer one question. */
export interface Reply {
  readonly questionId: string | undefined;
  isDiscarded: boolean;
  /** True if an earlier reply was to the same question. */
  readonly isRepeated: boolean;
}

export class Questions {
  /** Those that the chat still has, oldest first. */
  readonly #replies: Reply[] = [];
  /** The place in `#replies`, by the id of the question. */
  readonly #places = new Map<string | undefined, number>();

  /** Takes the payload of each `start` entry, in order. */
  replyOf(start: JsonObject): Reply {
    const questionId = firstText(start["questionId"]);
    const last = this.#replies.at(-1);
    if (start["continues"] && last !== undefined && (questionId ?? last.questionId) === last.questionId)
      return last;
    const previous = this.#places.get(firstText(start["previousQuestionId"]));
    const isRepeated = questionId !== undefined && questionId === last?.questionId;
    const place =
      this.#places.get(questionId) ?? (previous === undefined ? this.#replies.length : previous + 1);
    for (const discarded of this.#replies.splice(place)) {
      discarded.isDiscarded = true;
      this.#places.delete(discarded.questionId);
    }
    const reply = { questionId, isDiscarded: false, isRepeated };
    this.#replies.push(reply);
    if (questionId !== undefined) this.#places.set(questionId, place);
    return reply;
  }
}
