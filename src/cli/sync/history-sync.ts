/**
 * One run of `sync`. It stores each transcript as the hook does, and shares the hook's notes.
 *
 * @module
 */

import { parse } from "node:path";
import { asError } from "../../core/errors.ts";
import { memoryDirectory } from "../../system/memory-directory.ts";
import type { SyncOptions } from "../commands/sync.ts";
import { type AgentName, agents } from "../hook/agents.ts";
import { positionSaver } from "../hook/backlog.ts";
import { type Note, Notes } from "../hook/notes.ts";
import { type Run, storeTranscript } from "../hook/store-transcript.ts";
import { geminiProjectOf } from "../import/shapes/coding-agents.ts";
import { isStoredWhole, readTranscriptHead } from "../import/transcript-head.ts";
import { notify } from "../notices.ts";
import { FileProgress } from "../progress.ts";
import { isCallError, type Session } from "../session.ts";
import { escapeText } from "../text.ts";
import { changedFiles } from "./changed-files.ts";
import { Exclusions } from "./exclusions.ts";
import { type HistoryFile, historyOf } from "./history.ts";

/** `skipped`: the file is no transcript, or is stored in another form. */
type Outcome = "read" | "unchanged" | "excluded" | "skipped" | "failed";

/** The files of one agent by their outcomes. In a dry run, `read` are those that a real one would read. */
export interface Counts extends Record<Outcome, number> {
  transcripts: number;
  /** The size of the files in `read`. */
  bytes: number;
  /** New entries. */
  added: number;
}

export function noCounts(): Counts {
  return { transcripts: 0, read: 0, unchanged: 0, excluded: 0, skipped: 0, failed: 0, bytes: 0, added: 0 };
}

/** The codes of the refusals that concern only one transcript. */
const ownRefusals = ["INVALID_ARGUMENT", "ALREADY_EXISTS", "PERMISSION_DENIED", "DATA_LOSS"];

export class HistorySync implements AsyncDisposable {
  readonly #session: Session;
  readonly #options: SyncOptions;
  readonly #exclusions: Exclusions;
  readonly #notes: Notes;
  readonly #progress: FileProgress;

  constructor(session: Session, options: SyncOptions, excluded: readonly string[]) {
    this.#session = session;
    this.#options = options;
    this.#exclusions = new Exclusions(excluded);
    this.#notes = new Notes(memoryDirectory(), session.io.memory === undefined ? session.url : "local");
    this.#progress = new FileProgress(session.io.stderr, session.json);
  }

  /** Names each file that fails, and goes on. Throws if the ledger does not answer. */
  async syncAgent(agent: AgentName, home: string): Promise<Counts> {
    const counts = noCounts();
    const unlisted = new Map<string, unknown>();
    const files = historyOf(agent, home, (folder, error) => unlisted.set(folder, error));
    for (const [folder, error] of unlisted) counts[await this.#fail(folder, error)] += 1;
    const changed = await changedFiles(this.#session, this.#notes, files);
    counts.transcripts = files.length;
    counts.unchanged = files.length - changed.length;

    const run = this.#runFor(counts);
    for (const [done, file] of changed.entries()) {
      this.#session.signal.throwIfAborted();
      await this.#progress.tell(agent, done, changed.length);
      const outcome = await this.#syncFile(run, file).catch((error: unknown) => this.#fail(file.path, error));
      counts[outcome] += 1;
      if (outcome === "read") counts.bytes += file.bytes;
    }
    return counts;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#progress.clear();
  }

  #runFor(counts: Counts): Run {
    const { client, signal } = this.#session;
    return {
      loadClient: async () => client,
      signal,
      isLate: () => false,
      isThorough: true,
      lineIds: this.#notes.lineIds,
      onAdded: (entries) => (counts.added += entries),
      onProblem: (notice, message) => this.#tell(notice, message),
    };
  }

  async #syncFile(run: Run, { agent, path, main }: HistoryFile): Promise<Outcome> {
    const head = await readTranscriptHead(path);
    if (head === undefined) return await this.#skip(path, "it does not begin like a transcript");
    const note = await this.#noteOf(agent, main, path === main ? head.folder : await folderIn(main));
    if (await this.#exclusions.has({ path, main }, head, note.folders)) return "excluded";
    if (await isStoredWhole(this.#session, path))
      return await this.#skip(path, `an earlier import has stored it as one entry of ${parse(path).name}`);
    if (this.#options.dryRun) return "read";

    const keepsSecrets = this.#options.keepSecrets === true;
    const wasDue = this.#notes.isDue(main);
    const storing = {
      shape: agents[agent].shape,
      keepsSecrets,
      save: positionSaver(this.#notes, note, path),
    };
    await storeTranscript(run, storing, path, note.positions[path] ?? undefined);
    // The hook may have other files of the conversation left to store.
    if (!wasDue) this.#notes.finish(note);
    return "read";
  }

  async #noteOf(agent: AgentName, transcript: string, named: string | undefined): Promise<Note> {
    const folder = named ?? (await geminiProjectOf(transcript));
    const known = this.#notes.find(transcript);
    const folders = [...new Set([...(known?.folders ?? []), ...(folder === undefined ? [] : [folder])])];
    // The hook goes on by this note, and must not inherit --keep-secrets.
    return {
      agent,
      transcript,
      keepsSecrets: false,
      notedAtMs: Date.now(),
      positions: {},
      ...known,
      folders,
    };
  }

  async #skip(path: string, reason: string): Promise<"skipped"> {
    await this.#tell("skipped", `${path} is skipped: ${reason}`);
    return "skipped";
  }

  async #fail(path: string, error: unknown): Promise<"failed"> {
    this.#session.signal.throwIfAborted();
    const failure = isCallError(error) ? this.#session.readFailure(error) : undefined;
    if (failure !== undefined && !ownRefusals.includes(failure.code)) throw error;
    await this.#tell("failed", `${path} has failed: ${(failure ?? asError(error)).message}`);
    return "failed";
  }

  async #tell(notice: string, message: string): Promise<void> {
    await this.#progress.clear();
    await notify(this.#session, notice, escapeText(message));
  }
}

async function folderIn(transcript: string): Promise<string | undefined> {
  return (await readTranscriptHead(transcript))?.folder;
}
