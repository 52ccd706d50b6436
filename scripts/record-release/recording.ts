/**
 * The files of a release in `test/released/data`, whose README describes them. Tests read old recordings, so these types only grow.
 *
 * @module
 */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { projectRoot } from "../steps/project.ts";
import type { Exchange } from "./calls.ts";

export const dataFolder = `${projectRoot}/test/released/data`;

/** In the order in which they are asked: reads follow retries, to show that those stored nothing. */
export const topics = [
  "retries",
  "reads",
  "erasures",
  "proofs",
  "checkpoints",
  "cursors",
  "order cursors",
  "tokens",
  "causes",
  "consumers",
  "search",
  "spans",
  "conversations",
  "labelled chats",
  "a long load",
  "a brought token",
  "shared values",
] as const;
export type Topic = (typeof topics)[number];

/** `answers.json` of a ledger. */
export interface LedgerAnswers {
  /** Of `serve`, without those for the embedding endpoint. */
  readonly flags: readonly string[];
  readonly adminToken?: string | undefined;
  readonly tenantToken?: string | undefined;
  /** They run in the ledger's folder, and store nothing that is not there. */
  readonly commands: readonly (readonly string[])[];
  readonly exchanges: Partial<Record<Topic, readonly Exchange[]>>;
}

/** An item of `evidence/commands.json`: a command that verifies files in that folder, and its JSON output. */
export interface Verification {
  readonly args: readonly string[];
  readonly output: object;
}

function archiveOf(version: string): string {
  return `${dataFolder}/${version}/server.tar.zst`;
}

/** One archive for all files, because the directories of a release share most of their pages. Returns its size. */
export async function pack(folder: string, version: string): Promise<number> {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  const files = Object.fromEntries(paths.sort().map((path) => [relative(folder, path), readFileSync(path)]));
  const tar = await new Bun.Archive(files).bytes();
  return await Bun.write(archiveOf(version), Bun.zstdCompressSync(tar, { level: 19 }));
}

/** The files get the modes that a server demands of its keys. */
export async function unpack(version: string, folder: string): Promise<void> {
  const tar = Bun.zstdDecompressSync(readFileSync(archiveOf(version)));
  for (const [name, file] of await new Bun.Archive(tar).files()) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(path, await file.bytes(), { mode: 0o600 });
  }
}

export async function writeJson(path: string, value: unknown): Promise<void> {
  await Bun.write(path, `${JSON.stringify(value, undefined, 1)}\n`);
}
