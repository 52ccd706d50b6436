/**
 * The Worker that writes: messages in, replies out. It ends by throwing when the outcome of a
 * commit is unknown; whoever started it opens the store again.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { statSync } from "node:fs";
import { gauge } from "../../core/memory-gauge.ts";
import { NoRoomError, type StoreError } from "../ledger/store-port.ts";
import { CatalogWriter } from "./catalog/catalog-writer.ts";
import { CommitWriter, type TablesWriter } from "./commit-writer.ts";
import { nodesMerged } from "./heap/log-merger.ts";
import { IndexWriter } from "./indexes/index-writer.ts";
import { openLedger, toOpenError } from "./open-ledger.ts";
import { unpackCommit } from "./packed-commit.ts";
import { DiskRoom } from "./room/disk-room.ts";
import { Signal, type SignalHandler, signalSender } from "./shared-commit.ts";
import { toStoreError } from "./sqlite-failure.ts";
import { StepQueue, type Steps } from "./wipe/step-queue.ts";
import { Wiper } from "./wipe/wiper.ts";
import { WriteAheadLog } from "./write-ahead-log.ts";
import type { WriterReply, WriterRequest } from "./writer-messages.ts";
import { startUpkeep, type Upkeep } from "./writer-upkeep.ts";

declare const self: Worker;

/** How often the writer looks whether its file still is the one in the directory, and how full the disk is. */
const fileCheckMs = 1000;
/** How often the figures of a full disk are reported again. */
const shortageMs = 60_000;

interface OpenWriter {
  readonly db: Database;
  readonly writer: CommitWriter;
  readonly wal: WriteAheadLog;
  readonly room: DiskRoom;
  readonly upkeep: Upkeep;
  readonly wiper: Wiper;
  readonly indexes: IndexWriter;
  readonly catalog: CatalogWriter;
  readonly jobs: StepQueue;
  /** For work that nobody waits for, and that writes no commit. */
  readonly background: StepQueue;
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
  { call, paths, options, shared }: WriterRequest & { kind: "open" },
  createTables: CreateTables | undefined,
): OpenWriter | undefined {
  let db: Database | undefined;
  try {
    db = openLedger(paths, options);
    const writer = new CommitWriter(db, createTables);
    const wal = new WriteAheadLog(db);
    const room = new DiskRoom(db, wal, writer.heap);
    const reportRoom = roomReporter(room);
    const upkeep = startUpkeep(writer, wal, (message) => reply({ kind: "problem", message }), room);
    reportRoom();
    reply({ kind: "done", call, answer: writer.nextLog });
    const requireFile = filePresence(paths.ledger);
    const fileWatch = setInterval(() => {
      requireFile();
      reportRoom();
      new Float64Array(shared.nodesMerged)[0] = nodesMerged();
    }, fileCheckMs);
    const jobs = new StepQueue(() => upkeep.wrote());
    const requests = new Signal(shared.request, (signalled, nextLog, awakeMs) => {
      commit(parts, { kind: "commit", call: signalled, packed: undefined, extras: {}, nextLog });
      requests.expect(awakeMs);
    });
    const parts: OpenWriter = {
      db,
      writer,
      wal,
      room,
      upkeep,
      wiper: new Wiper({ db, writer, wal }),
      indexes: new IndexWriter(db, wal),
      catalog: new CatalogWriter(db, wal),
      jobs,
      background: new StepQueue(() => {}),
      fileWatch,
      packed: shared.packed,
      requests,
      signalCommitted: signalSender(shared.reply),
    };
    requests.expect(0);
    return parts;
  } catch (error) {
    db?.close(true);
    const { kind, message } = toOpenError(paths, error);
    reply({ kind: "open-failed", call, failure: kind, message });
    return undefined;
  }
}

/** Returns a function that tells the store when the disk stops or begins to take appends. */
function roomReporter(room: DiskRoom): () => void {
  let reportedMs: number | undefined;
  return () => {
    try {
      const shortage = room.look();
      const nowMs = performance.now();
      const isKnown =
        shortage === undefined ? reportedMs === undefined : nowMs - (reportedMs ?? -Infinity) < shortageMs;
      if (isKnown) return;
      reportedMs = shortage === undefined ? undefined : nowMs;
      reply({ kind: "shortage", shortage });
    } catch {
      // The next write meets the same failure, and reports it.
    }
  };
}

