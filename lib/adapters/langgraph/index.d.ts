/**
 * The exports of `converge-ledger/langgraph`.
 *
 * @module
 */
export { LedgerSaver, type LedgerSaverOptions } from "./saver.js";
export { LedgerStore, type LedgerStoreOptions } from "./store/store.js";
