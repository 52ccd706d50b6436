import { createLedgerClient } from "../client/index.js";
export function connect(options) {
    if (typeof options !== "object" || options === null)
        throw new TypeError('say where the ledger is, such as { url: "http://localhost:8080" }');
    return "client" in options ? options.client : createLedgerClient(options);
}
