/**
 * All writes to one index. Within a server they run one after the other. Between servers the version of the manifest decides, and a
 * turn that is noted in the manifest keeps a server that writes without pause from starving another.
 *
 * @module
 */

import { assert } from "../../core/assert.ts";
import { type Inheritance, NoRoomError } from "../../record/ledger/store-port.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import type { IndexParts } from "./index-parts.ts";
import type { StagePurpose } from "../../record/store/index-store.ts";
import { decodeManifest, encodeManifest, type Manifest, randomId, type StoredSegment } from "./manifest.ts";
import { inherited } from "./position-mark.ts";
import { type BuiltSegment, editionOf, type SegmentPatch } from "./segments.ts";

/** Another server has published first. */
export class VersionConflict extends Error {
  override readonly name = "VersionConflict";
}

/** The wait for another server's turn. It doubles with each conflict, so that slow work ends too. */
const patienceMsMin = 2000;
const patienceMsMax = 32_000;
const turnPollMs = 20;

/** Methods reject with StoreError. */
export class ManifestWriter {
  readonly #parts: IndexParts;
  readonly #queue = new SerialQueue();
  readonly #turn: number;
  #decoded: { readonly bytes: Uint8Array; readonly manifest: Manifest | undefined } | undefined;

  constructor(parts: IndexParts) {
    this.#parts = parts;
    this.#turn = randomId(parts.random);
  }

  /** The manifest is undefined if there is none, or if it is damaged. */
  async read(): Promise<{ readonly version: number; readonly manifest: Manifest | undefined }> {
    const { indexStore, name, hasher } = this.#parts;
    const { version, manifest: bytes, inheritance } = await indexStore.state(name);
    if (this.#decoded === undefined || Buffer.compare(this.#decoded.bytes, bytes) !== 0)
      this.#decoded = { bytes, manifest: decodeManifest(bytes, hasher) };
    const { manifest } = this.#decoded;
    return { version, manifest: manifest && afterPromotion(manifest, inheritance) };
  }

  /** Calls `work`, and again after each conflict. With `takesTurn` the first publish already asks other servers to wait. */
  edit<Result>(work: (edit: IndexEdit) => Promise<Result>, { takesTurn = false } = {}): Promise<Result> {
    return this.#queue.run(async () => {
      for (let conflicts = 0; ; conflicts += 1) {
        const { version, manifest } = await this.#awaitTurn(conflicts);
        const isContested = conflicts > 0 || manifest?.turn !== undefined;
        const hasTurn = this.#parts.others !== undefined && (takesTurn || isContested);
        const edit = new IndexEdit(this.#parts, version, manifest, hasTurn ? this.#turn : undefined);
        try {
          if (isContested && manifest !== undefined) await edit.publish(manifest);
          const result = await work(edit);
          await edit.endTurn();
          return result;
        } catch (error) {
          if (!(error instanceof VersionConflict)) throw error;
        }
      }
    });
  }

  async #awaitTurn(conflicts: number): ReturnType<ManifestWriter["read"]> {
    const { clock } = this.#parts;
    const giveUpMs = clock.monotonicMs() + Math.min(patienceMsMax, patienceMsMin * 2 ** conflicts);
    for (;;) {
      const state = await this.read();
      if ((state.manifest?.turn ?? this.#turn) === this.#turn || clock.monotonicMs() >= giveUpMs)
        return state;
      await new Promise<void>((resolve) => clock.after(turnPollMs, resolve));
    }
  }
}

/** Writes that are based on one reading of the manifest. Methods reject with VersionConflict or StoreError. */
export class IndexEdit {
  readonly parts: IndexParts;
  #version: number;
  #manifest: Manifest | undefined;
  readonly #turn: number | undefined;

  constructor(parts: IndexParts, version: number, manifest: Manifest | undefined, turn: number | undefined) {
    this.parts = parts;
    this.#version = version;
    this.#manifest = manifest;
    this.#turn = turn;
  }

  get manifest(): Manifest | undefined {
    return this.#manifest;
  }

