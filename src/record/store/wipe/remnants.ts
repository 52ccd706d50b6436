/**
 * Clears what programs without `secure_delete` left outside the b-trees: on free pages, and at the end of overflow pages. Such a page
 * does not say what it is, so all references are followed first, and nothing is cleared unless each page has exactly one.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import { queryOnce, sqliteCode } from "../sqlite-failure.ts";
import type { PageFile } from "./page-file.ts";
import { zero } from "./unused-bytes.ts";

const pagesPerStep = 1024;

/**
 * Yields between steps, and returns false if the file is damaged. The write-ahead log of `writer` must be empty when it
 * begins. Throws what SQLite and the system throw.
 */
export function* clearRemnants(writer: Database, file: PageFile): Generator<undefined, boolean> {
  // While this transaction lasts no checkpoint changes the file. Commits collect in the write-ahead log.
  using snapshot = new Database(writer.filename, { readonly: true });
  snapshot.run("BEGIN");
  const uses = new PageUses(Number(queryOnce(snapshot, "PRAGMA page_count")[0]?.[0]));
  const trunks = readFreeList(file, uses);
  if (trunks === undefined) return false;
  // Before the next commit, which could take them into the log with their old bytes. Other free pages are not read when they are used.
  for (const [trunk, unused] of trunks) zeroEnd(file, trunk, unused);
  writer.run("PRAGMA shrink_memory");
  if (!(yield* readTrees(snapshot, uses))) return false;
  if (uses.unused.some((unused, page) => unused < 0 && page > 0 && page !== file.lockPage)) return false;
  let steps = 0;
  for (const [page, unused] of uses.unused.entries()) {
    if (unused <= 0) continue;
    zeroEnd(file, page, unused);
    if (++steps % pagesPerStep !== 0) continue;
    file.sync();
    yield;
  }
  file.sync();
  return true;
}

class PageUses {
  /** For each page, how many bytes at its end are unused; -1 while nothing refers to it. */
  readonly unused: Int32Array;

  constructor(count: number) {
    this.unused = new Int32Array(count + 1).fill(-1);
  }

  /** Returns false if there is no such page, or if it has another use. */
  claim(page: number, unused: number): boolean {
    const isFirst = page > 0 && this.unused[page] === -1;
    if (isFirst) this.unused[page] = unused;
    return isFirst;
  }
}

/** Returns the unused bytes of each [trunk page](https://www.sqlite.org/fileformat2.html#the_freelist), if the list adds up. */
function readFreeList(file: PageFile, uses: PageUses): Map<number, number> | undefined {
  const trunks = new Map<number, number>();
  const header = file.read(1);
  let left = header.readUInt32BE(36);
  for (let trunk = header.readUInt32BE(32); trunk !== 0;) {
    if (!uses.claim(trunk, 0)) return undefined;
    const page = file.read(trunk);
    const leaves = page.readUInt32BE(4);
    const end = 8 + 4 * leaves;
    if (end > page.length) return undefined;
    for (let at = 8; at < end; at += 4) if (!uses.claim(page.readUInt32BE(at), page.length)) return undefined;
    trunks.set(trunk, page.length - end);
    left -= 1 + leaves;
    trunk = page.readUInt32BE(0);
  }
  return left === 0 ? trunks : undefined;
}

/** Returns false if not all trees could be followed. */
function* readTrees(snapshot: Database, uses: PageUses): Generator<undefined, boolean> {
  using pages = snapshot.prepare<{ pageno: number; pagetype: string; unused: number }, []>(
    "SELECT pageno, pagetype, unused FROM dbstat",
  );
  let steps = 0;
  try {
    for (const { pageno, pagetype, unused } of pages.iterate()) {
      if (pagetype === "corrupted" || !uses.claim(pageno, pagetype === "overflow" ? unused : 0)) return false;
      if (++steps % pagesPerStep === 0) yield;
    }
    return true;
  } catch (error) {
    // Nothing is written here: SQLITE_FULL is for a reference beyond the highest possible page.
    if (/^SQLITE_(?:CORRUPT|FULL)/.test(sqliteCode(error))) return false;
    throw error;
  }
}

function zeroEnd(file: PageFile, number: number, unused: number): void {
  const page = file.read(number);
  if (zero(page, page.length - unused)) file.write(number, page);
}
