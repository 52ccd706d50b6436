import { hash } from "node:crypto";
import { readdirSync, realpathSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { isWithin } from "../hook/backlog.ts";

const hashedFoldersMax = 50_000;

/** The folders of `--exclude`. */
export class Exclusions {
  readonly #folders: readonly string[];
  #hashes: ReadonlySet<string> | undefined;

  constructor(folders: readonly string[]) {
    this.#folders = folders.flatMap((folder) =>
      [resolve(folder), unlessThrown(() => realpathSync(folder)) ?? []].flat(),
    );
  }

  /** `folders` are those in which the agent is known to have worked. */
  has(transcript: string, folders: readonly string[], projectHash: string | undefined): boolean {
    if (folders.length > 0) return isWithin(folders, this.#folders);
    if (projectHash !== undefined) return this.#hasHash(projectHash);
    return this.#hasProjectName(basename(dirname(transcript)));
  }

  /** For a transcript of Claude Code whose lines name no folder. `name` is that of its folder in `projects`. */
  #hasProjectName(name: string): boolean {
    return this.#folders.some((folder) =>
      `${name}-`.startsWith(`${folder.replaceAll(/[^a-zA-Z\d]/g, "-")}-`),
    );
  }

  /** An older chat of Gemini CLI has only a hash of its folder. It is compared with the folders that exist, the nearest first. */
  #hasHash(projectHash: string): boolean {
    this.#hashes ??= new Set(
      withSubfolders(this.#folders)
        .values()
        .map((folder) => hash("sha256", folder)),
    );
    return this.#hashes.has(projectHash);
  }
}

function withSubfolders(parents: readonly string[]): Set<string> {
  const folders = new Set(parents);
  // The loop also visits the folders that it adds.
  for (const folder of folders) {
    if (folders.size >= hashedFoldersMax) break;
    for (const entry of unlessThrown(() => readdirSync(folder, { withFileTypes: true })) ?? [])
      if (entry.isDirectory() && !["node_modules", ".git"].includes(entry.name))
        folders.add(join(folder, entry.name));
  }
  return folders;
}
