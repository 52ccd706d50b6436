/**
 * Collects the files that the tools of a coding agent have changed, and the folder in which it was started.
 *
 * @module
 */

import { copyOfData } from "../formats/otel/plain-data.ts";
import { isInFolder, normalPath, repositoryAround, withoutWorktree } from "./paths.ts";

/** Of one conversation. A list of this length may lack files. */
export const changedFilesMax = 5000;
export const pathLengthMax = 1024;
const worktreeFoldersMax = 100;

export class ChangedFiles {
  readonly #paths = new Set<string>();
  /** The working directories so far that are in worktrees, without those below an earlier one. */
  readonly #worktrees: string[] = [];
  #folder = "";
  #firstFolder: string | undefined;

  get paths(): string[] {
    return [...this.#paths];
  }

  get project(): string | undefined {
    return this.#firstFolder && projectOfFolder(this.#firstFolder);
  }

  /** Sets the working directory, if the value is one. */
  enter(folder: unknown): void {
    if (!isPath(folder) || folder === this.#folder) return;
    this.#folder = copyOfData(normalPath(folder));
    this.#firstFolder ??= this.#folder;
    const isNew =
      repositoryAround(this.#folder) !== undefined && this.#worktreeOf(this.#folder) === undefined;
    if (isNew && this.#worktrees.length < worktreeFoldersMax) this.#worktrees.push(this.#folder);
  }

  /** Ignores a value that is no path. */
  add(given: unknown): void {
    if (!isPath(given)) return;
    const path = normalPath(given, this.#folder);
    this.#keep(path);
    const worktree = this.#worktreeOf(path);
    if (worktree === undefined) return;
    // A worktree may be named like a branch, with slashes. Only the working directory tells where that name ends.
    const original = `${repositoryAround(worktree)}${path.slice(worktree.length)}`;
    if (original !== withoutWorktree(path)) this.#keep(original);
  }

  #worktreeOf(path: string): string | undefined {
    return this.#worktrees.findLast((folder) => isInFolder(path, folder));
  }

  #keep(path: string): void {
    if (this.#paths.size < changedFilesMax) this.#paths.add(copyOfData(path.toWellFormed()));
  }
}

/** Takes a normal path. A worktree within a repository stands for that repository. */
export function projectOfFolder(folder: string): string {
  return (repositoryAround(folder) ?? folder).toWellFormed();
}

export function isPath(value: unknown): value is string {
  return typeof value === "string" && value !== "" && value.length <= pathLengthMax;
}

/** Joins the lists of a conversation's contexts, in sorted order. Returns undefined if there are no files. */
export function joinedFiles(lists: readonly (readonly string[] | undefined)[]): string[] | undefined {
  const paths = [...new Set(lists.flatMap((list) => list ?? []))];
  return paths.length === 0 ? undefined : paths.slice(0, changedFilesMax).sort();
}
