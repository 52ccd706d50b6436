/**
 * Compares the results of a release's tests with the differences that are allowed.
 *
 * @module
 */

import { labelOf, type TestName, type TestResult } from "../steps/junit.ts";
import { projectRoot } from "../steps/project.ts";

export const differencesFile = "test/released/allowed-differences.json";

/** A test of the last release that fails on purpose. */
export interface Difference extends TestName {
  readonly reason: string;
  /** The test pins one outcome of a race, so it may also pass. */
  readonly varies?: true;
}

export interface Verdict {
  readonly passed: readonly TestName[];
  readonly skipped: readonly TestName[];
  /** Failed, and listed. */
  readonly allowed: readonly TestName[];
  /** Failed, and not listed. */
  readonly unlisted: readonly TestName[];
  /** Listed, but the test passes or does not exist. */
  readonly outdated: readonly TestName[];
}

export async function readDifferences(): Promise<Difference[]> {
  return (await Bun.file(`${projectRoot}/${differencesFile}`).json()) as Difference[];
}

/** Each difference excuses one failure, also where several tests have the same name. */
export function verdictOf(results: readonly TestResult[], differences: readonly Difference[]): Verdict {
  const { passed = [], skipped = [], failed = [] } = Object.groupBy(results, ({ outcome }) => outcome);
  const unused = [...differences];
  const use = (test: TestName): boolean => {
    const index = unused.findIndex((difference) => names(difference, test));
    if (index >= 0) unused.splice(index, 1);
    return index >= 0;
  };
  const { allowed = [], unlisted = [] } = Object.groupBy(failed, (test) =>
    use(test) ? "allowed" : "unlisted",
  );
  // A skipped test does not tell whether its difference remains.
  for (const test of skipped) use(test);
  const mayPass = (difference: Difference): boolean =>
    difference.varies === true && passed.some((test) => names(difference, test));
  return { passed, skipped, allowed, unlisted, outdated: unused.filter((each) => !mayPass(each)) };
}

/** The name of a failed test in Python ends with its cause in brackets, which can have random ids. A difference leaves it out. */
function names(difference: Difference, test: TestName): boolean {
  const [listed, label] = [labelOf(difference), labelOf(test)];
  return label === listed || (test.file.startsWith("test/python/") && label.startsWith(`${listed} (`));
}

export function isAccepted(verdict: Verdict): boolean {
  return hasRun(verdict) && verdict.unlisted.length === 0 && verdict.outdated.length === 0;
}

function hasRun({ passed, allowed, unlisted }: Verdict): boolean {
  return passed.length + allowed.length + unlisted.length > 0;
}

/** Names every test that did not pass, and ends with the counts. */
export function reportOf(verdict: Verdict): string {
  const { passed, skipped, allowed, unlisted, outdated } = verdict;
  const section = (title: string, tests: readonly TestName[]): string[] =>
    tests.length === 0 ? [] : [title, ...tests.map((test) => `  ${labelOf(test)}`), ""];
  return [
    ...section("Skipped, so not compared:", skipped),
    ...section("Allowed differences:", allowed),
    ...section(`Listed, but no longer failing. Remove them from ${differencesFile}:`, outdated),
    ...section(
      `Failed. Mend the product, or list a corrected result, an addition or a removal in ${differencesFile}:`,
      unlisted,
    ),
    ...(hasRun(verdict) ? [] : ["No test ran."]),
    `${passed.length} passed, ${unlisted.length} failed, ${skipped.length} skipped; ` +
      `differences: ${allowed.length} allowed, ${outdated.length} outdated`,
  ].join("\n");
}
