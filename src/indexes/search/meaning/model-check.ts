/**
 * Keeps the embeddings of two models apart. The manifest has the fingerprint of its model, and the index is built again when the
 * endpoint answers with another.
 *
 * @module
 */

import { backoffMs } from "../../../core/backoff.ts";
import { type Vector, vectorBase64, vectorFromBytes } from "../../../core/vector.ts";
import type { DerivedIndex } from "../../derived/derived-index.ts";
import type { Manifest } from "../../derived/manifest.ts";
import { SegmentError } from "../../derived/segments.ts";
import type { IndexEngine } from "../index/engine-port.ts";
import { isSameModel } from "./probed-endpoint.ts";

/** The least time from one rebuild to the next, for an endpoint that answers with two models in turn. */
const rebuildBackoff = { firstMs: 10_000, maxMs: 86_400_000 };

export class ModelCheck {
  readonly #index: DerivedIndex;
  readonly #engine: Pick<IndexEngine, "find">;
  /** The first stored fingerprint that this server saw, or the last that fitted. It replaces no other, so servers do not rebuild in turns. */
  #replaceable: { readonly fingerprint: string | undefined } | undefined;
  #rebuilds = 0;
  #nextRebuildMs = -Infinity;

  constructor(index: DerivedIndex, engine: Pick<IndexEngine, "find">) {
    this.#index = index;
    this.#engine = engine;
  }

  /** Tells if the index is of this model, if need be after deleting the embeddings of another. Rejects with StoreError. */
  async admits(fingerprint: Vector | undefined): Promise<boolean> {
    if (fingerprint === undefined) return true;
    const { usable } = await this.#index.snapshot();
    if (usable === undefined) return true;
    this.#replaceable ??= { fingerprint: usable.fingerprint };
    if (usable.fingerprint === undefined) {
      if (!(await this.#hasDimensionsOf(usable, fingerprint)))
        return await this.#rebuild(usable, fingerprint);
      await this.#index.writer.edit(async (edit) => {
        if (edit.manifest?.seed === usable.seed && edit.manifest.fingerprint === undefined)
          await edit.publish({ ...edit.manifest, fingerprint: vectorBase64(fingerprint) });
      });
      return await this.admits(fingerprint);
    }
    const stored = vectorFromBytes(fingerprint.model, Uint8Array.fromBase64(usable.fingerprint));
    if (!isSameModel(stored, fingerprint)) return await this.#rebuild(usable, fingerprint);
    this.#replaceable = { fingerprint: usable.fingerprint };
    return true;
  }

  async #rebuild(manifest: Manifest, fingerprint: Vector): Promise<boolean> {
    const { clock, others } = this.#index.parts;
    const isOfOtherServer = others !== undefined && this.#replaceable?.fingerprint !== manifest.fingerprint;
    if (isOfOtherServer || clock.monotonicMs() < this.#nextRebuildMs) return false;
    this.#rebuilds += 1;
    this.#nextRebuildMs = clock.monotonicMs() + backoffMs(rebuildBackoff, this.#rebuilds);
    const reason = "the embedding endpoint answers with another model under the same name";
    await this.#index.rebuild(manifest, vectorBase64(fingerprint), reason);
    return await this.admits(fingerprint);
  }

  /** For an index that 0.3.0 has stored: a search finds only vectors of its own length, and the oldest entry must have one. */
  async #hasDimensionsOf({ seed, segments }: Manifest, { model, values }: Vector): Promise<boolean> {
    const [oldest] = segments;
    if (oldest === undefined) return true;
    const vector = { model, values: new Int8Array(values.length).fill(1) };
    try {
      const set = { index: this.#index.parts.name, seed, segments: [oldest] };
      const found = await this.#engine.find(set, {
        contexts: [{ id: "", isPrefix: true }],
        required: [],
        fromMs: undefined,
        throughMs: oldest.firstMs,
        ranking: { kind: "vector", vector },
        limit: 1,
      });
      return found.length > 0;
    } catch (error) {
      if (!(error instanceof SegmentError)) throw error;
      await this.#index.unreadable(error.segment);
      const { manifest } = await this.#index.writer.read();
      return manifest === undefined || (await this.#hasDimensionsOf(manifest, vector));
    }
  }
}
