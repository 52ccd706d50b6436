/**
 * Tells which step of the SDK makes a call. To replace a history, the SDK clears the session and then adds items, with the same calls
 * as an application. A clear must be stored when it returns, so only the stack can tell that items will follow. Bundlers keep the names
 * of methods.
 *
 * @module
 */

/** These call nothing but the session. So they also count if they only await the caller, such as a session that encrypts items first. */
const sessionSteps = [
  /** Reads the history only to restore it after a failure. */
  ["backup", /\bgetAllUnderlyingSessionItems\b/],
  /** Reads the history to summarise it. */
  ["candidates", /\bensureCompactionCandidates\b/],
  /** Undoes a replacement that has failed. */
  ["restore", /\brestoreUnderlyingSessionItems\b/],
  ["replace", /\breplaceUnderlyingSessionItems\b/],
] as const;

/** These count only if they have made the call. */
const directSteps = [
  /** The runner reads through the compaction session, before it stores a summary that came with an answer. */
  [
    "inline",
    /\bgetItems\b.*openaiResponsesCompactionSession[^]*\b(?:persistRunItemsToSession|saveStreamInputToSession)\b/,
  ],
  /** The compaction session has called the application's hook or client. */
  ["application", /\brunCompactionOperation\b/],
  /** Any other call of the compaction session. */
  ["wrapper", /openaiResponsesCompactionSession/],
] as const;

type SdkStep = (typeof sessionSteps | typeof directSteps)[number][0];

/** Leaves room for a subclass, and a session around this one. */
const framesMax = 10;

/** Call it before the first `await` of a method. The first match counts. */
export function callingStep(): SdkStep {
  const stackTraceLimit: unknown = Reflect.get(Error, "stackTraceLimit");
  Reflect.set(Error, "stackTraceLimit", framesMax);
  const { stack = "" } = new Error("for its stack");
  Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  // Frames that only await the caller may be those of a step that has called the application.
  const frames = stack.split(/\n\s*at async /)[0] ?? "";
  const step =
    sessionSteps.find(([, name]) => name.test(stack)) ?? directSteps.find(([, name]) => name.test(frames));
  return step?.[0] ?? "application";
}
