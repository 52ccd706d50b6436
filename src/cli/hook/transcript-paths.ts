/**
 * The facts about a transcript that need no reading.
 *
 * @module
 */

import { statSync } from "node:fs";
import { join } from "node:path";
import { unlessThrown } from "../../core/unless-thrown.ts";

/** Tells if the lines of a transcript must be unpacked first. */
export function isPacked(path: string): boolean {
  return /\.(?:zst|json)$/.test(path);
}

/** Returns the path that the transcript has as plain JSON Lines. */
export function plainPathOf(path: string): string {
  return path.replace(/\.(?:jsonl\.zst|json)$/, ".jsonl");
}

/** Returns the transcript of a subagent's session, and any other path as it is. */
export function sessionPathOf(path: string): string {
  return path.replace(/[/\\]subagents[/\\].+$/, ".jsonl");
}

/** Returns the folder of Claude Code's long outputs. Subagents use that of their session. */
export function outputFolderOf(path: string): string {
  return join(path.replace(/(?:(?<=[\da-f-]{36})[/\\]subagents[/\\].+)?\.jsonl$/, ""), "tool-results");
}

/** Returns a text that changes whenever a file or the list of a folder does; undefined if there is none. */
export function stampOf(path: string): string | undefined {
  const stats = unlessThrown(() => statSync(path, { throwIfNoEntry: false }));
  return stats && `${stats.ino}:${stats.size}:${stats.mtimeMs}`;
}
