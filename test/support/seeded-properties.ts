/**
 * Loaded before every test file: property tests try the same cases in each run, and new ones with CONVERGE_LEDGER_TEST_LONG=1.
 *
 * @module
 */

import fc from "fast-check";

if (process.env["CONVERGE_LEDGER_TEST_LONG"] !== "1") fc.configureGlobal({ seed: 1 });
