import { encodeResumeToken } from "../core/cursor.ts";
import { type GetResponse, Read } from "../gen/converge/context/v1/context_pb.ts";
import { ledgerEntry, type LedgerEntry } from "./entry.ts";
import { readFailure } from "./failure.ts";
import { pageBytes, type PageRange, type PageRequest } from "./read-pages.ts";
import { isBehind } from "./replaced-history.ts";

/**
 * Reads entries, the newest first, one page at a time. Fails with HISTORY_REPLACED if the entries before a page are not those that
 * were read any more.
 */
export async function* readNewest(
  contextId: string,
  range: PageRange,
  get: (request: PageRequest) => Promise<GetResponse>,
): AsyncGenerator<LedgerEntry, void> {
  const { after = 0n, limit = Infinity, key = "", minSequence = 0n } = range;
  const read = range.read === "any" ? Read.ANY : Read.UNSPECIFIED;
  const fixed = { key, minSequence, read, afterSequence: after, resumeToken: new Uint8Array(0) };
  let { before = 0n } = range;
  let from: LedgerEntry | undefined;
  for (let left = limit; left > 0;) {
    const bounds = { limit: left === Infinity ? 0 : Math.min(left, 2 ** 32 - 1), maxBytes: pageBytes };
    const page = await get({ ...fixed, ...bounds, newestFirst: true, beforeSequence: before });
    const entries = page.entries.map((entry) => ledgerEntry(entry, contextId));
    // The page is of the history that the entries before it are of, if their cursor is still good after it was read.
    if (from !== undefined) await checkCursor(from, { ...fixed, beforeSequence: before + 1n }, get);
    yield* entries;
    const last = entries.at(-1);
    if (last === undefined || !page.more) return;
    left -= entries.length;
    before = last.sequence;
    from = last;
  }
}

/** Throws HISTORY_REPLACED if the context does not have an entry any more. */
async function checkCursor(
  { sequence, contentHash }: LedgerEntry,
  range: Omit<PageRequest, "limit" | "maxBytes">,
  get: (request: PageRequest) => Promise<GetResponse>,
): Promise<void> {
  try {
    const resumeToken = encodeResumeToken(Number(sequence), contentHash);
    await get({ ...range, resumeToken, limit: 1, maxBytes: 1 });
  } catch (error) {
    if (!isBehind(readFailure(error))) throw error;
  }
}
