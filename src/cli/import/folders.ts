/**
 * The files that `import` takes from a folder.
 *
 * @module
 */

import { statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { asError } from "../../core/errors.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { InputError } from "../errors.ts";
import { filesBelow } from "../files-below.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { withoutFormerCopies } from "../sync/history.ts";
import { countText, escapeText } from "../text.ts";
import { readTranscriptHead } from "./transcript-head.ts";

const dataName = /^[^.].*\.(?:jsonl|jsonl\.zst|ndjson|(?<!\.meta\.)json|csv|tsv|zip)$/i;
const skippedFolder = /^(?:node_modules|tool-results|\.(?!(?:claude|codex|gemini)$).*)$/;
const agentHome = /\/\.(?:claude|codex|gemini)\//;
/** The place of a transcript in an agent's home of any name. */
const historyPath =
  /\/(?:projects\/[^/]+\/[\da-f-]{36}|sessions\/\d{4}\/|archived_sessions\/|chats\/session-)/;

/** Returns the paths, with the files below each folder in its place. Throws {@link InputError}. */
export async function withFolderContents(session: Session, paths: readonly string[]): Promise<string[]> {
  const lists: string[][] = [];
  for (const path of paths) {
    const isFolder = path !== "-" && unlessThrown(() => statSync(path))?.isDirectory();
    lists.push(isFolder ? await contentsOf(session, path) : [path]);
  }
  return lists.flat();
}

async function contentsOf(session: Session, folder: string): Promise<string[]> {
  const tell = (message: string): Promise<void> => notify(session, "skipped", escapeText(message));
  const onError = (path: string, error: unknown): never => {
    throw new InputError(path, error);
  };
  const all = [...filesBelow(folder, { enters: (name) => !skippedFolder.test(name), onError })];
  const [transcripts, others]: [string[], string[]] = [[], []];
  for (const path of all.filter((each) => dataName.test(basename(each))))
    try {
      ((await readTranscriptHead(resolve(path))) === undefined ? others : transcripts).push(path);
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
  const files = [...withoutFormerCopies(transcripts), ...data];
  if (files.length > 0) return files;
  throw new InputError(
    folder,
    new Error(
      "the folder has no transcript, and no .jsonl, .ndjson, .json, .csv, .tsv or .zip file to import",
    ),
  );
}

function fullPathOf(path: string): string {
  return resolve(path).replaceAll("\\", "/");
}
