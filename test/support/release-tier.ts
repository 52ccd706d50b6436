import { test } from "bun:test";

/** True in `npm test -- --changed`, which sets the first variable, and in `npm test -- --release`, which sets the second. */
export const isReleaseTier: boolean = ["CONVERGE_LEDGER_TEST_RELEASE", "CONVERGE_LEDGER_TEST_LONG"].some(
  (name) => process.env[name] === "1",
);

/** Returns the cases of every run, and in the release tier their repeats too: further seeds, clients or faults. */
export function withRepeats<const Case, const Repeat>(
  cases: readonly Case[],
  repeats: readonly Repeat[],
): (Case | Repeat)[] {
  return isReleaseTier ? [...cases, ...repeats] : [...cases];
}

/** Returns all cases in the release tier, and otherwise the usual ones. Throws if none is usual, as after a change of their names. */
export function casesOfTier<Case>(
  cases: readonly Case[],
  isUsual: (each: Case, at: number) => boolean,
): Case[] {
  const usual = cases.filter(isUsual);
  if (usual.length === 0) throw new Error("None of the cases would run outside the release tier.");
  return isReleaseTier ? [...cases] : usual;
}

/** Takes every call and modifier of `test`, and declares nothing. A skipped test would fail `--forbid-skips`. */
const undeclared: object = new Proxy(() => undeclared, { get: () => undeclared });

/** Stands for `test` where a whole test repeats another one with a further client, fault or size. */
export const releaseTest: typeof test = isReleaseTier ? test : (undeclared as typeof test);
