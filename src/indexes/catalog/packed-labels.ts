/**
 * The stored form of the labels of steps. A row has each label once, in a table, and a step whose labels differ from those of the
 * step before has their positions in it. Both are sections, so a question without labels passes over them.
 *
 * @module
 */

import type { Labels } from "../../core/labels.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { type Packer, Unpacker } from "./packing.ts";

/** Returns a function that packs one change of the labels. Its first call packs the table too. */
export function labelPacker(packer: Packer, steps: readonly StepRow[]): (labels: Labels | undefined) => void {
  let positions: Map<string, number> | undefined;
  return (labels = []) => {
    if (positions === undefined) {
      const table = [...new Set([...new Set(steps.map((step) => step.labels ?? []))].flat())];
      positions = new Map(table.map((label, position) => [label, position]));
      packer.section((section) => section.texts(table));
    }
    packer.section((section) => {
      section.varint(labels.length);
      for (const label of labels) section.varint(positions?.get(label) ?? 0);
    });
  };
}

/** Decodes the labels of one row at their first use. */
export class PackedLabels {
  readonly #unpacker = new Unpacker(new Uint8Array(0), 0);
  readonly #table: string[] = [];
  #tableAt = -1;
  #isDecoded = false;
  #lastAt = -1;
  #last: Labels | undefined;

  /** Keeps the memory of the table for the next row. */
  clear(): void {
    this.#tableAt = -1;
  }

  /** Passes over one change, and returns the argument of `at`. */
  skip(unpacker: Unpacker): number {
    if (this.#tableAt < 0) {
      this.#unpacker.bytes = unpacker.bytes;
      this.#tableAt = unpacker.skipSection();
      this.#isDecoded = false;
      this.#lastAt = -1;
    }
    return unpacker.skipSection();
  }

  /** Consecutive steps with the same labels get the same array. */
  at(offset: number): Labels | undefined {
    if (offset === this.#lastAt) return this.#last;
    if (!this.#isDecoded) this.#decodeTable();
    const unpacker = this.#unpacker;
    unpacker.at = offset;
    const labels: string[] = [];
    for (let left = unpacker.varint(); left > 0; left -= 1) labels.push(this.#table[unpacker.varint()] ?? "");
    this.#lastAt = offset;
    this.#last = labels.length === 0 ? undefined : labels;
    return this.#last;
  }

  #decodeTable(): void {
    const unpacker = this.#unpacker;
    unpacker.at = this.#tableAt;
    for (let position = 0, count = unpacker.varint(); position < count; position += 1)
      this.#table[position] = unpacker.name();
    this.#isDecoded = true;
  }
}
