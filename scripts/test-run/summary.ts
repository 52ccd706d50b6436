import { labelOf, type TestName } from "../steps/junit.ts";
import { complaintAbout } from "../steps/skipped-tests.ts";
import type { FileResult } from "./batch.ts";
import { messagesToRepeat } from "./failure-messages.ts";

export interface Summary {
  /** Ends with the counts of the whole run. */
  readonly text: string;
  readonly hasPassed: boolean;
}

export interface SummaryRules {
  /** If given, any other skip counts as a failure. */
  readonly allowedSkips: readonly TestName[] | undefined;
  /** True if tests are chosen by name. The others are reported as skipped. */
  readonly isFiltered: boolean;
}

export function summaryOf(
  results: readonly FileResult[],
  { allowedSkips, isFiltered }: SummaryRules,
): Summary {
  const failures = results.flatMap(({ file, failed, passesAlone }) =>
    failed.map(
      (name) => `${passesAlone === true ? "flaky, passes alone" : "failed"}: ${labelOf({ file, name })}`,
    ),
  );
  const skips = results.flatMap(({ file, skipped }) => skipped.map((name) => ({ file, name })));
  const allowed = new Set((allowedSkips ?? skips).map(labelOf));
  const forbidden = skips.filter((test) => !allowed.has(labelOf(test)));
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const failed = failures.length + forbidden.length;
  const isEmpty = passed + failed === 0 && (isFiltered || skips.length === 0);
  const lines = [
    ...(forbidden.length > 0 ? [complaintAbout(forbidden)] : [""]),
    ...messagesToRepeat(results.flatMap(({ messages }) => messages)).map((message) => `${message}\n`),
    ...failures,
    ...(isEmpty ? ["No test has run. Check the name after -t, or add --release for repeats."] : []),
    `${passed} passed, ${failed} failed, ${skips.length - forbidden.length} skipped`,
  ];
  return { text: lines.join("\n"), hasPassed: failed === 0 && !isEmpty };
}
