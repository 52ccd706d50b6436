/**
 * Wiping and compacting the ledger file, on the writer's thread and in steps between which commits run. `docs/storage.md` says why
 * this is complete and safe.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { fsyncSync } from "node:fs";
import { type Compacted, StoreError } from "../../ledger/store-port.ts";
import type { CommitWriter } from "../commit-writer.ts";
import { fileBytes } from "../data-directory.ts";
import { queryOnce } from "../sqlite-failure.ts";
import type { WriteAheadLog } from "../write-ahead-log.ts";
import { type Descriptors, PageFile } from "./page-file.ts";
import { damagedFileRemedy, rebuildFile, requireIntact } from "./rebuild-file.ts";
import { clearRemnants } from "./remnants.ts";
import type { Steps } from "./step-queue.ts";
import { certainPagesMax, hasTreeKind, zeroUnused } from "./unused-bytes.ts";
import { WrittenPages } from "./written-pages.ts";

/** A step looks at `min` pages more than commits have written since the last one. */
const pagesPerStep = { min: 1024, max: 16_384 };
/** How a reader that is in the way is waited for: 5 s in all. Commits wait with it for `waitMs`. */
const patience = { tries: 40, waitMs: 25, pauseMs: 100 };
/** After each step, the wipe ahead rests `factor` times as long as that took, within these bounds. */
const restAhead = { firstMs: 500, minMs: 100, maxMs: 1000, factor: 9 };

/** One job at a time, beside `wipeAhead`. Steps throw StoreError, and what SQLite and the system throw. */
export class Wiper {
  readonly #db: Database;
  readonly #writer: CommitWriter;
  readonly #wal: WriteAheadLog;
  /** Undefined until a wipe begins, so that a ledger that erases nothing pays nothing. */
  #written: WrittenPages | undefined;
  /** True if remnants could not be cleared; it is not tried again on the same pages. */
  #isDamaged = false;
  /** True once a wipe or a compaction has begun. */
  #wasAsked = false;

  constructor({ db, writer, wal }: { db: Database; writer: CommitWriter; wal: WriteAheadLog }) {
    this.#db = db;
    this.#writer = writer;
    this.#wal = wal;
  }

