export { withAtomicCompaction } from "./compaction.js";
export { LedgerSession } from "./session.js";
