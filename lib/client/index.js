export { createLedgerClient, } from "./ledger-client.js";
export { readFailure } from "./failure.js";
export { partListOf } from "./value-calls.js";
export { vectorMetadata } from "./vector.js";
