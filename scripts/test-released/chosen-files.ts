/**
 * The rule for which test files of a release say something about this checkout.
 *
 * @module
 */

import { type Module, withDependents } from "../steps/module-graph.ts";

/** A test that reaches one of these runs the executable, a whole server or a command. */
const entrances = ["test/support/built-executable.ts", "test/support/in-process-server.ts", "src/cli/cli.ts"];

/** These test the release's own tools and packaging, or the console's markup, on which no program depends. */
const ofOtherSubjects =
  /^test\/(?:console|deploy|package|project|trials)\/|^test\/python\/(?:project|wheels)\./;

/** Replaces a method of one of the release's classes, which this checkout's server does not have. */
const patchesSource = /\bspyOn\(\w+\.prototype\b/;

/** Returns the test files among the modules of a release that drive the product from outside. */
export function blackBoxFiles(modules: readonly Module[]): string[] {
  const driving = withDependents(entrances, modules);
  return modules
    .filter(({ path }) => /\.test\.tsx?$/.test(path) && driving.has(path) && !ofOtherSubjects.test(path))
    .filter(({ source }) => !patchesSource.test(source))
    .map(({ path }) => path)
    .toSorted();
}

/** As in `npm test`: no pattern means every file. */
export function matches(patterns: readonly string[], path: string): boolean {
  return patterns.length === 0 || patterns.some((pattern) => path.includes(pattern));
}
