/**
 * Finds the transcripts of an agent's other sessions.
 *
 * @module
 */

import { statSync } from "node:fs";
import { basename, dirname } from "node:path";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { isPacked, plainPathOf } from "../../hook/transcript-paths.ts";

/** For Gemini CLI, Codex and Claude Code: the agent's folder in the path of a transcript, and the main transcripts below it. */
const layouts: readonly (readonly [RegExp, string])[] = [
  [/^(.*)\/[^/]+\/chats\/(?:[^/]+\/)?[^/]+$/, "*/chats/*.{json,jsonl}"],
  [/^(.*)\/(?:sessions\/[\d/]*|archived_sessions\/)[^/]+$/, "*sessions/**/*.{jsonl,zst}"],
  [/^(.*\/projects)\/[^/]+\/(?:[^/]+\/subagents\/.+|[^/]+)$/, "*/*.jsonl"],
];

export class SessionFiles {
  /** By folder, and by what the name of a file has of its session's id. */
  readonly #paths = new Map<string, Map<string, string[]>>();

  /** `session` is an id, or a file's name without its extension. Of several copies it returns the largest. */
  find(session: string, neighbour: string): string | undefined {
    const paths = this.#pathsBeside(neighbour.replaceAll("\\", "/"));
    const found = paths.get(idIn(session)) ?? paths.get(session.slice(0, 8)) ?? [];
    const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    const isReplaced = (path: string): boolean => isPacked(path) && found.includes(plainPathOf(path));
    return found
      .filter((path) => sizeOf(path) > 0 && !isReplaced(path))
      .toSorted((a, b) => sizeOf(b) - sizeOf(a))[0];
  }

  #pathsBeside(path: string): Map<string, string[]> {
    const [layout, pattern = "*.jsonl"] = layouts.find(([each]) => each.test(path)) ?? [];
    const cwd = layout?.exec(path)?.[1] ?? dirname(path);
    return this.#paths.getOrInsertComputed(`${cwd}/${pattern}`, () => {
      const paths = unlessThrown(() => [...new Bun.Glob(pattern).scanSync({ cwd, absolute: true })]);
      return Map.groupBy(paths ?? [], (each) => idIn(basename(plainPathOf(each), ".jsonl")));
    });
  }
}

/** `name` is an id, or a file's name without its extension. */
export function isNameOf(session: string, name: string): boolean {
  return [session, session.slice(0, 8)].includes(idIn(name));
}

/** Codex ends a name with the id, and Gemini CLI with its first eight characters. */
function idIn(name: string): string {
  return /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$|(?<=^session-.*)\w{8}$/.exec(name)?.[0] ?? name;
}
