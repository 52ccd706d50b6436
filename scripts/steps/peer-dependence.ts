/**
 * Finds the test files that may behave differently when a peer, that is another program, is missing.
 *
 * @module
 */

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import { projectRoot } from "./project.ts";

/** Looks a program up, or can start any program. */
const lookup =
  /\bBun\.(?:which\b|\$)|\bfindPython\(|["']node:child_process["']|\{[^}]*(?:\$|\bspawn|\bwhich)[^}]*\} from "bun"/;
/** Starts a program other than Bun or the built executable. A command in a variable may be any program. */
const foreignStart =
  /(?:\bBun\.spawn(?:Sync)?\(|\b(?:capture|mustRun)\(|(?<![.\w])run\((?=\s*\[))(?!\s*\[\s*(?:process\.execPath|bun|executable|await builtExecutable)\b)/;
/** The relative path of a module that is imported, or started as a child. */
const modulePath = /["'`]((?:\.{1,2}\/)*[\w./-]+\.(?:tsx?|mjs))["'`]/g;

/** Tells whether source text looks for a peer or may start one. */
export function usesPeer(source: string): boolean {
  return lookup.test(source) || foreignStart.test(source);
}

/** Returns the test files that use a peer themselves or through the modules that they name. Paths are from the project's root. */
export function peerDependent(testFiles: readonly string[]): string[] {
  const modules = readModules();
  const dependent = new Set([...modules].filter(([, source]) => usesPeer(source)).map(([path]) => path));
  const named = [...modules].map(([path, source]) => ({
    path,
    targets: new Set([...source.matchAll(modulePath)].map((match) => join(dirname(path), match[1] ?? ""))),
  }));
  // The loop also visits the paths that it adds.
  for (const target of dependent)
    for (const { path, targets } of named) if (targets.has(target)) dependent.add(path);
  return testFiles.filter((path) => dependent.has(path));
}

/** Returns the source text by path. The product starts no peer, and the steps of the build start only what their callers name. */
function readModules(): Map<string, string> {
  const paths = [...new Bun.Glob("{test,scripts}/**/*.{ts,tsx,mjs}").scanSync(projectRoot)].filter(
    (path) => !path.includes("/node_modules/") && !path.startsWith("scripts/steps/"),
  );
  return new Map(paths.map((path) => [path, readFileSync(`${projectRoot}/${path}`, "utf8")]));
}
