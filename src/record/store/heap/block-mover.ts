/**
 * Moves the entries of contexts from `block` to `heap`, where they are compressed. It changes nothing that a reader sees, so a step that
 * is lost, or given up because of damage, does no harm.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import type { NewRow } from "../../ledger/store-port.ts";
import { BlockIds } from "../entries/block-ids.ts";
import { BlockWriter, type Change, type Range } from "../entries/block-writer.ts";
import type { Block } from "../entries/frame.ts";
import { toBlocks } from "../entries/packed-blocks.ts";
import { unlessDamaged } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import type { Steps } from "../wipe/step-queue.ts";
import type { HeapPlacer } from "./heap-placer.ts";
import type { HeapView } from "./heap-view.ts";
import type { HeapWriter } from "./heap-writer.ts";
import type { LogMerger } from "./log-merger.ts";
import type { MergePasses } from "./merge-passes.ts";
import { rowFitsHeap } from "./plain-append.ts";

/** `compact` is asked for to make room, so only its moves may use the reserve of the disk. */
export type MoveUrgency = "background" | "compact";

/** Tells if the disk has room to move these blocks to `heap`. Called between transactions. */
export type MoveAdmission = (blocks: readonly Block[], urgency: MoveUrgency) => boolean;

interface MoverParts {
  readonly heap: HeapView;
  readonly writer: HeapWriter;
  readonly merger: LogMerger;
  readonly placer: HeapPlacer;
  readonly passes: MergePasses;
  readonly admit: MoveAdmission;
}

/** Commits wait for a step. An entry and a transaction count as the bytes that take about as long. */
const cost = { stepMax: 1024 * 1024, entry: 512, transaction: 32 * 1024 };

/** Run its steps between transactions. They throw what SQLite throws. */
export class BlockMover {
  readonly #parts: MoverParts;
  readonly #blocks: BlockWriter;
  readonly #ids: BlockIds;
  readonly #sql: Statements<typeof texts>;

  constructor(db: Database, parts: MoverParts) {
    this.#parts = parts;
    this.#blocks = new BlockWriter(db);
    this.#ids = new BlockIds(db);
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Moves the entries of all contexts. */
  moveAll(): Steps<void> {
    return this.move(this.#logsWithBlocks(), "compact");
  }

  /** Moves the entries of each log that follow `after`, as far as its head covers them and the disk has room. */
  *move(logs: Iterable<readonly [log: number, after: number]>, urgency: MoveUrgency): Steps<void> {
    let spent = 0;
    for (const [log, start] of logs) {
      for (let after: number | undefined = start; after !== undefined;) {
        const piece = this.#nextPiece(log, after);
        after = piece !== undefined && this.#movePiece(piece, urgency) ? piece.through : undefined;
        spent += piece?.cost ?? cost.entry;
        if (spent < cost.stepMax) continue;
        spent = 0;
        yield;
      }
    }
  }

  *#logsWithBlocks(): Generator<[log: number, after: number]> {
    const next = (log: number): number | null => this.#sql.nextLog.values(log)[0]?.[0] as number | null;
    for (let log = next(-1); log !== null; log = next(log)) yield [log, 0];
  }

  #nextPiece(log: number, after: number): (Range & { readonly cost: number }) | undefined {
    const { heap, passes } = this.#parts;
    if (passes.isStuck(log)) return undefined;
    const piece = { log, after, through: after, cost: cost.transaction };
    const sizes = unlessDamaged(() =>
      this.#sql.sizes.values(log, after, heap.pointers.stateOf(log)?.latest ?? 0),
    );
    for (const [last = 0, count = 0, bytes = 0] of (sizes ?? []) as number[][]) {
      piece.through = last;
      piece.cost += bytes + count * cost.entry;
      if (piece.cost >= cost.stepMax) break;
    }
    return piece.through > after ? piece : undefined;
  }

  /** Returns false if the disk has no room for it. */
  #movePiece(range: Range, urgency: MoveUrgency): boolean {
    const { writer, merger, placer, passes, admit } = this.#parts;
    const rows = unlessDamaged(() => this.#movableRows(range)) ?? [];
    if (rows.length === 0) return true;
    const blocks = toBlocks(rows, "heap");
    if (!admit(blocks, urgency)) return false;
    const moved = new Set(rows.map(({ sequence }) => sequence));
    let isMoved = false;
    try {
      isMoved = passes.attempt(() => {
        // A merge may need the hashes of these entries for the frontier.
        merger.settle(range.log);
        this.#blocks.rewrite(range, (row) => (moved.has(row.sequence) ? undefined : row), "throw");
        placer.place(range.log, blocks);
        placer.noteIfAllPlaced(range.log);
        writer.writeDigest();
      });
    } finally {
      if (isMoved) writer.committed();
      else writer.rolledBack();
    }
    return true;
  }

  /** Writes nothing, because it changes no row. */
  #movableRows(range: Range): NewRow[] {
    const rows: NewRow[] = [];
    const note: Change = (row) => {
      // If its id is damaged, only `block_id` still keeps a retry from being stored twice.
      if (rowFitsHeap(row) && !this.#ids.isMisplaced(row)) rows.push(row);
      return row;
    };
    this.#blocks.rewrite(range, note, "throw");
    return rows;
  }
}

const texts = {
  nextLog: "SELECT min(log) FROM block WHERE log > ?",
  sizes: `SELECT last, count, length(wires) FROM block WHERE log = +? AND last > ? AND last <= ? ORDER BY last LIMIT 256`,
};
