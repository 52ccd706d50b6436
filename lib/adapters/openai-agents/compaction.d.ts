/**
 * Makes an OpenAIResponsesCompactionSession around a LedgerSession replace the history in one step, and returns it. By itself the SDK
 * clears and then adds, so a process that is killed in between leaves an empty history.
 */
export declare function withAtomicCompaction<Session extends object>(session: Session): Session;
