/**
 * Compares the new records of the log of logs with the contexts while those are fetched, because a restore refuses a backup in which
 * they disagree.
 *
 * @module
 */

import { logText } from "../copy/log-copier.ts";
import { type Frontier, type Hash, hashBytes } from "../../core/hasher.ts";
import type { BackupPage, BackupRun } from "../../gen/converge/ledger/v1/backup_pb.ts";
import { nodeLogId } from "../ledger/store-port.ts";
import { frontierRoot } from "../../core/merkle/frontier.ts";
import { type HeadRecord, parseHeadRecord } from "../../core/tlog/records.ts";
import { withPages } from "./log-fetcher.ts";
import { checkpointOf } from "./manifest.ts";
import type { Update } from "./take-backup.ts";

type LoggedParts = Pick<Update, "server" | "source" | "logs" | "hasher">;

/** The records of one context, in the newest generation that has any. */
interface Logged {
  readonly generation: number;
  greatest: number;
  /** Those beyond the earlier backup, and how many of them were compared. */
  readonly sizes: number[];
  readonly marks: number[];
  compared: number;
  /** The last one within the earlier backup. */
  within?: { readonly size: number; readonly mark: number };
  /** A size at which the context has another root. */
  differsAt?: number;
}

const rangesPerCall = 16;

export class LoggedHeads {
  readonly #parts: LoggedParts;
  readonly #contexts = new Map<string, Logged>();

  constructor(parts: LoggedParts) {
    this.#parts = parts;
  }

  /** Returns the frontier after a run. The runs of the log of logs come first. */
  extend(from: Frontier, { contextId, entries, contentHashes }: BackupRun): Frontier {
    const { hasher } = this.#parts;
    if (contextId === nodeLogId) for (const wire of entries) this.#note(parseHeadRecord(wire));
    const logged = this.#contexts.get(contextId);
    const end = from.size + entries.length;
    const offset = (size: number): number => hashBytes * (size - from.size);
    let grown = from;
    while (grown.size < end) {
      const size = Math.min(end, logged?.sizes[logged.compared] ?? end);
      grown = hasher.extend(grown, contentHashes.subarray(offset(grown.size), offset(size)), "rfc6962");
      for (; logged?.sizes[logged.compared] === size; logged.compared += 1)
        if (markOf(frontierRoot(grown, "rfc6962", hasher)) !== logged.marks[logged.compared])
          logged.differsAt ??= size;
    }
    return grown;
  }

  /** Call when all is fetched. Rejects if they disagree; returns the contexts that are gone for another reason than damage. */
  async check(): Promise<string[]> {
    const { server, logs, source } = this.#parts;
    const least = checkpointOf(source).generation;
    const lost: string[] = [];
    const open: [string, Logged][] = [];
    for (const [contextId, logged] of this.#contexts) {
      const log = logs.get(contextId);
      if (log === undefined) lost.push(contextId);
      const generation = Math.max(least, Number(log?.generation ?? 0));
      // A cluster may have lost it with a node.
      if (logged.generation < generation || (log === undefined && source.memberIds.length > 1)) continue;
      if (log === undefined || logged.within !== undefined) open.push([contextId, logged]);
      if (log === undefined) continue;
      if (logged.generation > generation)
        throw disagrees(contextId, `generation ${logged.generation}, and it is in ${generation}`);
      if (logged.greatest > log.size)
        throw disagrees(contextId, `${logged.greatest} entries, and it has ${log.size}`);
      if (logged.differsAt !== undefined) throw otherRoot(contextId, logged.differsAt);
    }
    // The server has shown that it has the history of the backup, so it can tell earlier roots.
    const ranges = open.map(([contextId, logged]) => ({
      contextId,
      after: BigInt(logged.within?.size ?? 0),
      logged,
    }));
    for await (const [{ contextId, logged }, page] of withPages(server, source.nodeId, ranges, rangesPerCall))
      checkAnswer(contextId, logged, page);
    return lost;
  }

  #note({ contextId, generation, size, root }: HeadRecord): void {
    let logged = this.#contexts.get(contextId);
    if (logged === undefined || logged.generation < generation) {
      logged = { generation, greatest: 0, sizes: [], marks: [], compared: 0 };
      this.#contexts.set(contextId, logged);
    }
    if (generation < logged.generation) return;
    if (size < logged.greatest) logged.differsAt ??= size;
    else if (size <= (this.#parts.logs.get(contextId)?.size ?? 0))
      logged.within = { size, mark: markOf(root) };
    else {
      logged.sizes.push(size);
      logged.marks.push(markOf(root));
    }
    logged.greatest = Math.max(logged.greatest, size);
  }
}

function checkAnswer(
  contextId: string,
  { generation, greatest, within }: Logged,
  page: BackupPage | undefined,
): void {
  if (page === undefined) throw new Error(`the server does not answer for ${logText(contextId)}`);
  if (within !== undefined && markOf(page.root) !== within.mark) throw otherRoot(contextId, within.size);
  // A former node of a cluster began a new generation of each context that it gave away.
  if (within === undefined && page.generation <= generation)
    throw disagrees(contextId, `${greatest} entries, and the context is not there`);
}

/** 48 bits of a root are enough to notice damage, and there may be millions of records. */
function markOf(root: Hash): number {
  return root.subarray(0, 6).reduce((mark, byte) => 256 * mark + byte, 0);
}

function otherRoot(contextId: string, size: number): Error {
  return disagrees(contextId, `another root for its first ${size} entries`);
}

function disagrees(contextId: string, what: string): Error {
  return new Error(
    `${logText(contextId)} is damaged on the server: the log of logs records ${what}. The backup was not changed; stop the server, and run \`converge-ledger verify\` with --data or --store`,
  );
}
