export { withAtomicCompaction } from "./atomic-compaction.js";
export { LedgerSession } from "./session.js";