  /** Writes the rows of a new segment, which the next `publish` must name. */
  async stage(
    { rows, ...summary }: BuiltSegment,
    after: number,
    purpose: StagePurpose = "new",
  ): Promise<StoredSegment> {
    const { indexStore, name, random } = this.parts;
    const id = randomId(random);
    if (!(await indexStore.stage(name, this.#version, id, rows, purpose))) throw new VersionConflict();
    return { id, after, ...summary };
  }

  /** Overwrites rows of `source`, and publishes its holes. Returns false if the disk has no room. */
  async patch(source: StoredSegment, { rows, holes }: SegmentPatch): Promise<boolean> {
    const { indexStore, name, engine } = this.parts;
    try {
      if (!(await indexStore.stage(name, this.#version, source.id, rows, "patched")))
        throw new VersionConflict();
    } catch (error) {
      if (error instanceof NoRoomError) return false;
      throw error;
    }
    engine.release([editionOf(source)]).catch(() => {});
    await this.replace([source], { ...source, holes });
    return true;
  }

  /**
   * Stages what an erasure leaves of `source`. If the disk has no room for both, the rows of `source` go first: a crash before the next
   * `publish` then leaves a damaged segment.
   */
  async stageInstead(source: StoredSegment, built: BuiltSegment): Promise<StoredSegment> {
    try {
      return await this.stage(built, source.after, "rewritten");
    } catch (error) {
      if (!(error instanceof NoRoomError)) throw error;
    }
    await this.sweep();
    await this.#drop([source.id], [source]);
    return await this.stage(built, source.after, "replacing");
  }

  /** Replaces the manifest, and drops the segments that it leaves out. */
  async publish(manifest: Manifest | undefined): Promise<void> {
    const before = this.#manifest?.segments ?? [];
    await this.#write(manifest && { ...manifest, turn: this.#turn });
    await this.#drop(this.#unnamed(before.map(({ id }) => id)), before);
  }

  /** Publishes a staged segment, or none, in the place of adjacent ones that the manifest names. */
  async replace(sources: readonly StoredSegment[], staged: StoredSegment | undefined): Promise<void> {
    const manifest = this.#manifest;
    const first = manifest?.segments.findIndex(({ id }) => id === sources[0]?.id) ?? -1;
    assert(manifest !== undefined && first >= 0, "the manifest names the segments that are replaced");
    const segments = manifest.segments.toSpliced(first, sources.length, ...(staged ? [staged] : []));
    await this.publish({ ...manifest, segments });
  }

  /** Drops the rows that the manifest does not name: those of interrupted writes, and those that another server is staging. */
  async sweep(): Promise<void> {
    const unnamed = this.#unnamed(await this.parts.indexStore.segments(this.parts.name));
    if (unnamed.length === 0) return;
    // After this, no server can publish those segments or add to them.
    await this.publish(this.#manifest);
    await this.#drop(unnamed);
  }

  /** Lets other servers write at once. A conflict means that one has taken the turn already. */
  async endTurn(): Promise<void> {
    if (this.#manifest?.turn === undefined) return;
    await this.#write({ ...this.#manifest, turn: undefined }).catch((error: unknown) => {
      if (!(error instanceof VersionConflict)) throw error;
    });
  }

  async #write(manifest: Manifest | undefined): Promise<void> {
    const { indexStore, name, hasher } = this.parts;
    if (!(await indexStore.publish(name, this.#version, encodeManifest(manifest, hasher))))
      throw new VersionConflict();
    this.#version += 1;
    this.#manifest = manifest;
  }

  #unnamed(segments: readonly number[]): number[] {
    const named = new Set(this.#manifest?.segments.map(({ id }) => id));
    return segments.filter((id) => !named.has(id));
  }

  async #drop(segments: readonly number[], known: readonly StoredSegment[] = []): Promise<void> {
    if (segments.length === 0) return;
    const { indexStore, name, engine } = this.parts;
    const editions = new Map(known.map((segment) => [segment.id, editionOf(segment)]));
    // An engine that has failed has no memory to free.
    engine.release(segments.map((id) => editions.get(id) ?? id)).catch(() => {});
    for (const segment of segments) await indexStore.drop(name, segment, this.#version);
  }
}

/** Returns the manifest as the next write stores it. */
function afterPromotion(manifest: Manifest, inheritance: Inheritance | undefined): Manifest {
  if (inheritance === undefined) return manifest;
  const salt = Number.parseInt(inheritance.heirOrderId.slice(0, 10), 16);
  const segments = manifest.segments.map((segment) => ({ ...segment, salt }));
  return { ...inherited(manifest, inheritance), segments };
}
