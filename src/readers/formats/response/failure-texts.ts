/**
 * Libraries raise errors for answers that a provider or the user has stopped. Only their texts tell these from other failures.
 *
 * @module
 */

import type { Finish } from "../../message.ts";

/** The rest of an error may quote a request. */
const headLength = 400;

/** Of Python, JavaScript, the providers' SDKs, Java and .NET. */
const cancellationClasses =
  `AbortError APIUserAbortError ResponseAborted CancelledError CanceledError GeneratorExit KeyboardInterrupt
  RunCancelled ClientDisconnect CancellationException OperationCanceledException TaskCanceledException`.split(
    /\s+/,
  );
const cancellationSentences = [
  /(?:(?:This|The) operation|Request|Invocation) (?:was )?(?:aborted|cancell?ed)(?: by (?:the )?(?:user|client))?/,
  /aborted by user(?: after [\d.]+s)?/,
  /The user aborted a request/,
  /signal is aborted without reason/,
  /context canceled/,
  /Cancelled (?:via|by) cancel scope.*/,
  /Abort(?:ed)?/,
];
const cancellation = new RegExp(
  `^(?:\\[?(?:API )?Error: |(?:DOM)?Exception: )?(?:[\\w.]{0,80}\\b(?:${cancellationClasses.join("|")})\\b|` +
    `(?:${cancellationSentences.map(({ source }) => source).join("|")})[.\\]]*\\s*$)`,
);
const timeout = /time[d ]*out|deadline/i;

/** Of Azure, OpenAI's SDKs, Codex, Pydantic AI and Claude Code. */
const reasons: readonly (readonly [RegExp, Finish])[] = [
  [/ModelRefusalError|Model refused to produce output/, "refused"],
  [
    /ContentFilter\w*Error|ContentPolicyViolationError|(?:reason|code)\W{1,4}content_filter\b|content management policy/,
    "filtered",
  ],
  [
    /LengthFinishReasonError|OutputTokenLimitExceeded|reason\W{1,4}max_output_tokens|exceeded the \d+ output token maximum/,
    "length",
  ],
];

/** True if the error says that the caller has stopped the work. A timeout is a failure. */
export function isCancellation(error: string): boolean {
  const [line = ""] = error.slice(0, headLength).split("\n", 1);
  return cancellation.test(line) && !timeout.test(line);
}

/** The notice for a turn that its user has ended. */
export const interruptedTurn = "The turn was interrupted.";

/** The notice that stands in place of such an error. */
export function stopNoticeOf(error: string): string {
  return `Stopped: ${error}`;
}

/** Returns the end of an answer that an error reports, if it reports one. */
export function finishOfFailure(error: string): Finish | undefined {
  const head = error.slice(0, headLength);
  return reasons.find(([pattern]) => pattern.test(head))?.[1];
}
