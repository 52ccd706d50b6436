import { LedgerSession } from "./session.ts";

/** Members of the SDK's OpenAIResponsesCompactionSession that its types keep private. */
interface CompactionSession {
  underlyingSession?: unknown;
  replaceUnderlyingSessionItems?: (args: { outputItems: unknown[] }) => Promise<void>;
}

/**
 * Makes an OpenAIResponsesCompactionSession around a LedgerSession replace the history in one step, and returns it. By itself the SDK
 * clears and then adds, so a process that is killed in between leaves an empty history.
 */
export function withAtomicCompaction<Session extends object>(session: Session): Session {
  const wrapper: CompactionSession = session;
  const { underlyingSession } = wrapper;
  if (!(underlyingSession instanceof LedgerSession))
    throw new TypeError(
      "give an OpenAIResponsesCompactionSession whose underlyingSession is a LedgerSession",
    );
  if (typeof wrapper.replaceUnderlyingSessionItems !== "function")
    throw new TypeError(
      "this version of @openai/agents replaces a history in another way than 0.20: use its session without withAtomicCompaction",
    );
  wrapper.replaceUnderlyingSessionItems = ({ outputItems }) =>
    underlyingSession.replaceHistoryWithCompaction(outputItems);
  return session;
}
