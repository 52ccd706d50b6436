import { largeSampleTimeoutMs } from "../../scripts/steps/test-samples.ts";

/** Chooses the size of a sample: `usual` in every run, and `long` with CONVERGE_LEDGER_TEST_LONG=1. */
export function sized<Size>(usual: Size, long: Size): Size {
  return process.env["CONVERGE_LEDGER_TEST_LONG"] === "1" ? long : usual;
}

/** Returns the time limit of a test whose sample grows with CONVERGE_LEDGER_TEST_LONG=1. */
export function sizedLimitMs(usualMs: number): number {
  return sized(usualMs, largeSampleTimeoutMs);
}
