/**
 * Loaded before every test file: property tests try the same cases in each run, and new ones with CONVERGE_LEDGER_TEST_LONG=1.
 *
 * @module
 */

import * as fc from "fast-check";
import { testSeed } from "./test-seed.ts";

fc.configureGlobal({ seed: testSeed(1) });
