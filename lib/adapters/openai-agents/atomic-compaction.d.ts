/**
 * Returns an OpenAIResponsesCompactionSession unchanged. Throws unless its compactions are one step, as after a bundler has renamed the
 * SDK's methods.
 */
export declare function withAtomicCompaction<Session extends object>(session: Session): Session;
