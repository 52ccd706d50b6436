import { hash } from "node:crypto";
import { readdirSync, realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, join } from "node:path";
import { projectNameOf } from "../../readers/files/paths.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { isExcluded } from "../hook/excluded.ts";
import { TranscriptFile } from "../hook/transcript-file.ts";
import type { TranscriptHead } from "../import/transcript-head.ts";
import type { HistoryFile } from "./history.ts";

const hashedFoldersMax = 50_000;
const workingFolder = /"cwd": ?("(?:[^"\\]|\\.)*")/;

/** The absolute folders of `--exclude`. */
export class Exclusions {
  readonly #folders: readonly string[];
  readonly #enteredByPath = new Map<string, Promise<boolean>>();
  #hashes: ReadonlySet<string> | undefined;

  constructor(folders: readonly string[]) {
    this.#folders = folders.flatMap((folder) =>
      [folder, unlessThrown(() => realpathSync(folder)) ?? []].flat(),
    );
  }

  /** `main` is the transcript of a subagent's session, or `path`. `known` are further folders in which the agent has worked. */
  async has(
    { path, main }: Pick<HistoryFile, "path" | "main">,
    head: TranscriptHead,
    known: readonly string[],
  ): Promise<boolean> {
    const folders = [...known, ...(head.folder === undefined ? [] : [head.folder])];
    if (this.#hasStart(main, folders, head.projectHash)) return true;
    return (await this.#wasEnteredIn(main)) || (await this.#wasEnteredIn(path));
  }

  #hasStart(transcript: string, folders: readonly string[], projectHash: string | undefined): boolean {
    if (folders.length > 0) return isExcluded(folders, this.#folders);
    if (projectHash !== undefined) return this.#hasHash(projectHash);
    return this.#hasProjectName(basename(dirname(transcript)));
  }

  /** Tells if the agent has changed into an excluded folder at any line of a transcript. */
  async #wasEnteredIn(transcript: string): Promise<boolean> {
    if (this.#folders.length === 0) return false;
    return await this.#enteredByPath.getOrInsertComputed(transcript, async () =>
      isExcluded(await workingFoldersIn(transcript), this.#folders),
    );
  }

  /** For a transcript of Claude Code whose lines name no folder. `name` is that of its folder in `projects`. */
  #hasProjectName(name: string): boolean {
    return this.#folders.some((folder) => `${name}-`.startsWith(`${projectNameOf(folder)}-`));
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

async function workingFoldersIn(transcript: string): Promise<string[]> {
  using file = await TranscriptFile.open(transcript);
  const tokens = new Set(file.texts().map((line) => workingFolder.exec(line)?.[1] ?? '""'));
  return [...tokens].map((token) => unlessThrown(() => JSON.parse(token) as string) ?? "").filter(isAbsolute);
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
