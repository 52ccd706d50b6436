import type { Database } from "bun:sqlite";
import { HeapReader } from "./heap-reader.ts";
import { WiresReader } from "./heap-wires.ts";
import { LogPointers } from "./log-pointers.ts";
import { Tail } from "./tail.ts";
import { TailLoader } from "./tail-loader.ts";

/** The heap as one connection sees it. Each has a tail of its own, made from the file alone. */
export class HeapView {
  readonly tail = new Tail();
  readonly pointers: LogPointers;
  readonly reader: HeapReader;
  readonly wires: WiresReader;
  readonly #loader: TailLoader;

  constructor(db: Database) {
    this.wires = new WiresReader(db);
    this.#loader = new TailLoader(db, this.tail, this.wires);
    this.pointers = new LogPointers(db, this.tail);
    this.reader = new HeapReader(db, this.tail, this.pointers, this.wires);
  }

  /** Brings the tail to the snapshot of the current transaction. Throws what SQLite throws, and DamageError. */
  catchUp(): void {
    this.#loader.catchUp();
  }
}
