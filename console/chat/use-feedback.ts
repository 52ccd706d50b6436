import { useRef, useState } from "preact/hooks";
import { readFailure } from "../../src/client/failure.ts";
import type { Feedback, FeedbackOptions } from "../../src/client/feedback.ts";
import { feedbackContextOf } from "../../src/readers/feedback/contexts.ts";
import type { TranscriptState } from "../context/transcript.ts";
import { useLoaded } from "../shell/loading.ts";
import { ledger, may } from "../shell/server.ts";
import type { MessagePlace } from "./message-place.ts";

export type AddFeedback = (contents: FeedbackOptions) => Promise<void>;

export interface Feedbacks {
  readonly all: readonly Feedback[];
  readonly problem: string | undefined;
  /** False until the first call has ended. */
  readonly isRead: boolean;
  /** Returns undefined if the token may not give feedback. */
  readonly adderFor: (message: MessagePlace) => AddFeedback | undefined;
}

/** The server reads the whole conversation to place its feedback. */
const everyMs = 30_000;

/** `id` is that of the conversation's main context. */
export function useFeedback(id: string, state: TranscriptState | undefined): Feedbacks {
  const [additions, setAdditions] = useState(0);
  const { value, problem } = useLoaded<Feedback[] | undefined>(
    async (signal) => state && (await ledger.feedback(id, { signal }).catch(noneIfGone)),
    // A view counts no erased entries of traces or members that it no longer has.
    [id, additions, state?.erased, state?.hasTraces, state?.members.length === 0],
    everyMs,
  );
  // The last list stays while the next one loads.
  const all = useRef<readonly Feedback[]>([]);
  all.current = value ?? all.current;
  const adderFor = (message: MessagePlace): AddFeedback | undefined => {
    if (!mayGiveFeedback(id)) return undefined;
    return async (contents) => {
      await ledger.addFeedback(id, { ...contents, message });
      setAdditions((before) => before + 1);
    };
  };
  return {
    all: all.current,
    isRead: (value ?? problem) !== undefined,
    problem: problem && `Feedback cannot be shown: ${problem}`,
    adderFor,
  };
}

/** A title needs the same scope. */
export function mayGiveFeedback(id: string): boolean {
  return may(`feedback:${id}`) || may(`append:${feedbackContextOf(id)}`);
}

function noneIfGone(error: unknown): Feedback[] {
  if (readFailure(error).code === "NOT_FOUND") return [];
  throw error;
}
