/**
 * One index that is derived from the entries of a store. `index-job.ts` keeps it up to date.
 *
 * @module
 */

import type { DerivedData } from "../../record/erasure/derived-data.ts";
import { type CommitOrder, DatabaseError, StoreError } from "../../record/ledger/store-port.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import type { IndexParts } from "./index-parts.ts";
import { type IndexEdit, ManifestWriter, VersionConflict } from "./manifest-writer.ts";
import { isCompatible, type Manifest, newManifest } from "./manifest.ts";
import { fitsOrder } from "./position-mark.ts";
import { RemovalsAhead } from "./removals-ahead.ts";
import { dropFrom, removeEntries } from "./segment-edits.ts";
import { editionOf, type SequenceRange } from "./segments.ts";

export interface IndexSnapshot {
  /** False if no server has ever written the index. */
  readonly exists: boolean;
  /** Undefined if there is none, or if it is damaged. */
  readonly stored: Manifest | undefined;
  /** `stored`, if this server can search it. */
  readonly usable: Manifest | undefined;
  readonly order: CommitOrder;
}

/** Methods reject with StoreError. */
export class DerivedIndex implements DerivedData {
  readonly parts: IndexParts;
  readonly writer: ManifestWriter;
  /** The monotonic time of the last question to the index on this server. */
  askedMs: number = -Infinity;
  readonly #removals: RemovalsAhead;
  readonly #erasures: (() => readonly SequenceRange[])[] = [];
  readonly #forgetSoon = singleFlight(() => this.#forgetWaiting());
  readonly #listeners = new Set<() => void>();

  constructor(parts: IndexParts) {
    this.parts = parts;
    this.writer = new ManifestWriter(parts);
    this.#removals = new RemovalsAhead(parts);
  }

  async snapshot(): Promise<IndexSnapshot> {
    const { store, definition } = this.parts;
    const { version, manifest: stored } = await this.writer.read();
    const order = await store.order();
    const isUsable =
      stored !== undefined && isCompatible(definition, stored.definition) && fitsOrder(stored, order);
    return { exists: version > 0, stored, usable: isUsable ? stored : undefined, order };
  }

  /** Calls `listener` when the index may have lost segments, until the returned function is called. */
  onSetback(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * The rows of the entries are tombstones already, so only work that began earlier can have their contents: stored segments are
   * rewritten, staged rows are swept, and the count of erasures makes the job check a batch that it has in memory. Calls that wait
   * share their rewrites.
   */
  forget(erased: () => readonly SequenceRange[]): Promise<void> {
    this.#erasures.push(erased);
    return this.#announced(this.#forgetSoon());
  }

  /** Takes a segment that could not be read. If the manifest still names it, it is damaged, and its entries are indexed again. */
  async unreadable(segment: number): Promise<void> {
    const { manifest } = await this.writer.read();
    if (manifest?.segments.some((info) => editionOf(info) === segment) === true)
      await this.#announced(this.writer.edit((edit) => dropFrom(edit, segment)));
  }

  /** Empties the index and gives it another fingerprint, unless it is no longer the build that `base` belongs to. */
  async rebuild(base: Manifest, fingerprint: string, reason: string): Promise<void> {
    const { name: index, random, log } = this.parts;
    await this.#announced(
      this.writer.edit(async (edit) => {
        if (edit.manifest?.seed !== base.seed) return;
        await edit.publish({ ...newManifest(base.definition, base.orderId, random), fingerprint });
        log.warn("an index is built again", { index, reason });
      }),
    );
  }

  #forgetWaiting(): Promise<void> {
    const calls = this.#erasures.splice(0);
    const work = async (edit: IndexEdit): Promise<void> => {
      const { manifest } = edit;
      if (manifest !== undefined && manifest.definition.patterns.length > 0) {
        await edit.publish({ ...manifest, erasures: manifest.erasures + 1 });
        const ranges = calls.flatMap((erased) => erased());
        if (manifest.segments.length > 0) await this.#remove(edit, manifest, ranges);
      }
      await edit.sweep();
    };
    return this.writer.edit(work, { takesTurn: true });
  }

  async #remove(edit: IndexEdit, manifest: Manifest, ranges: readonly SequenceRange[]): Promise<void> {
    const { name, definition, random, log } = this.parts;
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

  async #announced(work: Promise<unknown>): Promise<void> {
    try {
      await work;
    } finally {
      for (const listener of this.#listeners) listener();
    }
  }
}

/** The erasure itself cannot go on either, and is repeated. */
export function isOutage(error: unknown): boolean {
  return error instanceof DatabaseError || (error instanceof StoreError && error.failure !== "io");
}
