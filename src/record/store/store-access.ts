/**
 * The connections of an open store: a Worker that writes, and a reader. Where nothing can be written, as on a full disk, it
 * is the reader alone, until something can.
 *
 * @module
 */

import { NoRoomError, StoreError } from "../ledger/store-port.ts";
import { type DataPaths, dataPaths, directoryError, fileBytes, prepareDirectory } from "./data-directory.ts";
import { DirectoryLock } from "./directory-lock.ts";
import { damagedPointerOf } from "./heap/pointers.ts";
import { openLoneReader } from "./lone-reader.ts";
import { lostCommits } from "./lost-commits.ts";
import { checkFileSystem } from "./network-file-system.ts";
import { makeLogDurable, toOpenError } from "./open-ledger.ts";
import { StoreOpenError, toStoreError } from "./sqlite-failure.ts";
import { SqliteReader } from "./sqlite-reader.ts";
import type { SqliteStoreOptions } from "./sqlite-store.ts";
import { OpenFiles } from "./wipe/page-file.ts";
import { openingHindrance } from "./write-hindrance.ts";
import { WriterClient, type WriterTroubles } from "./writer-client.ts";

/** How often it looks whether something can be written. */
const lookMs = 1000;
/** How long it waits after an attempt that needed more space than there was. */
const retryMs = 5000;

const noticeName = "disk";

/** What those are told who want to write meanwhile. */
const refusals = {
  full: "no space is left on the file system of the data directory, or no inode, or a quota is used up; free some, because erasure needs room too",
  readOnly: "Cannot write: the file system of the data directory is read-only; mount it writable",
} as const;

export class StoreAccess {
  /** Resolves with the reason if nothing can be written any more before the store was opened again. */
  readonly crashed: Promise<Error>;
  readonly #options: SqliteStoreOptions;
  readonly #paths: DataPaths;
  readonly #files = new OpenFiles();
  #reportCrash: (error: Error) => void = () => undefined;
  #lock: DirectoryLock | undefined;
  /** Undefined only while the file is opened anew. */
  #reader: SqliteReader | undefined;
  #writer: WriterClient | undefined;
  /** Why there is no writer. */
  #refusal = new StoreError("closed", "The store is not open");
  #troubles: WriterTroubles = {};
  #nextLog = 0;
  #hasLookedForLoss = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #reopening: Promise<void> | undefined;

