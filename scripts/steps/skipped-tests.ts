/**
 * The skips that `--forbid-skips` allows. Any other fails the run, so that a missing program cannot pass for a success.
 *
 * @module
 */

import { labelOf, type TestName } from "./junit.ts";
import { projectRoot } from "./project.ts";

export interface AllowedSkip extends TestName {
  readonly reason: string;
}

const allowedSkipsFile = "test/allowed-skips.json";

export async function readAllowedSkips(): Promise<AllowedSkip[]> {
  return (await Bun.file(`${projectRoot}/${allowedSkipsFile}`).json()) as AllowedSkip[];
}

/** A test names the program that it lacks as "(needs PROGRAM)". */
export function complaintAbout(tests: readonly TestName[]): string {
  const needs = tests.flatMap(({ name }) =>
    [...name.matchAll(/\(needs ([^()]+)\)/g)].map(([, need]) => need),
  );
  return [
    "",
    ...tests.map((test) => `skipped: ${labelOf(test)}`),
    `\n${tests.length} skipped tests are not listed in ${allowedSkipsFile}.`,
    ...[...new Set(needs)].map((need) => `  needed: ${need}`),
    "Install the missing programs with `npm run setup:peers`, as root. For the release tier, add `-- --release`.\n",
  ].join("\n");
}
