export { LedgerSession } from "./session.js";
