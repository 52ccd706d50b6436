/**
 * What `backup`, `restore` and `removals` have in common.
 *
 * @module
 */

import type { BackupServer, BackupSummary, Progress, Waiting } from "../record/backup/backup-tools.ts";
import { isPostgresUrl } from "../core/postgres-url.ts";
import type { CliIo } from "./cli-io.ts";
import { Ended, interruptedExitCode, UsageError } from "./errors.ts";
import { collect } from "./options.ts";
import { PhaseProgress } from "./progress.ts";
import { type Target, withSession } from "./session.ts";
import { countText, escapePaths } from "./text.ts";
import type { Tools } from "./tools.ts";

/** Throws UsageError for a mistyped address, which must not become a directory. */
export function checkPlace(place: string): void {
  if (place.trim() !== "" && place !== "-" && (place.startsWith("s3://") || !/:\/\/|^\s*s3:/i.test(place)))
    return;
  throw new UsageError("the place of a backup is a directory or s3://BUCKET/PREFIX");
}

/** Throws UsageError for a mistyped address. */
export function checkRemovalSource(address: string): void {
  const isPath = address.trim() !== "" && address !== "-" && !address.includes("://");
  if (isPath || address.startsWith("s3://") || isPostgresUrl(address)) return;
  throw new UsageError(
    'a source of removals is a data directory, a postgres:// address, a backup or a file; for a running server, save the output of "converge-ledger removals --url URL"',
  );
}

export async function withServer<T>(
  io: CliIo,
  target: Target,
  work: (server: BackupServer) => Promise<T>,
): Promise<T> {
  const { backupServer } = await import("./backup-server.ts");
  return await withSession(io, {}, ({ signal }) => work(backupServer(target, signal)), target);
}

export const trustOption = {
  "--key <VKEY>": {
    help: 'accept only a backup that this key signed, as "converge-ledger key" prints it, or a file of such; may be repeated',
    parse: collect,
  },
} as const;

export async function trustedKeys(values: readonly string[] | undefined, tools: Tools): Promise<string[]> {
  if (values === undefined) return [];
  return await (await import("./verify-files.ts")).readKeyOptions(values, await tools.loadHasher());
}

/** Shows the progress of `work`, and its waits. An interrupt ends it at its next step or in a wait, so that it cleans up. */
export async function withProgress<T>(
  io: CliIo,
  json: boolean,
  work: (progress: Progress, waiting: Waiting) => Promise<T>,
): Promise<T> {
  await using bar = new PhaseProgress(io.stderr, json);
  const interrupted = new AbortController();
  const forget = io.onInterrupt(() => interrupted.abort(new Ended(interruptedExitCode)));
  const { signal } = interrupted;
  const progress: Progress = (phase, done, total) => {
    signal.throwIfAborted();
    return bar.tell(phase, done, total);
  };
  const notice = (message: string): void => {
    bar
      .clear()
      .then(() => tellNotice(io, json, "waiting", message))
      .catch(() => {});
  };
  try {
    return await work(progress, { signal, notice });
  } finally {
    forget();
  }
}

export function summaryCells(
  place: string,
  outcome: string,
  { takenAt, contexts, entries }: BackupSummary,
): string[] {
  return [
    escapePaths(place),
    outcome,
    takenAt,
    countText(contexts, "context", "contexts"),
    countText(entries),
  ];
}

export function lostLines({ lostContexts }: BackupSummary): string[] {
  return lostContexts.map(
    (id) => `lost before this backup, and only named in its log of logs: context ${id}`,
  );
}

export function tell(io: CliIo, ...lines: readonly string[]): Promise<void> {
  return io.stderr.write(lines.map((line) => `${escapePaths(line)}\n`).join(""));
}

export function tellNotice(io: CliIo, json: boolean, notice: string, message: string): Promise<void> {
  return json ? io.stderr.write(`${JSON.stringify({ notice, message })}\n`) : tell(io, message);
}
