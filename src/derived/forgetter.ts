/**
 * Takes erased entries out of an index. Their rows are tombstones already, so only work that began earlier can have their contents:
 * stored segments are rewritten, staged rows are swept, and the count of erasures makes the job check a batch that it has in memory.
 *
 * @module
 */

import { DatabaseError, StoreError } from "../ledger/store-port.ts";
import { singleFlight } from "../tasks/serial.ts";
import type { IndexParts } from "./index-parts.ts";
import { type IndexEdit, type ManifestWriter, VersionConflict } from "./manifest-writer.ts";
import { type Manifest, newManifest } from "./manifest.ts";
import { RemovalsAhead } from "./removals-ahead.ts";
import { removeEntries } from "./segment-edits.ts";
import type { SequenceRange } from "./segments.ts";

export class Forgetter {
  readonly #parts: IndexParts;
  readonly #writer: ManifestWriter;
  readonly #removals: RemovalsAhead;
  readonly #waiting: (() => readonly SequenceRange[])[] = [];
  readonly #run = singleFlight(() => this.#forgetWaiting());

  constructor(parts: IndexParts, writer: ManifestWriter) {
    this.#parts = parts;
    this.#writer = writer;
    this.#removals = new RemovalsAhead(parts);
  }

  /** As `DerivedData.forget`. Calls that wait share their rewrites. */
  forget(erased: () => readonly SequenceRange[]): Promise<void> {
    this.#waiting.push(erased);
    return this.#run();
  }

  #forgetWaiting(): Promise<void> {
    const calls = this.#waiting.splice(0);
    const work = async (edit: IndexEdit): Promise<void> => {
      const { manifest } = edit;
      if (manifest !== undefined && manifest.definition.patterns.length > 0) {
        await edit.publish({ ...manifest, erasures: manifest.erasures + 1 });
        const ranges = calls.flatMap((erased) => erased());
        if (manifest.segments.length > 0) await this.#remove(edit, manifest, ranges);
      }
      await edit.sweep();
    };
    return this.#writer.edit(work, { takesTurn: true });
  }

  async #remove(edit: IndexEdit, manifest: Manifest, ranges: readonly SequenceRange[]): Promise<void> {
    const { name, definition, random, log } = this.#parts;
    try {
      if (manifest.definition.format !== definition.format) throw new Error("the index has another format");
      const removed = await this.#removals.of(manifest, new Set(ranges.map(({ contextId }) => contextId)));
      await removeEntries(edit, [...ranges.filter(({ from, through }) => from <= through), ...removed]);
    } catch (error) {
      if (error instanceof VersionConflict || isOutage(error)) throw error;
      await edit.publish(newManifest(manifest.definition, manifest.orderId, random));
      log.warn("an index is built again, because an erasure could not rewrite it", { index: name, error });
    }
  }
}

/** The erasure itself cannot go on either, and is repeated. */
function isOutage(error: unknown): boolean {
  return error instanceof DatabaseError || (error instanceof StoreError && error.failure !== "io");
}
