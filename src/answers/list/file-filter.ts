/**
 * The filter of a list by a changed file.
 *
 * @module
 */

import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { changedFilesMax, pathLengthMax } from "../../readers/files/changed-files.ts";
import { fileNameOf, isSameFile, normalPath } from "../../readers/files/paths.ts";
import type { Chat } from "./chat.ts";

const field = "changed_file";
const pathsMax = 1000;

export class FileFilter {
  /** The wanted paths, by the name of the file. */
  readonly #paths: ReadonlyMap<string, readonly string[]>;

  /** Throws INVALID_ARGUMENT. */
  constructor(paths: readonly string[]) {
    if (paths.length > pathsMax) {
      const facts = { field, value: paths.length, limit: pathsMax, remedy: `give at most ${pathsMax}` };
      throw refused("PARAMETER_INVALID", `${field} has ${paths.length} paths`, facts);
    }
    this.#paths = Map.groupBy(paths.map(checkedPath), fileNameOf);
  }

  /** Returns the first of the chat's changed files that is wanted. */
  matchIn({ listed, halves }: Chat): string | undefined {
    const isWanted = (changed: string): boolean =>
      (this.#paths.get(fileNameOf(changed)) ?? []).some((wanted) => isSameFile(wanted, changed, listed.id));
    return halves.flatMap(({ line }) => line.changedFiles ?? []).find(isWanted);
  }
}

/** Returns the reason why some of a chat's changed files are not known. */
export function unknownFilesOf({ halves }: Chat): string | undefined {
  const isCut = halves.some(({ line }) => line.changedFiles?.length === changedFilesMax);
  return isCut ? `only ${changedFilesMax} of its changed files are known` : undefined;
}

function checkedPath(given: string): string {
  const path = given.length > pathLengthMax || given.endsWith("/") ? "" : normalPath(given);
  if (path !== "") return path;
  const value = given.slice(0, 64);
  const remedy = `give a path such as src/main.ts, of at most ${pathLengthMax} characters`;
  const facts = { field, value, limit: pathLengthMax, remedy };
  throw refused("PARAMETER_INVALID", `${field} ${quote(value)} names no file`, facts);
}
