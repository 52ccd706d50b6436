import { randomInt } from "node:crypto";
import type { Tier } from "./test-tiers.ts";

export const largeSampleTimeoutMs = 3_600_000;

/** The size and the seed of the samples in one run of the tests. */
export interface Samples {
  readonly areLarge: boolean;
  readonly env: Readonly<Record<string, string>>;
  /** The limit of a test that sets none of its own. */
  readonly timeoutMs: number;
  /** Tells how to try the same cases again, if they are new. */
  readonly note?: string;
}

/** The release tier has the large samples, and a new seed unless `given` has one. */
export function samplesOf(tier: Tier, given: Readonly<Record<string, string | undefined>>): Samples {
  if (tier !== "release" && given["CONVERGE_LEDGER_TEST_LONG"] !== "1")
    return { areLarge: false, env: {}, timeoutMs: 120_000 };
  const seed = given["CONVERGE_LEDGER_TEST_SEED"] ?? String(randomInt(2 ** 31));
  return {
    areLarge: true,
    env: { CONVERGE_LEDGER_TEST_LONG: "1", CONVERGE_LEDGER_TEST_SEED: seed },
    timeoutMs: largeSampleTimeoutMs,
    note: `To try the same cases again, set CONVERGE_LEDGER_TEST_SEED=${seed}`,
  };
}
