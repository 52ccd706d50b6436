import { existsSync } from "node:fs";

/** The folders that have moved since 0.5.0, by their paths of today. */
const releasedFolders = [
  ["record/", ""],
  ["indexes/", ""],
  ["answers/scan/", "search/scan/"],
] as const;

/** Returns the place of a file of `src`, given by its path of today, in a checkout of this or an earlier version. */
export function sourcePath(checkout: string, path: string): string {
  const moved = releasedFolders.find(([folder]) => path.startsWith(folder));
  const isReleasedLayout = moved !== undefined && !existsSync(`${checkout}/src/${moved[0]}`);
  return `${checkout}/src/${isReleasedLayout ? path.replace(moved[0], moved[1]) : path}`;
}
