/**
 * The WebAssembly module of wasm/vectors.ts.
 *
 * @module
 */

import { limits } from "../../../../core/limits.ts";
import { sections } from "../format.ts";
import type { VectorRun } from "../format/vector-pages.ts";
import { sumOfSquares, type VectorKind, writeSigns } from "../format/vector-records.ts";
import { scalarCore, simdCore } from "./vector-kernel-bytes.ts";

export type KernelBuild = "simd" | "scalar";

interface KernelExports {
  readonly memory: WebAssembly.Memory;
  readonly queryValues: WebAssembly.Global;
  readonly querySigns: WebAssembly.Global;
  readonly records: WebAssembly.Global;
  readonly ordinals: WebAssembly.Global;
  readonly scores: WebAssembly.Global;
  cosines(count: number, recordBytes: number, querySquares: number): void;
  distances(count: number, recordBytes: number): void;
}

/** Searches share one kernel, so each reads the results of `compare` before it awaits anything. */
export class VectorKernel {
  readonly ordinals: Int32Array;
  /** Cosine similarities for vectors; for signs, the numbers of bits that differ. */
  readonly scores: Float64Array;
  readonly #exports: KernelExports;
  readonly #queryValues: Int16Array;
  readonly #querySigns: Uint8Array;
  readonly #records: Uint8Array;
  #query: Int8Array | undefined;
  #querySquares = 0;

  constructor(build: KernelBuild = fittingBuild()) {
    const module = new WebAssembly.Module(Uint8Array.fromBase64(build === "simd" ? simdCore : scalarCore));
    const exports = new WebAssembly.Instance(module).exports as unknown as KernelExports;
    const { buffer } = exports.memory;
    this.#exports = exports;
    this.#queryValues = new Int16Array(buffer, Number(exports.queryValues.value), limits.vectorDimensionsMax);
    this.#querySigns = new Uint8Array(buffer, Number(exports.querySigns.value), this.#queryValues.length / 8);
    this.#records = new Uint8Array(buffer, Number(exports.records.value));
    this.ordinals = new Int32Array(buffer, Number(exports.ordinals.value));
    this.scores = new Float64Array(buffer, Number(exports.scores.value));
  }

  /** Sets `ordinals` and `scores` for each record of the run. `query` has the dimensions of the run's space, and never changes. */
  compare(query: Int8Array, kind: VectorKind, { count, recordBytes, records }: VectorRun): void {
    if (query !== this.#query) this.#setQuery(query);
    this.#records.set(records);
    if (kind === sections.vectors) this.#exports.cosines(count, recordBytes, this.#querySquares);
    else this.#exports.distances(count, recordBytes);
  }

  #setQuery(query: Int8Array): void {
    this.#query = query;
    this.#querySquares = sumOfSquares(query);
    this.#queryValues.fill(0).set(query);
    writeSigns(query, this.#querySigns.fill(0), 0);
  }
}

function fittingBuild(): KernelBuild {
  return WebAssembly.validate(Uint8Array.fromBase64(simdCore)) ? "simd" : "scalar";
}
