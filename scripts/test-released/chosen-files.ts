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

/** Patches a class or a limit of the release's sources, or gives the server parts of them. This checkout's server has neither. */
const reachesInside =
  /\bspyOn\(\w+\.prototype\b|\b(?:withValues|Object\.assign)\(\w*[lL]imits\b|\bstartListeners\(\{/;

/** Returns the test files among the modules of a release that drive the product from outside. */
export function blackBoxFiles(modules: readonly Module[]): string[] {
  const driving = withDependents(entrances, modules);
  const reaching = modules.filter(({ source }) => reachesInside.test(source)).map(({ path }) => path);
  const inside = withDependents(reaching, modules);
  return modules
    .filter(({ path }) => /\.test\.tsx?$/.test(path) && driving.has(path) && !ofOtherSubjects.test(path))
    .filter(({ path }) => !inside.has(path))
    .map(({ path }) => path)
    .toSorted();
}

/** As in `npm test`: no pattern means every file. */
export function matches(patterns: readonly string[], path: string): boolean {
  return patterns.length === 0 || patterns.some((pattern) => path.includes(pattern));
}
