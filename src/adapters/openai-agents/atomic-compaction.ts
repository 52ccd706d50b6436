import { LedgerSession } from "./session.ts";

/**
 * Returns an OpenAIResponsesCompactionSession unchanged. Throws unless its compactions are one step, as after a bundler has renamed the
 * SDK's methods.
 */
export function withAtomicCompaction<Session extends object>(session: Session): Session {
  // A bundler leaves names in strings as they are.
  const [underlying, replace] = ["underlyingSession", "replaceUnderlyingSessionItems"].map((name): unknown =>
    Reflect.get(session, name),
  );
  if (!(underlying instanceof LedgerSession) || typeof replace !== "function")
    throw new TypeError(
      "give an OpenAIResponsesCompactionSession whose underlyingSession is a LedgerSession, and let no bundler rename properties",
    );
  return session;
}
