import type { Database } from "bun:sqlite";
import { isFull, sqliteCode } from "../sqlite-failure.ts";
import { ValueWriter } from "../values/value-writer.ts";
import type { Steps } from "../wipe/step-queue.ts";
import { BlockMover, type MoveAdmission } from "./block-mover.ts";
import { HeapPlacer } from "./heap-placer.ts";
import { HeapRemover } from "./heap-remover.ts";
import { HeapView } from "./heap-view.ts";
import { WiresWriter } from "./heap-wires.ts";
import { HeapWriter } from "./heap-writer.ts";
import { LogMerger } from "./log-merger.ts";
import { MergePasses } from "./merge-passes.ts";
import { repairPointers } from "./pointer-repair.ts";
import { type DamagedPointer, damagedPointerOf, stretchNumber } from "./pointers.ts";
import { repack } from "./repack.ts";
import { StretchWriter } from "./stretch-writer.ts";

/** Further damage is met again, and repaired then. */
const waitingRepairsMax = 1024;

/** The heap on the writer's connection. Methods throw what SQLite throws, and DamageError. */
export class WritableHeap {
  readonly view: HeapView;
  readonly writer: HeapWriter;
  readonly merger: LogMerger;
  readonly remover: HeapRemover;
  readonly placer: HeapPlacer;
  readonly passes: MergePasses;
  readonly values: ValueWriter;
  /** Set by whoever watches the room on the disk. */
  admitMove: MoveAdmission = () => true;
  readonly #db: Database;
  readonly #stretches: StretchWriter;
  readonly #mover: BlockMover;
  /** Logs with entries to move to `heap`, and the sequence that those follow. What a stop or a full disk leaves waits for `compact`. */
  readonly #unmoved = new Map<number, number>();
  #moving: Steps<void> | undefined;
  /** By log and stretch. */
  readonly #repairs = new Map<string, { readonly log: number; readonly steps: Steps<void> }>();

  constructor(db: Database, tailEntries: number) {
    this.#db = db;
    const heap = (this.view = new HeapView(db));
    heap.catchUp();
    const stretches = (this.#stretches = new StretchWriter(db, heap.pointers));
    const merger = (this.merger = new LogMerger(db, heap, stretches));
    const values = (this.values = new ValueWriter(db));
    this.writer = new HeapWriter(db, heap.tail, new WiresWriter(values));
    this.remover = new HeapRemover(db, heap, merger, stretches, values);
    const onDamage = (error: unknown): void => this.noteFailure(error);
    this.passes = new MergePasses(db, { heap, merger, stretches, tailEntries, onDamage });
    const placer = (this.placer = new HeapPlacer(db, this.writer, merger, stretches));
    const admit: MoveAdmission = (blocks, urgency) => this.admitMove(blocks, urgency);
    this.#mover = new BlockMover(db, {
      heap,
      merger,
      placer,
      writer: this.writer,
      passes: this.passes,
      admit,
    });
  }

  /** True while there are steps that do not wait for a quiet time. */
  get hasUrgentSteps(): boolean {
    return this.#repairs.size > 0 || this.#moving !== undefined;
  }

  /** Plans to move the entries of a log that follow `after` from `block` to `heap`. */
  planMove(log: number, after: number): void {
    this.#unmoved.set(log, Math.min(after, this.#unmoved.get(log) ?? after));
    this.#moving ??= this.#mover.move(this.#takeUnmoved(), "background");
  }

  /** Plans a repair if the cause of a failure is a damaged pointer. */
  noteFailure(error: unknown): void {
    const pointer = damagedPointerOf(error);
    if (pointer !== undefined) this.planRepair(pointer);
  }

  planRepair(pointer: DamagedPointer): void {
    const key = `${pointer.log} ${stretchNumber(pointer.sequence)}`;
    if (this.#repairs.has(key) || this.#repairs.size >= waitingRepairsMax) return;
    this.#repairs.set(key, {
      log: pointer.log,
      steps: repairPointers(this.#db, this.view, this.#stretches, pointer),
    });
  }

  /** Runs one step of a repair, or else of a move or a merge; false if none was left. Call it between transactions. */
  step(): boolean {
    const [repair] = this.#repairs;
    if (repair === undefined) return this.#stepMove() || this.passes.step();
    const [key, { log, steps }] = repair;
    if (steps.next().done !== true) return true;
    this.#repairs.delete(key);
    this.passes.retry(log);
    return true;
  }

  /** Ends when no digest has a hash of the key or id of an entry that was taken out before. */
  forgetRemoved(): Steps<void> {
    return this.passes.mergeThrough(this.remover.removedThrough);
  }

  /** Stores what the file holds in fewer rows, ahead of a rebuild. */
  repack(): Steps<void> {
    const { view: heap, merger, passes } = this;
    return repack(this.#db, { heap, merger, passes, stretches: this.#stretches, mover: this.#mover });
  }

  #stepMove(): boolean {
    const moving = this.#moving;
    if (moving === undefined) return false;
    this.#moving = undefined;
    try {
      if (moving.next().done !== true) this.#moving = moving;
    } catch (error) {
      if (!isFull(sqliteCode(error))) throw error;
    }
    return true;
  }

  *#takeUnmoved(): Generator<[log: number, after: number]> {
    for (const [log, after] of this.#unmoved) {
      this.#unmoved.delete(log);
      yield [log, after];
    }
  }
}
