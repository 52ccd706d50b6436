/**
 * Finds the test files that may behave differently when a peer, that is another program, is missing.
 *
 * @module
 */

import { readModules, withDependents } from "./module-graph.ts";

/** Looks a program up, or can start any program. */
const lookup =
  /\bBun\.(?:which\b|\$)|\bfindPython\(|["']node:child_process["']|\{[^}]*(?:\$|\bspawn|\bwhich)[^}]*\} from "bun"/;
/** Starts a program other than Bun or the built executable. A command in a variable may be any program. */
const foreignStart =
  /(?:\bBun\.spawn(?:Sync)?\(|\b(?:capture|mustRun)\(|(?<![.\w])run\((?=\s*\[))(?!\s*\[\s*(?:process\.execPath|bun|executable|await builtExecutable)\b)/;

/** Tells whether source text looks for a peer or may start one. */
export function usesPeer(source: string): boolean {
  return lookup.test(source) || foreignStart.test(source);
}

/** Returns the test files that use a peer themselves or through the modules that they name. Paths are from the project's root. */
export function peerDependent(testFiles: readonly string[]): string[] {
  // The product starts no peer, and the steps of the build start only what their callers name.
  const modules = readModules().filter(({ path }) => !path.startsWith("scripts/steps/"));
  const users = modules.filter(({ source }) => usesPeer(source)).map(({ path }) => path);
  const dependent = withDependents(users, modules);
  return testFiles.filter((path) => dependent.has(path));
}
