/**
 * Finds the transcripts in the folders of the coding agents.
 *
 * @module
 */

import { existsSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { filesBelow } from "../files-below.ts";
import type { AgentName } from "../hook/agents.ts";
import { isPacked, plainPathOf, sessionPathOf } from "../hook/transcript-paths.ts";

export interface HistoryFile {
  readonly agent: AgentName;
  readonly path: string;
  /** The transcript whose note has this file's position: for a subagent that of its session, if that still exists. */
  readonly main: string;
  readonly bytes: number;
  readonly changedAtMs: number;
}

type OnError = (folder: string, error: unknown) => void;

/** The folders of each agent's history, and the paths of the transcripts within them. */
const layouts: Record<AgentName, { readonly folders: readonly string[]; readonly transcript: RegExp }> = {
  claude: { folders: ["projects"], transcript: /^[^/]+\/(?:[^/]+|[^/]+\/subagents\/.+)\.jsonl$/ },
  codex: { folders: ["sessions", "archived_sessions"], transcript: /\.jsonl(?:\.zst)?$/ },
  gemini: { folders: ["tmp"], transcript: /^[^/]+\/chats\/.+\.jsonl?$/ },
};

/** Returns the transcripts below an agent's home, the oldest first. */
export function historyOf(agent: AgentName, home: string, onError: OnError): HistoryFile[] {
  const { folders, transcript } = layouts[agent];
  const walk = { enters: (name: string) => name !== "tool-results", onError };
  const paths = folders
    .map((name) => join(home, name))
    .filter((root) => existsSync(root))
    .flatMap((root) =>
      [...filesBelow(root, walk)].filter((path) =>
        transcript.test(path.slice(root.length + 1).replaceAll("\\", "/")),
      ),
    );
  const current = new Set(withoutFormerCopies(paths));
  const files = [...current].flatMap((path) => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (!stats?.size) return [];
    const session = sessionPathOf(path);
    return {
      agent,
      path,
      main: current.has(session) ? session : path,
      bytes: stats.size,
      changedAtMs: stats.mtimeMs,
    };
  });
  return files.toSorted((a, b) => a.changedAtMs - b.changedAtMs);
}

/**
 * An agent unpacks a transcript to go on with it. Gemini CLI has also copied the folders that are named by a hash to ones that are
 * named after their projects.
 */
export function withoutFormerCopies(paths: readonly string[]): string[] {
  const isFormer = (path: string): boolean => /^[\da-f]{64}$/.test(basename(dirname(dirname(path))));
  const nameOf = (path: string): string => basename(plainPathOf(path));
  const copied = new Set(paths.filter((path) => !isFormer(path)).map(nameOf));
  const all = new Set(paths);
  return paths.filter(
    (path) =>
      !(isFormer(path) && copied.has(nameOf(path))) && !(isPacked(path) && all.has(plainPathOf(path))),
  );
}
