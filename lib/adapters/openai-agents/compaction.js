import { LedgerSession } from "./session.js";
export function withAtomicCompaction(session) {
    const wrapper = session;
    const { underlyingSession } = wrapper;
    if (!(underlyingSession instanceof LedgerSession))
        throw new TypeError("give an OpenAIResponsesCompactionSession whose underlyingSession is a LedgerSession");
    if (typeof wrapper.replaceUnderlyingSessionItems !== "function")
        throw new TypeError("this version of @openai/agents replaces a history in another way than 0.20: use its session without withAtomicCompaction");
    wrapper.replaceUnderlyingSessionItems = ({ outputItems }) => underlyingSession.replaceHistoryWithCompaction(outputItems);
    return session;
}
