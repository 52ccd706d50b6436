/**
 * Adds and lists feedback.
 *
 * @module
 */

import type { Client } from "@connectrpc/connect";
import { defined } from "../core/defined.ts";
import type { FeedbackService } from "../gen/converge/ledger/v1/feedback_pb.ts";
import { readable, type TranscriptMessage } from "./conversations.ts";
import type { SendCall } from "./call.ts";
import { randomKey } from "./random-id.ts";

export type Feedback = TranscriptMessage["feedback"][number];

/** A message of a transcript has these fields. */
export interface MessagePlace {
  readonly context: string;
  readonly sequence: bigint | number;
  /** Among the messages of that entry, from 0. The last unless given. */
  readonly index?: number | undefined;
}

/** It needs a thumb, a score, a label or a note. */
export interface FeedbackOptions {
  /** The last answer, unless this, `messageId` or `responseId` is given. */
  readonly message?: MessagePlace | undefined;
  /** The application's id of a message. Of several with that id, it means the last one of the current branch. */
  readonly messageId?: string | undefined;
  /** The provider's id of an answer. */
  readonly responseId?: string | undefined;
  /** Replaces the caller's earlier thumb on that message. `none` takes it back. */
  readonly thumb?: "up" | "down" | "none" | undefined;
  /** Of the score or label, such as `relevance`. */
  readonly name?: string | undefined;
  readonly score?: number | undefined;
  readonly label?: string | undefined;
  readonly note?: string | undefined;
  readonly idempotencyKey?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Both take any context of the conversation. */
export interface FeedbackCalls {
  /** Adds a thumb, a score or a note to a message. */
  addFeedback(conversationId: string, options: FeedbackOptions): Promise<Feedback>;
  /** Lists the feedback of a conversation, the oldest first, without what was replaced or taken back. */
  feedback(conversationId: string, options?: Pick<FeedbackOptions, "signal">): Promise<Feedback[]>;
}

export function feedbackCalls(service: Client<typeof FeedbackService>, call: SendCall): FeedbackCalls {
  return {
    async addFeedback(conversationId, options) {
      const { message: place, messageId, idempotencyKey = randomKey(), signal, ...contents } = options;
      const entry = place && {
        contextId: place.context,
        sequence: BigInt(place.sequence),
        index: place.index,
      };
      const message = messageId === undefined ? entry : { ...entry, messageId };
      const request = { ...defined({ ...contents, message }), conversationId, idempotencyKey };
      const { feedback } = await call(signal, (how) => service.addFeedback(request, how));
      if (feedback === undefined) throw new Error("the answer has no feedback");
      return readable(feedback);
    },
    async feedback(conversationId, { signal } = {}) {
      const list = await call(signal, (how) => service.listFeedback({ conversationId }, how));
      return readable(list.feedback);
    },
  };
}
