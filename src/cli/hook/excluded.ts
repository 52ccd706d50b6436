/**
 * The rule of `--exclude`, for the hook, `sync` and `import`.
 *
 * @module
 */

import { realpathSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, resolve, sep } from "node:path";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { pathInMainWorktree } from "../local-project.ts";

/** Tells if one of the folders is an excluded one or below it, also as its copy in another worktree. */
export function isExcluded(folders: readonly string[], excluded: readonly string[]): boolean {
  if (excluded.length === 0) return false;
  const parents = excluded.map((parent) => join(realPathOf(absoluteFolder(parent)), sep));
  return folders
    .map((folder) => realPathOf(resolve(folder)))
    .flatMap((folder) => [folder, realPathOf(pathInMainWorktree(folder))])
    .some((folder) => parents.some((parent) => join(folder, sep).startsWith(parent)));
}

/** A shell leaves the tilde in `--exclude=~/clients`, and within quotation marks. */
export function absoluteFolder(given: string): string {
  return resolve(given.replace(/^(?:~|\$HOME|\$\{HOME\})(?=\/|$)/, () => homedir()));
}

/** The folder of an old conversation may be gone, while a link above it is still there. */
function realPathOf(path: string): string {
  if (dirname(path) === path) return path;
  return unlessThrown(() => realpathSync(path)) ?? join(realPathOf(dirname(path)), basename(path));
}
