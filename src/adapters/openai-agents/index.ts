/**
 * What `converge-ledger/openai-agents` exports: a session for the OpenAI Agents SDK.
 *
 * @module
 */

export { withAtomicCompaction } from "./atomic-compaction.ts";
export { LedgerSession, type LedgerSessionOptions } from "./session.ts";
