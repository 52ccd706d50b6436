/**
 * What `converge-ledger/openai-agents` exports: a session for the OpenAI Agents SDK.
 *
 * @module
 */
export { withAtomicCompaction } from "./atomic-compaction.js";
export { LedgerSession, type LedgerSessionOptions } from "./session.js";
