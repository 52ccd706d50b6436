import { LedgerSession } from "./session.js";
export function withAtomicCompaction(session) {
    // A bundler leaves names in strings as they are.
    const [underlying, replace] = ["underlyingSession", "replaceUnderlyingSessionItems"].map((name) => Reflect.get(session, name));
    if (!(underlying instanceof LedgerSession) || typeof replace !== "function")
        throw new TypeError("give an OpenAIResponsesCompactionSession whose underlyingSession is a LedgerSession, and let no bundler rename properties");
    return session;
}
