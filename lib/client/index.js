export { createLedgerClient, } from "./ledger-client.js";
export { readFailure } from "./failure.js";
export { chatRequestOf } from "./chat-request.js";
export { IncompleteErasureError, } from "./erase-conversations.js";
export { IncompleteExportError } from "./export-report.js";
export { partListOf } from "./value-calls.js";
export { vectorMetadata } from "./vector.js";
