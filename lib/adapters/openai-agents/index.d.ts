/**
 * What `converge-ledger/openai-agents` exports: a session for the OpenAI Agents SDK.
 *
 * @module
 */
export { LedgerSession, type LedgerSessionOptions } from "./session.js";
