import { randomInt } from "node:crypto";
import { sized } from "./sized.ts";

/** Returns CONVERGE_LEDGER_TEST_SEED. Without it the seed is `usual`, or a new one with CONVERGE_LEDGER_TEST_LONG=1. */
export function testSeed(usual: number): number {
  const given = process.env["CONVERGE_LEDGER_TEST_SEED"];
  if (given === undefined) return sized(usual, randomInt(2 ** 31));
  if (!/^-?\d{1,15}$/.test(given))
    throw new Error(`CONVERGE_LEDGER_TEST_SEED must be a whole number, not ${JSON.stringify(given)}`);
  return Number(given);
}
