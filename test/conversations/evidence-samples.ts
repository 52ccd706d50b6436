/**
 * The evidence that a version of the ledger has made of the recordings.
 *
 * @module
 */

import { readFileSync } from "node:fs";

/** The contents of a `.json.zst` file of scripts/record-evidence.ts. */
export interface PinnedFiles {
  readonly key: string;
  /** By the id of the conversation. */
  readonly complete: Readonly<Record<string, string>>;
  readonly extracts?: Readonly<Record<string, string>>;
}

export function readPinnedFiles(path: string): PinnedFiles {
  return JSON.parse(new TextDecoder().decode(Bun.zstdDecompressSync(readFileSync(path)))) as PinnedFiles;
}

/** Returns the complete files and the extracts. */
export function filesIn({ complete, extracts = {} }: PinnedFiles): Record<"id" | "name" | "text", string>[] {
  return [
    ...Object.entries(complete).map(([id, text]) => ({ id, name: id, text })),
    ...Object.entries(extracts).map(([id, text]) => ({ id, name: `${id} (extract)`, text })),
  ];
}
