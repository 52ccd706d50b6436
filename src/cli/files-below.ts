import { readdirSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { unlessThrown } from "../core/unless-thrown.ts";

interface Walk {
  /** Tells by its name if a folder is searched. */
  readonly enters: (name: string) => boolean;
  /** Gets each folder that cannot be read. */
  readonly onError: (folder: string, error: unknown) => void;
}

/** Yields the regular files below a folder, by name. It follows links, but visits no folder twice. */
export function* filesBelow(
  folder: string,
  walk: Walk,
  visited = new Set<string>(),
): Generator<string, void> {
  let entries;
  try {
    const real = realpathSync(folder);
    if (visited.has(real)) return;
    visited.add(real);
    entries = readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    return walk.onError(folder, error);
  }
  for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const path = join(folder, entry.name);
    const target = entry.isSymbolicLink() ? unlessThrown(() => statSync(path)) : entry;
    if (target?.isFile()) yield path;
    else if (target?.isDirectory() && walk.enters(entry.name)) yield* filesBelow(path, walk, visited);
  }
}
