/**
 * The references among the modules of test/ and scripts/.
 *
 * @module
 */

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import { projectRoot } from "./project.ts";

/** Paths are from the project's root. */
export interface Module {
  readonly path: string;
  readonly source: string;
  /** The modules that it imports, or starts as a child. */
  readonly targets: ReadonlySet<string>;
}

const relativePath = /["'`]((?:\.{1,2}\/)*[\w./-]+\.(?:tsx?|mjs))["'`]/g;

export function readModules(root = projectRoot): Module[] {
  return [...new Bun.Glob("{test,scripts}/**/*.{ts,tsx,mjs}").scanSync(root)]
    .filter((path) => !path.includes("/node_modules/"))
    .map((path) => {
      const source = readFileSync(`${root}/${path}`, "utf8");
      const targets = [...source.matchAll(relativePath)].map((match) => join(dirname(path), match[1] ?? ""));
      return { path, source, targets: new Set(targets) };
    });
}

/** Returns the paths, and the modules that refer to one of them directly or through other modules. */
export function withDependents(paths: readonly string[], modules: readonly Module[]): Set<string> {
  const dependent = new Set(paths);
  // The loop also visits the paths that it adds.
  for (const target of dependent)
    for (const { path, targets } of modules) if (targets.has(target)) dependent.add(path);
  return dependent;
}
