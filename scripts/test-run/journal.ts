/**
 * The results of a run so far, on disk: a file for each tree, kind of run and seed, with a line of JSON for each result.
 *
 * @module
 */

import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import type { FileResult } from "./batch.ts";
import { say } from "./say.ts";
import { treeHash } from "./tree-hash.ts";

export interface JournalOptions {
  readonly cwd: string;
  /** All that decides the results, beside the tree and the seed. */
  readonly kind: unknown;
  readonly seed: string | undefined;
  /** True if nobody has asked for this seed, so that a run with any other may be continued. */
  readonly isSeedDrawn: boolean;
  readonly resumes: boolean;
}

export interface Journal {
  /** That of the run which is continued, if one is. */
  readonly seed: string | undefined;
  readonly isContinued: boolean;
  /** The newest result of each file. */
  readonly results: ReadonlyMap<string, FileResult>;
  add(results: readonly FileResult[]): Promise<void>;
}

const keptMs = 14 * 24 * 3_600_000;

export async function openJournal({
  cwd,
  kind,
  seed,
  isSeedDrawn,
  resumes,
}: JournalOptions): Promise<Journal> {
  const folder = `${cwd}/dist/test/runs`;
  mkdirSync(folder, { recursive: true });
  const tree = await treeHash(cwd);
  const prefix = `${folder}/${Bun.SHA256.hash(JSON.stringify([tree, kind]), "hex").slice(0, 32)}-`;
  const own = prefix + encodeURIComponent(seed ?? "");
  const fitting = recentJournals(folder).find((path) =>
    isSeedDrawn ? path.startsWith(prefix) : path === own,
  );
  const earlier = resumes && tree !== undefined ? fitting : undefined;
  const path = earlier ?? own;
  if (earlier === undefined) writeFileSync(path, "");
  const results = new Map(resultsIn(path).map((result) => [result.file, result]));
  let hasWarned = false;
  return {
    seed: decodeURIComponent(path.slice(prefix.length)) || undefined,
    isContinued: earlier !== undefined,
    results,
    async add(added) {
      const isEdited = (await treeHash(cwd)) !== tree;
      for (const result of added) results.set(result.file, result);
      // Such a result says nothing of the tree at the start.
      if (isEdited) {
        if (!hasWarned)
          say("The checkout has changed; until that is undone, no result is kept for --resume.");
        hasWarned = true;
        return;
      }
      // The line break comes first, because the last line may be cut off.
      appendFileSync(path, added.map((result) => `\n${JSON.stringify(result)}`).join(""));
    },
  };
}

/** Removes the old ones, and returns the others, the newest first. */
function recentJournals(folder: string): string[] {
  const recent: { path: string; ms: number }[] = [];
  for (const name of readdirSync(folder)) {
    const path = `${folder}/${name}`;
    const ms = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (ms < Date.now() - keptMs) rmSync(path, { force: true });
    else recent.push({ path, ms });
  }
  return recent.toSorted((a, b) => b.ms - a.ms).map(({ path }) => path);
}

function resultsIn(path: string): FileResult[] {
  const lines = readFileSync(path, "utf8").split("\n");
  return lines.flatMap((line) => {
    try {
      return [JSON.parse(line) as FileResult];
    } catch {
      return [];
    }
  });
}
