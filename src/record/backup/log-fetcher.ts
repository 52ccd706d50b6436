/**
 * Fetches what logs have beyond a backup, many logs with one call. Every entry is hashed, and the root over the backup's entries and
 * the new ones must be the server's.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { logText } from "../copy/log-copier.ts";
import type { ErasedMark } from "../../core/entry.ts";
import { accountsFor, erasureIn, erasureKey } from "../../core/erasure.ts";
import { limits } from "../../core/limits.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { utf8Length } from "../../core/utf8.ts";
import { judgeRows } from "../damage/verification-rows.ts";
import { type SavedLog, SavedLogSchema } from "../../gen/converge/backup/v1/files_pb.ts";
import type {
  BackupLog,
  BackupPage,
  BackupRange,
  BackupRun,
} from "../../gen/converge/ledger/v1/backup_pb.ts";
import type { BackupServer } from "./backup-ports.ts";
import type { LoggedHeads } from "./logged-heads.ts";
import type { Erasures } from "./piece-eraser.ts";
import { rowsOf } from "./runs.ts";
import { rootOf } from "./saved-backup.ts";
import type { Update } from "./take-backup.ts";

export type WantedLog = Omit<BackupLog, "$typeName">;

interface Job {
  readonly wanted: WantedLog;
  readonly log: SavedLog;
  /** Tombstones whose record has not come yet, one for each erasure, by its time. The backup cannot end before that record. */
  readonly open: Map<bigint, { readonly sequence: number; readonly mark: ErasedMark }[]>;
}

/** Of a range in a request, beside its context id. */
const rangeBytes = 32;
/** Of a stored entry, beside what a head counts. */
const entryBytes = 100;

export function otherHistory(contextId: string, how: string): Error {
  return new Error(
    `the server does not have all that the backup has of ${logText(contextId)}: ${how}. The backup may be the only copy of it, and was not changed; back up to a new place`,
  );
}

export class LogFetcher {
  /** The records among what was fetched. */
  readonly erasures: Erasures = new Map();
  readonly #parts: Update;
  readonly #heads: LoggedHeads;
  /** The jobs that reused runs have begun, by context id. */
  readonly #begun = new Map<string, Job>();

  constructor(parts: Update, heads: LoggedHeads) {
    this.#parts = parts;
    this.#heads = heads;
  }

  /** Yields for each call how many entries it brought, and how many the logs that it answered have now. */
  async *fetch(all: readonly WantedLog[]): AsyncGenerator<{ added: number; covered: number }, void> {
    const { server, source } = this.#parts;
    for (let at = 0; at < all.length; at += limits.backupLogsPerCall) {
      let jobs = all.slice(at, at + limits.backupLogsPerCall).map((wanted) => this.#jobOf(wanted));
      while (jobs.length > 0) {
        const ranges = rangesThatFit(
          answerable(jobs).map((job) => ({
            contextId: job.log.contextId,
            after: job.log.size,
            through: endOf(job),
          })),
        );
        const { pages } = await server.readBackupLogs({ nodeId: source.nodeId, ranges });
        const answered = jobs.splice(0, Math.max(1, pages.length));
        let entries = 0;
        for (const [index, job] of answered.entries()) entries += await this.#take(job, pages[index]);
        jobs = [...answered.filter((job) => job.log.size < endOf(job)), ...jobs];
        yield { added: entries, covered: answered.reduce((sum, { log }) => sum + Number(log.size), 0) };
      }
    }
  }

  /** Takes a run that is in the place already. Call {@link fetch} for its log afterwards. */
  reuse(wanted: WantedLog, run: BackupRun): void {
    const job = this.#jobOf(wanted);
    this.#begun.set(wanted.contextId, job);
    this.#extend(job, run);
  }

  #jobOf(wanted: WantedLog): Job {
    const { contextId, createdAtNs, lamport } = wanted;
    const begun = this.#begun.get(contextId);
    if (begun !== undefined) return begun;
    const log = this.#parts.logs.get(contextId) ?? create(SavedLogSchema, { contextId, createdAtNs });
    if (lamport > log.lamport) log.lamport = lamport;
    this.#parts.logs.set(contextId, log);
    return { wanted, log, open: new Map() };
  }

