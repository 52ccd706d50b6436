/**
 * The Worker that writes: messages in, replies out. It ends by throwing when the outcome of a
 * commit is unknown; whoever started it opens the store again.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { statSync } from "node:fs";
import { limits } from "../core/limits.ts";
import { gauge } from "../core/memory-gauge.ts";
import type { StoreError } from "../ledger/store-port.ts";
import { CommitWriter, type TablesWriter } from "./commit-writer.ts";
import { nodesMerged } from "./heap/log-merger.ts";
import { IndexWriter } from "./indexes/index-writer.ts";
import { openLedger, toOpenError } from "./open-ledger.ts";
import { unpackCommit } from "./packed-commit.ts";
import { Signal, type SignalHandler, signalSender } from "./shared-commit.ts";
import { toStoreError } from "./sqlite-failure.ts";
import { StepQueue, type Steps } from "./wipe/step-queue.ts";
import { Wiper } from "./wipe/wiper.ts";
import { WriteAheadLog } from "./write-ahead-log.ts";
import type { WriterReply, WriterRequest } from "./writer-messages.ts";
import { startUpkeep, type Upkeep } from "./writer-upkeep.ts";

declare const self: Worker;

/** How often the writer looks whether its file still is the one in the directory. */
const fileCheckMs = 1000;

interface OpenWriter {
  readonly db: Database;
  readonly writer: CommitWriter;
  readonly wal: WriteAheadLog;
  readonly upkeep: Upkeep;
  readonly wiper: Wiper;
  readonly indexes: IndexWriter;
  readonly jobs: StepQueue;
  readonly fileWatch: ReturnType<typeof setInterval>;
  readonly packed: SharedArrayBuffer;
  readonly requests: Signal;
  readonly signalCommitted: SignalHandler;
}

export type CreateTables = (db: Database) => TablesWriter;

/** Serves the store that started this Worker; `createTables` writes what other parts of the server keep in its file. */
export function serveWriter(createTables: CreateTables | undefined): void {
  let opened: OpenWriter | undefined;
  self.onmessage = ({ data }: MessageEvent<WriterRequest>) => {
    if (data.kind === "open") opened = open(data, createTables);
    else if (opened === undefined) throw new Error("a writer is opened before it is used");
    else {
      opened.requests.receive();
      serve(opened, data);
    }
  };
}

function open(
  { paths, options, shared }: WriterRequest & { kind: "open" },
  createTables: CreateTables | undefined,
): OpenWriter | undefined {
  let db: Database | undefined;
  try {
    db = openLedger(paths, options);
    const writer = new CommitWriter(db, createTables);
    const wal = new WriteAheadLog(db);
    const upkeep = startUpkeep(writer, wal, (message) => reply({ kind: "problem", message }));
    reply({ kind: "opened", nextLog: writer.nextLog });
    const present = createFilePresence(paths.ledger);
    const fileWatch = setInterval(() => {
      present.check();
      new Float64Array(shared.nodesMerged)[0] = nodesMerged();
    }, fileCheckMs);
    const jobs = new StepQueue(() => upkeep.committed());
    const requests = new Signal(shared.request, (call, nextLog, awakeMs) => {
      commit(parts, { kind: "commit", call, packed: undefined, extras: {}, nextLog });
      requests.expect(awakeMs);
    });
    const parts: OpenWriter = {
      db,
      writer,
      wal,
      upkeep,
      wiper: new Wiper({ db, writer, wal }),
      indexes: new IndexWriter(db, wal),
      jobs,
      fileWatch,
      packed: shared.packed,
      requests,
      signalCommitted: signalSender(shared.reply),
    };
    requests.expect(0);
    return parts;
  } catch (error) {
    db?.close();
    const { kind, message } = toOpenError(paths, error);
    reply({ kind: "open-failed", failure: kind, message });
    return undefined;
  }
}

