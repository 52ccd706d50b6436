/**
 * The files that `import` takes from a folder.
 *
 * @module
 */

import { statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { asError } from "../../core/errors.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import type { ImportOptions } from "./grammar.ts";
import { InputError } from "../errors.ts";
import { filesBelow } from "../files-below.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { withoutFormerCopies } from "../sync/history.ts";
import { countText, escapeText } from "../text.ts";
import { skippedText } from "./skipped-files.ts";
import { hasRecordFlags } from "./tables/recognize-table.ts";
import { isCompressedTable, isManifest } from "./telemetry/langfuse-bucket.ts";
import { readTranscriptHead } from "./transcript-head.ts";

const dataName = /^[^.].*\.(?:jsonl|ndjson|(?<!\.meta\.)json|csv|tsv|jsonl\.zst|zip)$/i;
const skippedFolder = /^(?:node_modules|tool-results|\.(?!(?:claude|codex|gemini)$).*)$/;
const agentHome = /\/\.(?:claude|codex|gemini)\//;
/** The place of a transcript in an agent's home of any name. */
const historyPath =
  /\/(?:projects\/[^/]+\/[\da-f-]{36}|sessions\/\d{4}\/|archived_sessions\/|chats\/session-)/;

/** Returns the paths, with the files below each folder in its place, and without Langfuse's manifests. Throws {@link InputError}. */
export async function withFolderContents(
  session: Session,
  paths: readonly string[],
  options: ImportOptions,
): Promise<string[]> {
  const wantsRecords = hasRecordFlags(options) || options.shape === "records";
  const isSkipped = async (path: string): Promise<boolean> => !wantsRecords && (await isManifest(path));
  const lists: string[][] = [];
  const manifests: string[] = [];
  for (const path of paths) {
    const isFolder = path !== "-" && unlessThrown(() => statSync(path))?.isDirectory();
    if (isFolder) lists.push(await contentsOf(session, path, isSkipped));
    else if (await isSkipped(path)) manifests.push(path);
    else lists.push([path]);
  }
  if (lists.length === 0 && manifests[0] !== undefined)
    throw new InputError(manifests[0], "it is a manifest of Langfuse; import the files that it lists");
  const skipped = skippedText([], manifests.length);
  if (skipped !== undefined) await notify(session, "skipped", skipped);
  return lists.flat();
}

async function contentsOf(
  session: Session,
  folder: string,
  isSkipped: (path: string) => Promise<boolean>,
): Promise<string[]> {
  const tell = (message: string): Promise<void> => notify(session, "skipped", escapeText(message));
  const onError = (path: string, error: unknown): never => {
    throw new InputError(path, error);
  };
  const all = [...filesBelow(folder, { enters: (name) => !skippedFolder.test(name), onError })];
  const [transcripts, others]: [string[], string[]] = [[], []];
  let manifests = 0;
  for (const path of all.filter(isData))
    try {
      if (await isSkipped(path)) manifests += 1;
      else ((await readTranscriptHead(resolve(path))) === undefined ? others : transcripts).push(path);
    } catch (error) {
      await tell(`${path} is skipped: ${asError(error).message}`);
    }

  // The other files of an agent are its settings, credentials and copies of prompts.
  const isHistory = transcripts.some((path) => historyPath.test(fullPathOf(path)));
  const data = isHistory ? [] : others.filter((path) => !agentHome.test(fullPathOf(path)));
  if (data.length < others.length)
    await tell(
      `${folder}: only transcripts are taken from the folder of a coding agent, which leaves out ${countText(others.length - data.length, "file", "files")}`,
    );
  const isOfAgent = transcripts.length > 0 && data.length === 0;
  const unreadable = all.filter(
    (path) =>
      !isOfAgent && !basename(path).startsWith(".") && !isData(path) && !agentHome.test(fullPathOf(path)),
  );
  const skipped = skippedText(unreadable, manifests);
  if (skipped !== undefined) await tell(`${folder}: ${skipped}`);
  const files = [...withoutFormerCopies(transcripts), ...data];
  if (files.length > 0) return files;
  throw new InputError(
    folder,
    new Error(
      "the folder has no transcript, and no .jsonl, .ndjson, .json, .csv, .tsv or .zip file to import",
    ),
  );
}

/** Other gzip files, such as rotated logs, stay out: an import that is repeated on a schedule has never taken them. */
function isData(path: string): boolean {
  return dataName.test(basename(path)) || isCompressedTable(path);
}

function fullPathOf(path: string): string {
  return resolve(path).replaceAll("\\", "/");
}