  async #take(job: Job, page: BackupPage | undefined): Promise<number> {
    const { hasher, writer } = this.#parts;
    const { log } = job;
    const isStuck = page?.run?.entries.length === 0 && log.size < endOf(job);
    if (page?.run?.contextId !== log.contextId || page.run.after !== log.size || isStuck)
      throw unusable(log, Number(log.size) + 1, "it was not sent");
    const { run, root, generation } = page;
    if (run.entries.length > 0) {
      this.#extend(job, run);
      await writer.add(run);
    }
    if (!sameBytes(rootOf(log, hasher), root))
      throw otherHistory(log.contextId, "its history is another one");
    log.generation = generation;
    return run.entries.length;
  }

  #extend(job: Job, run: BackupRun): void {
    const { log } = job;
    this.#judge(job, run);
    const grown = this.#heads.extend({ size: Number(log.size), subtrees: log.frontier }, run);
    log.size = BigInt(grown.size);
    log.frontier = grown.subtrees;
  }

  #judge({ log, open }: Job, run: BackupRun): void {
    const rows = rowsOf(run);
    const verdicts = judgeRows(log.contextId, rows, this.#parts.hasher);
    for (const [index, row] of rows.entries()) {
      const { problem, content } = verdicts[index] ?? {};
      if (problem !== undefined || content === undefined) throw unusable(log, row.sequence, problem);
      const { lamport, appendedAtNs, erased: mark, key } = content;
      if (lamport > log.lamport) log.lamport = lamport;
      if (appendedAtNs > log.appendedAtNs) log.appendedAtNs = appendedAtNs;
      if (mark !== undefined) {
        const known = open.get(mark.erasedAtNs) ?? [];
        if (known.every((one) => one.mark.recordSequence !== mark.recordSequence))
          open.set(mark.erasedAtNs, [...known, { sequence: row.sequence, mark }]);
      }
      const record = key === erasureKey ? erasureIn(row) : undefined;
      if (record === undefined) continue;
      this.erasures.set(log.contextId, (this.erasures.get(log.contextId) ?? new Set()).add(record));
      const left =
        open.get(record.erasedAtNs)?.filter((one) => !accountsFor(record, one.sequence, one.mark)) ?? [];
      if (left.length > 0) open.set(record.erasedAtNs, left);
      else open.delete(record.erasedAtNs);
    }
  }
}

function endOf({ wanted, log, open }: Job): bigint {
  return open.size > 0 && log.size >= wanted.size ? log.size + 1n : wanted.size;
}

/** Returns the first jobs: as many as are expected to fit in a response. */
function answerable(jobs: readonly Job[]): readonly Job[] {
  let expected = 0;
  return jobs.filter(({ wanted, log }) => {
    const fits = expected < limits.backupPageBytes;
    const bytesEach = entryBytes + Number(wanted.bytes / (wanted.size || 1n));
    expected += Math.max(0, Number(wanted.size - log.size)) * bytesEach;
    return fits;
  });
}

/** Yields each range with its page. The pages that do not fit in a response are asked for again. */
export async function* withPages<Range extends Pick<BackupRange, "contextId">>(
  server: BackupServer,
  nodeId: string,
  all: readonly Range[],
  rangesPerCall: number = limits.backupLogsPerCall,
): AsyncGenerator<[Range, BackupPage | undefined], void> {
  for (let at = 0; at < all.length;) {
    const ranges = rangesThatFit(all.slice(at, at + rangesPerCall));
    const { pages } = await server.readBackupLogs({ nodeId, ranges });
    const answered = all.slice(at, (at += Math.max(1, pages.length)));
    for (const [index, range] of answered.entries()) yield [range, pages[index]];
  }
}

/** Returns the first ranges: as many as fit in a request. */
function rangesThatFit<Range extends { readonly contextId: string }>(ranges: readonly Range[]): Range[] {
  let asked = 2 * rangeBytes;
  return ranges
    .slice(0, limits.backupLogsPerCall)
    .filter(({ contextId }) => (asked += rangeBytes + utf8Length(contextId)) <= limits.smallRequestBytesMax);
}

function unusable({ contextId }: SavedLog, sequence: number, problem = "it cannot be read"): Error {
  return new Error(
    `entry ${sequence} of ${logText(contextId)} is damaged on the server: ${problem}. The backup was not changed; run \`converge-ledger verify\``,
  );
}
