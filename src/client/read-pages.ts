import { ledgerEntry, type LedgerEntry } from "./entry.ts";
import { readFailure } from "./failure.ts";
import { beginsAgainAfter, isBehind } from "./replaced-history.ts";
import { type GetResponse, Read } from "../gen/converge/context/v1/context_pb.ts";

/** Which entries to read, and from which copy. */
export interface PageRange {
  /** Exclusive: the last sequence the caller has. 0, the default, is the beginning. */
  readonly after?: bigint;
  /** Exclusive: only entries below this sequence; 0, the default, is no bound. */
  readonly before?: bigint;
  /** The newest entries first. */
  readonly newestFirst?: boolean;
  /** At most this many entries; all unless given. */
  readonly limit?: number;
  /** Only entries with this key. */
  readonly key?: string;
  /** `any`: any node that stores the context may answer, not only its leader (`home`, which is the default). */
  readonly read?: "home" | "any";
  /** Wait until the context has this sequence. Unless given, the last one that this client was acknowledged. */
  readonly minSequence?: bigint;
  /**
   * Called if the history is replaced while it is read, as by a restore from an older copy: entries after `sequence` follow as they
   * are now, also where others were read before. Without it, and with `newestFirst`, the read fails then with HISTORY_REPLACED.
   */
  readonly onReset?: (sequence: bigint) => void;
}

/** What one call asks for. */
export interface PageRequest {
  readonly key: string;
  readonly afterSequence: bigint;
  readonly resumeToken: Uint8Array;
  readonly limit: number;
  readonly maxBytes: number;
  readonly minSequence: bigint;
  readonly read: Read;
  readonly newestFirst?: boolean;
  readonly beforeSequence?: bigint;
}

const none = new Uint8Array(0);
export const pageBytes = 4 * 1024 * 1024;

/** Reads entries in order, one page at a time. */
export async function* readPages(
  contextId: string,
  { after = 0n, before = 0n, limit, key = "", read: copy = "home", minSequence = 0n, onReset }: PageRange,
  get: (request: PageRequest) => Promise<GetResponse>,
): AsyncGenerator<LedgerEntry, void> {
  let cursor: Pick<PageRequest, "afterSequence" | "resumeToken"> = {
    afterSequence: after,
    resumeToken: none,
  };
  let left = limit ?? Infinity;
  const fixed = { key, maxBytes: pageBytes, minSequence, beforeSequence: before };
  let read = copy === "any" ? Read.ANY : Read.UNSPECIFIED;
  while (left > 0) {
    const pageLimit = left === Infinity ? 0 : Math.min(left, 2 ** 32 - 1);
    let page: GetResponse;
    try {
      page = await get({ ...fixed, ...cursor, read, limit: pageLimit });
    } catch (error) {
      const failure = readFailure(error);
      const again = beginsAgainAfter(failure);
      if (read === Read.ANY && isBehind(failure)) read = Read.UNSPECIFIED;
      else if (again === undefined || onReset === undefined) throw error;
      else {
        // What is left out before `after` stays out.
        const afterSequence = again > after ? again : after;
        cursor = { afterSequence, resumeToken: none };
        onReset(afterSequence);
      }
      continue;
    }
    for (const entry of page.entries) yield ledgerEntry(entry, contextId);
    if (!page.more) return;
    left -= page.entries.length;
    cursor = { afterSequence: after, resumeToken: page.resumeToken };
  }
}