function serve(parts: OpenWriter, request: Exclude<WriterRequest, { kind: "open" }>): void {
  const { writer, wal, upkeep } = parts;
  switch (request.kind) {
    case "commit":
      commit(parts, request);
      break;
    case "discard":
      answering(request.call, () => {
        wal.beforeDeletion();
        const more = writer.discard(request.log, request.after);
        reply({ kind: "discarded", call: request.call, more });
        upkeep.committed();
      });
      break;
    case "erase":
      answering(request.call, () => {
        wal.beforeDeletion();
        writer.erase(request.steps);
        reply({ kind: "done", call: request.call });
        upkeep.committed();
      });
      break;
    case "write-index":
      answering(request.call, () => {
        reply({ kind: "index-written", call: request.call, answer: parts.indexes.write(request.write) });
        upkeep.committed();
      });
      break;
    case "wipe":
    case "compact":
      parts.jobs.add(job(parts.wiper, request));
      break;
    case "repair-pointers":
      writer.heap.planRepair(request.pointer);
      break;
    case "close":
      return close(parts);
  }
  upkeep.repairSoon();
}

function commit(
  parts: OpenWriter,
  { call, packed, extras, nextLog }: WriterRequest & { kind: "commit" },
): void {
  answering(call, () => {
    const outcome = parts.writer.commit(unpackCommit(packed ?? parts.packed), extras, nextLog);
    if (packed === undefined && outcome.kind === "committed")
      parts.signalCommitted(call, outcome.syncMicros, 0);
    else reply({ kind: "committed", call, outcome });
    parts.upkeep.committed();
  });
  gauge.allocated(packed?.byteLength ?? 0);
}

function* job(wiper: Wiper, request: WriterRequest & { kind: "wipe" | "compact" }): Steps<void> {
  const { call } = request;
  try {
    if (request.kind === "compact") return reply({ kind: "compacted", call, sizes: yield* wiper.compact() });
    yield* wiper.wipe(request.descriptors);
    reply({ kind: "done", call });
  } catch (error) {
    fail(call, toStoreError(`${request.kind} the ledger file`, error));
  }
}

function answering(call: number, work: () => void): void {
  try {
    work();
  } catch (error) {
    fail(call, toStoreError("write", error));
  }
}

/** The failure of a call is its reply, unless nobody can know the outcome before this thread is gone. */
function fail(call: number, error: StoreError): void {
  if (error.failure === "unknown") throw error;
  reply({ kind: "failed", call, failure: error.failure, message: error.message });
}

function close({ db, writer, wal, upkeep, indexes, jobs, fileWatch, requests }: OpenWriter): void {
  requests.stop();
  jobs.stop();
  clearInterval(fileWatch);
  upkeep.stop();
  try {
    while (writer.heap.passes.step()) if (wal.pendingBytes() >= limits.walBytesMax) wal.checkpoint();
  } catch {
    // Nothing is lost: the digests stay, and the next start reads them.
  }
  indexes.finalize();
  writer.finalize();
  wal.finalize();
  try {
    db.run("PRAGMA wal_checkpoint(TRUNCATE)");
  } catch (error) {
    // Nothing is lost: the WAL stays, and the next start copies it.
    reply({ kind: "problem", message: `Cannot empty the write-ahead log at the end: ${String(error)}` });
  }
  db.close();
  reply({ kind: "closed" });
}

function reply(message: WriterReply): void {
  self.postMessage(message, []);
}

/** Remembers a file, so that it is noticed when it is taken away under those who have it open. */
export interface FilePresence {
  /** Throws if the path is not the remembered file any more: what is written then is lost when the file is closed. */
  check(): void;
}

export function createFilePresence(path: string): FilePresence {
  const remembered = identity(path);
  return {
    check() {
      if (identity(path) === remembered) return;
      throw new Error(`${path} was deleted or replaced while it was open; restore it from a backup`);
    },
  };
}

function identity(path: string): string | undefined {
  const found = statSync(path, { throwIfNoEntry: false });
  return found === undefined ? undefined : `${found.dev} ${found.ino}`;
}