  *wipe(descriptors: Descriptors): Steps<void> {
    this.#wasAsked = true;
    const file = new PageFile(descriptors.ledger);
    const written = this.#trackWrites(descriptors);
    yield* this.#discardLeftovers();
    yield* this.#writer.heap.forgetRemoved();
    if (
      !this.#isDamaged &&
      Number(queryOnce(this.#db, "SELECT has_remnants FROM erasure_state")[0]?.[0]) === 1
    ) {
      yield* this.#drain("TRUNCATE");
      if (yield* clearRemnants(this.#db, file)) this.#forgetRemnants();
      else this.#isDamaged = true;
    }
    const passedOver = new Set<number>();
    try {
      yield* this.#zeroTrees(file, written, passedOver);
    } finally {
      for (const page of passedOver) written.add(page);
    }
    yield* this.#drain("TRUNCATE");
    fsyncSync(descriptors.wal);
    if (!this.#isDamaged && passedOver.size === 0) return;
    const [why, remedy] =
      file.count() < certainPagesMax
        ? ["are damaged", damagedFileRemedy]
        : ["cannot be told from payloads in a file of this size", '"compact" rebuilds them'];
    throw new StoreError(
      "io",
      `Cannot wipe all of the ledger file: some pages ${why}, and may still hold erased bytes; ${remedy}`,
    );
  }

  /**
   * Goes over the file once, with rests, so that the first wipe finds few pages left. It promises nothing and never throws: that wipe
   * ends it, and takes the pages that it has not reached, could not clean, or that were written since.
   */
  *wipeAhead(descriptors: Descriptors): Steps<void> {
    yield restAhead.firstMs;
    try {
      for (let after: number | undefined = 0; after !== undefined && !this.#wasAsked;) {
        const beganMs = performance.now();
        after = this.#zeroAhead(descriptors, after);
        const restMs = restAhead.factor * (performance.now() - beganMs);
        yield Math.min(restAhead.maxMs, Math.max(restAhead.minMs, restMs));
      }
    } catch {
      // Pages may count as clean that are not. The next wipe reads all, and reports the failure if it lasts.
      this.#written?.loseTrack();
    }
  }

  *compact(): Steps<Compacted> {
    this.#wasAsked = true;
    requireIntact(this.#db);
    yield* this.#discardLeftovers();
    yield* this.#writer.heap.forgetRemoved();
    yield* this.#writer.heap.repack();
    yield* this.#drain("TRUNCATE");
    const bytesBefore = fileBytes(this.#db.filename) ?? 0;
    rebuildFile(this.#db);
    this.#forgetRemnants();
    yield;
    yield* this.#drain("TRUNCATE");
    return { bytesBefore, bytesAfter: fileBytes(this.#db.filename) ?? 0 };
  }

  #trackWrites({ walIndex }: Descriptors): WrittenPages {
    const written = (this.#written ??= new WrittenPages(walIndex));
    this.#wal.onUse = this.#writer.heap.passes.beforeTransaction = () => written.note();
    return written;
  }

  /** Cleans some pages after `after`, unless a reader is in the way. Returns the page to go on after; undefined at the end. */
  #zeroAhead(descriptors: Descriptors, after: number): number | undefined {
    const written = this.#trackWrites(descriptors);
    if (!this.#wal.drain("FULL")) return after;
    const file = new PageFile(descriptors.ledger);
    const count = file.count();
    written.refresh(count);
    const last = Math.min(count, after + pagesPerStep.min);
    // A commit that writes old bytes back from the cache of pages also marks their page again.
    for (let number = after + 1; number <= last; number += 1)
      if (zeroPage(file, number, count)) written.delete(number);
    file.sync();
    return last < count ? last : undefined;
  }

  *#discardLeftovers(): Steps<void> {
    this.#writer.adoptLeftovers();
    while (this.#writer.discardOrphans()) yield;
  }

  /** Ends with a step after which no page is left: a commit may carry unused bytes from one page to another. */
  *#zeroTrees(file: PageFile, written: WrittenPages, passedOver: Set<number>): Steps<void> {
    for (let left = Infinity, number = 0; ;) {
      yield* this.#drain("FULL");
      const count = file.count();
      written.refresh(count);
      const share = Math.min(pagesPerStep.max, pagesPerStep.min + Math.max(0, written.size - left));
      for (let taken = 0; taken < share && written.size > 0; taken += 1) {
        number = written.take(number);
        passedOver.add(number);
        if (zeroPage(file, number, count)) passedOver.delete(number);
      }
      file.sync();
      if (written.size === 0) break;
      left = written.size;
      yield;
    }
    // Or the next commit would write the old bytes back.
    this.#db.run("PRAGMA shrink_memory");
  }

  /** Ends, without a pause after it, when the ledger file has all commits. */
  *#drain(mode: "FULL" | "TRUNCATE"): Steps<void> {
    for (let tries = 0; tries < patience.tries; tries += 1) {
      if (this.#wal.drain(mode, patience.waitMs)) return;
      yield patience.pauseMs;
    }
    throw new StoreError(
      "io",
      "Cannot empty the write-ahead log: another program reads ledger.db in a long transaction; end that program, and try again",
    );
  }

  #forgetRemnants(): void {
    this.#db.run("UPDATE erasure_state SET has_remnants = 0");
    this.#isDamaged = false;
  }
}

/** Returns false if the page may have unused bytes that are not zero. */
function zeroPage(file: PageFile, number: number, count: number): boolean {
  // Page 1 has only the schema.
  if (number <= 1 || number > count || number === file.lockPage) return true;
  const page = file.read(number);
  if (!hasTreeKind(page)) return true;
  const mayBeOverflow = page.readUInt32BE(0) <= count;
  const outcome = zeroUnused(page);
  if (mayBeOverflow) return outcome !== "changed";
  if (outcome === "changed") file.write(number, page);
  return outcome !== "unsound";
}
