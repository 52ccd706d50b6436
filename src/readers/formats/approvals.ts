/**
 * The notices of a tool call that waits for a person. `question` is any id that the request and its answer share.
 *
 * @module
 */

import type { Notice } from "../message.ts";

export function approvalRequest(question: string, tool = "a tool", callId?: string): Notice {
  return {
    kind: "notice",
    text: `The run waits for approval of ${tool}.`,
    pause: { question, isAnswer: false, approval: "asked", callId },
  };
}

export function approvalAnswer(question: string, isApproved: boolean): Notice {
  const text = isApproved ? "The call is approved." : "The call is rejected.";
  const approval = isApproved ? "approved" : "rejected";
  return { kind: "notice", text, pause: { question, isAnswer: true, approval } };
}
