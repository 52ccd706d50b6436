export { LedgerSaver } from "./saver.js";
