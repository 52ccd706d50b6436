/**
 * Appends blocks to `heap`, and writes the digest of each commit.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { seal } from "../checksum.ts";
import { type Block, lastOf } from "../entries/frame.ts";
import { idSeedOf } from "../entries/stored-block.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { DigestBuilder, field, type HeadValues } from "./digest.ts";
import type { WiresWriter } from "./heap-wires.ts";
import { pointerBytes } from "./pointers.ts";
import type { Tail, TailSize } from "./tail.ts";

const noHead: HeadValues = { bytes: 0, lamport: 0n, appendedAtNs: 0n };

/** Works within the caller's transaction, whose end must be told. Throws what SQLite throws. */
export class HeapWriter {
  /** Set while only compressed blocks fit on the disk. New shared values can take many times that room. */
  isRoomShort = false;
  readonly #tail: Tail;
  readonly #seed: number;
  readonly #sql: Statements<typeof texts>;
  readonly #digest = new DigestBuilder();
  readonly #scratch = new DigestBuilder();
  readonly #wires: WiresWriter;
  /** Positions that the digest under way has taken. */
  #taken = 0;
  /** Set while the tail has a digest that is not committed. */
  #before: TailSize | undefined;

  constructor(db: Database, tail: Tail, wires: WiresWriter) {
    this.#wires = wires;
    this.#tail = tail;
    this.#seed = idSeedOf(db);
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Takes the blocks that one commit appends to a log, and the head after them. */
  append(run: readonly Block[], head: HeadValues, mayShare: boolean): void {
    for (const block of run)
      this.#digest.addBlock(block, this.#insertBlock(block, head, mayShare), head, this.#seed);
  }

  /** Takes blocks that get no record in the digest, and returns their packed pointers. */
  insert(run: readonly Block[]): Uint8Array {
    const pointers = run.map((block) => {
      this.#scratch.clear();
      this.#scratch.addBlock(block, this.#insertBlock(block, noHead, true), noHead, this.#seed);
      return this.#scratch.records.slice(field.pointers, field.pointers + pointerBytes * block.count);
    });
    return Bun.concatArrayBuffers(pointers, Infinity, true);
  }

  /** The newest position that was taken. */
  get position(): number {
    return this.#tail.end + this.#taken;
  }

  /** Notes that the log of logs has a leaf of this size. */
  mark(log: number, size: number): void {
    this.#digest.addMark(log, this.#nextPosition(), size);
  }

  /** Writes the digest of the blocks and marks so far. The rest of the transaction sees them. */
  writeDigest(): void {
    if (this.#taken === 0) return;
    const tail = this.#tail;
    const { position } = this;
    this.#sql.insertDigest.run(position, this.#digest.finish(tail.end, position));
    this.#before ??= tail.size;
    tail.add(position, this.#digest.records);
    this.#clear();
  }

  committed(): void {
    this.#before = undefined;
  }

  rolledBack(): void {
    if (this.#before !== undefined) this.#tail.cutBack(this.#before);
    this.#before = undefined;
    this.#clear();
  }

  /** Returns its position. */
  #insertBlock(block: Block, head: HeadValues, mayShare: boolean): number {
    const { log, count, key, frame, hashes, wires } = block;
    const position = this.#nextPosition();
    const last = lastOf(block);
    const packed = this.#wires.pack(block, position, mayShare && !this.isRoomShort);
    seal(frame, last);
    this.#sql.insertBlock.run(
      position,
      log,
      last,
      count,
      head.lamport,
      head.appendedAtNs,
      head.bytes,
      packed === undefined ? null : wires.length,
      key,
      frame,
      hashes,
      packed ?? wires,
    );
    return position;
  }

  #nextPosition(): number {
    this.#taken += 1;
    return this.position;
  }

  #clear(): void {
    this.#taken = 0;
    this.#digest.clear();
  }
}

const texts = {
  insertBlock: `INSERT INTO heap (position, log, last, count, lamport, appended_at_ns, bytes, plain_bytes, key, frame, hashes, wires)
       VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  insertDigest: "INSERT INTO digest (position, records) VALUES (?, ?)",
};