function serve(parts: OpenWriter, request: Exclude<WriterRequest, { kind: "open" }>): void {
  const { writer, wal, room, upkeep } = parts;
  const write = (call: number, work: () => unknown): void =>
    answering(room, "write", call, () => {
      reply({ kind: "done", call, answer: work() });
      upkeep.wrote();
    });
  switch (request.kind) {
    case "commit":
      commit(parts, request);
      break;
    case "discard":
      write(request.call, () => {
        wal.beforeDeletion();
        return writer.discard(request.log, request.after);
      });
      break;
    case "erase":
      write(request.call, () => room.erase(request.steps, writer));
      break;
    case "write-index":
      write(request.call, () => {
        room.admitIndexWrite(request.write);
        return parts.indexes.write(request.write);
      });
      break;
    case "change-catalog":
      write(request.call, () => {
        if (request.change.kind === "write") room.admitCatalogWrite(request.change.write);
        return parts.catalog.change(request.change);
      });
      break;
    case "wipe":
    case "compact":
      parts.jobs.add(job(parts.wiper, request));
      break;
    case "wipe-ahead":
      parts.background.add(parts.wiper.wipeAhead(request.descriptors));
      break;
    case "repair-pointers":
      writer.heap.planRepair(request.pointer);
      break;
    case "close":
      close(parts);
      return reply({ kind: "done", call: request.call });
  }
  upkeep.repairSoon();
}

function commit(
  parts: OpenWriter,
  { call, packed, extras, nextLog }: WriterRequest & { kind: "commit" },
): void {
  answering(parts.room, "commit", call, () => {
    const unpacked = unpackCommit(packed ?? parts.packed);
    const usedReserve = parts.room.admitCommit(unpacked);
    const outcome = parts.writer.commit(unpacked, extras, nextLog);
    if (usedReserve && outcome.kind === "committed")
      reply({ kind: "done", call, answer: { ...outcome, usedReserve } });
    else if (packed === undefined && outcome.kind === "committed")
      parts.signalCommitted(call, outcome.syncMicros, 0);
    else reply({ kind: "done", call, answer: outcome });
    parts.upkeep.committed();
  });
  gauge.allocated(packed?.byteLength ?? 0);
}

function* job(wiper: Wiper, request: WriterRequest & { kind: "wipe" | "compact" }): Steps<void> {
  const { call } = request;
  try {
    const answer =
      request.kind === "compact" ? yield* wiper.compact() : yield* wiper.wipe(request.descriptors);
    reply({ kind: "done", call, answer });
  } catch (error) {
    fail(call, toStoreError(`${request.kind} the ledger file`, error));
  }
}

function answering(room: DiskRoom, action: string, call: number, work: () => void): void {
  try {
    work();
  } catch (error) {
    fail(call, room.explained(action, toStoreError(action, error)));
  }
}

/** The failure of a call is its reply, unless nobody can know the outcome before this thread is gone. */
function fail(call: number, error: StoreError): void {
  if (error.failure === "unknown") throw error;
  if (error instanceof NoRoomError) {
    const { action, shortage, fittingBytes, figures } = error;
    reply({ kind: "no-room", call, action, shortage, fittingBytes, figures });
  } else reply({ kind: "failed", call, failure: error.failure, message: error.message });
}

function close({ db, writer, wal, room, upkeep, jobs, background, fileWatch, requests }: OpenWriter): void {
  requests.stop();
  jobs.stop();
  background.stop();
  clearInterval(fileWatch);
  upkeep.stop();
  try {
    while (writer.heap.passes.step()) if (wal.pendingBytes() >= room.walBytesMax) wal.checkpoint();
  } catch {
    // Nothing is lost: the digests stay, and the next start reads them.
  }
  try {
    db.run("PRAGMA wal_checkpoint(TRUNCATE)");
  } catch (error) {
    // Nothing is lost: the WAL stays, and the next start copies it.
    reply({ kind: "problem", message: `Cannot empty the write-ahead log at the end: ${String(error)}` });
  }
  db.close(true);
}

function reply(message: WriterReply): void {
  self.postMessage(message, []);
}

/**
 * Remembers a file, and returns a function that throws if the path is not that file any more: what is written then is lost when
 * the file is closed.
 */
function filePresence(path: string): () => void {
  const remembered = identity(path);
  return () => {
    if (identity(path) === remembered) return;
    throw new Error(`${path} was deleted or replaced while it was open; restore it from a backup`);
  };
}

function identity(path: string): string | undefined {
  const found = statSync(path, { throwIfNoEntry: false });
  return found === undefined ? undefined : `${found.dev} ${found.ino}`;
}