  private constructor(options: SqliteStoreOptions) {
    this.#options = options;
    this.#paths = dataPaths(options.directory);
    this.crashed = new Promise((resolve) => (this.#reportCrash = resolve));
  }

  /** Throws StoreOpenError. */
  static async open(options: SqliteStoreOptions): Promise<StoreAccess> {
    const warning = options.expectExisting ? undefined : checkFileSystem(options.directory);
    const access = new StoreAccess(options);
    await access.#open();
    if (warning !== undefined) options.onProblem?.(warning);
    return access;
  }

  /** Runs `work` with the reader. */
  async read<T>(work: (reader: SqliteReader) => T): Promise<T> {
    if (this.#reader === undefined) await this.#reopening;
    if (this.#reader === undefined) throw this.#refusal;
    try {
      return work(this.#reader);
    } catch (error) {
      const pointer = damagedPointerOf(error);
      if (pointer !== undefined) this.#writer?.repairPointers(pointer);
      throw error;
    }
  }

  /** Throws StoreError if the heads are not certain: a writer has ended, and the file was not opened again. */
  requireCertain(): void {
    this.#writer?.requireOpen();
  }

  /** Runs `work` with the writer and the first log number that was not given out yet. Rejects with StoreError if there is none. */
  write<T>(work: (writer: WriterClient, nextLog: number) => Promise<T>): Promise<T> {
    return this.#writer === undefined ? Promise.reject(this.#refusal) : work(this.#writer, this.#nextLog);
  }

  /** Rejects with StoreError. */
  async wipe(): Promise<void> {
    try {
      this.requireCertain();
      await this.write((writer) => writer.wipe(this.#files.descriptors(this.#paths)));
    } catch (error) {
      throw toStoreError("wipe the ledger file", error);
    }
  }

  get sharedFile(): string | undefined {
    return this.#writer && this.#paths.ledger;
  }

  get nodesMerged(): number {
    return this.#writer?.nodesMerged ?? 0;
  }

  newLog(): number {
    return this.#nextLog++;
  }

  /** Ends the writer by `how`, and releases the directory. */
  async end(how: "close" | "abort"): Promise<void> {
    if (this.#reopening !== undefined) await this.#reopening;
    clearTimeout(this.#timer);
    // The last connection to close deletes the WAL; that is to be the writer.
    this.#reader?.close();
    try {
      await this.#writer?.[how]();
    } finally {
      this.#files.close();
      this.#lock?.release();
    }
  }

  async #open(): Promise<void> {
    try {
      await this.#openToWrite();
      this.#tell({});
    } catch (cause) {
      const error = toOpenError(this.#paths, cause);
      try {
        this.#openToRead(error);
      } catch (second) {
        this.#lock?.release();
        this.#lock = undefined;
        // What is wrong with the ledger itself is told before the want of space.
        throw second instanceof StoreOpenError && second.kind !== "io" ? second : error;
      }
    }
  }

  async #openToWrite(): Promise<void> {
    const { workerUrl, synchronous = "FULL" } = this.#options;
    const { directory } = this.#paths;
    prepareDirectory(this.#paths);
    const lock = (this.#lock ??= DirectoryLock.acquire(this.#paths));
    // Not left to SQLite: where every change needs new space, as on btrfs, it can end the process instead of failing.
    const hindrance = openingHindrance(this.#paths);
    if (hindrance !== undefined) throw directoryError(directory, undefined, hindrance);
    this.#reportLostCommits();
    const writer = new WriterClient(workerUrl, (news) => this.#tell(news));
    let reader: SqliteReader | undefined;
    try {
      const expectExisting = lock.marked || this.#options.expectExisting === true;
      const nextLog = await writer.open(this.#paths, { expectExisting, synchronous });
      reader = openReader(this.#paths.ledger);
      if (!expectExisting) lock.mark();
      this.#nextLog = Math.max(this.#nextLog, nextLog);
    } catch (error) {
      reader?.close();
      await writer.abort();
      throw error;
    }
    this.#reader = reader;
    this.#writer = writer;
    writer.crashed.then((error) => this.#reportCrash(error)).catch(reportError);
    if (this.#options.wipesAhead === true) this.#wipeAhead(reader, writer);
  }

  #wipeAhead(reader: SqliteReader, writer: WriterClient): void {
    try {
      if (reader.hasErased()) writer.wipeAhead(this.#files.descriptors(this.#paths));
    } catch {
      // The first erasure then reads the whole file, and reports the failure if it lasts.
    }
  }

  /** Call it before the file is opened, which takes the signs away. The notice stays until the process ends. */
  #reportLostCommits(): void {
    const { notices, onProblem, expectExisting } = this.#options;
    // After a first opening, this process may still have locks on the files.
    if (expectExisting || this.#hasLookedForLoss) return;
    this.#hasLookedForLoss = true;
    const detail = lostCommits(this.#paths);
    if (detail === undefined) return;
    if (notices === undefined) onProblem?.(detail);
    else notices.raise("lost-commits", { ok: true, detail });
  }

  /** Throws if the ledger cannot be read either, or if it is not for want of space that it cannot be written. */
  #openToRead(error: StoreOpenError): void {
    if (error.kind !== "no-space" && error.kind !== "read-only") throw error;
    if ((fileBytes(this.#paths.ledger) ?? 0) === 0) throw error;
    // Before anything is tried: the write-ahead log may be that of another process, which adds commits to it.
    this.#lock ??= DirectoryLock.share(this.#paths);
    const hindrance = openingHindrance(this.#paths);
    // Whoever lacks the right to write is told at once.
    if (error.kind === "read-only" && hindrance !== "EROFS") throw error;
    this.#reportLostCommits();
    makeLogDurable(this.#paths);
    const { reader, nextLog } = openLoneReader(this.#paths);
    this.#reader = reader;
    this.#nextLog = Math.max(this.#nextLog, nextLog);
    this.#refusal =
      error.kind === "read-only"
        ? new StoreError("io", refusals.readOnly)
        : new NoRoomError("write", refusals.full);
    this.#lookLater(hindrance === undefined ? retryMs : lookMs);
  }

  #lookLater(afterMs: number): void {
    const detail = `appends are refused, and only reads are served: ${this.#refusal.message}`;
    this.#options.notices?.raise(noticeName, { ok: false, detail });
    this.#timer = setTimeout(() => this.#look(), afterMs);
  }

  #look(): void {
    if (openingHindrance(this.#paths) !== undefined) return this.#lookLater(lookMs);
    this.#reopening = this.#reopen().finally(() => (this.#reopening = undefined));
  }

  /** Reads wait meanwhile: whoever opens the file first in a process decides for all whether it can be written. */
  async #reopen(): Promise<void> {
    this.#reader?.close();
    this.#reader = undefined;
    if (this.#lock?.isShared === true) {
      this.#lock.release();
      this.#lock = undefined;
    }
    await this.#open().catch((error: StoreOpenError) => this.#reportCrash(error));
  }

  #tell(news: WriterTroubles): void {
    const { notices, onProblem } = this.#options;
    const { problem, shortage } = (this.#troubles = { ...this.#troubles, ...news });
    if (notices === undefined) {
      if (news.problem !== undefined) onProblem?.(news.problem);
    } else if (shortage !== undefined)
      notices.raise(noticeName, {
        ok: false,
        detail: `appends are refused, because the disk is full: ${shortage}`,
      });
    else if (problem === undefined) notices.clear(noticeName);
    else notices.raise(noticeName, { ok: true, detail: problem });
  }
}

function openReader(path: string): SqliteReader {
  try {
    return new SqliteReader(path);
  } catch (error) {
    throw new StoreOpenError("io", `Cannot open ${path} for reading: ${String(error)}`, { cause: error });
  }
}
