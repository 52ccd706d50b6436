/**
 * Unstored segments with the entries that the index has not reached. The next search of the same scope uses them again, and adds a
 * segment for the entries that were appended since.
 *
 * @module
 */

import { limits } from "../../../core/limits.ts";
import { shares } from "../../../core/memory-shares.ts";
import { readEntries } from "../../derived/entry-reader.ts";
import type { SegmentInfo, SequenceRange } from "../../derived/segments.ts";
import { KeyedSerialQueue } from "../../../system/tasks/serial.ts";
import type { FreshParts } from "./fresh-plan.ts";

export interface FreshRequest {
  /** Names the scope. */
  readonly scope: string;
  /** Changes whenever entries may have been erased or replaced; undefined if that cannot be told. */
  readonly generation: string | undefined;
  readonly seed: number;
  readonly ranges: readonly SequenceRange[];
}

/** The segments stay in the engine until this is disposed. */
export interface FreshLease extends Disposable {
  readonly segments: readonly SegmentInfo[];
  /** True if the limit of bytes has left older entries out. */
  readonly isCut: boolean;
}

interface Piece {
  readonly segment: SegmentInfo;
  users: number;
}

interface FreshSet {
  readonly generation: string | undefined;
  readonly ranges: readonly SequenceRange[];
  readonly pieces: readonly Piece[];
  readonly bytes: number;
  readonly isCut: boolean;
  readonly expiresMs: number;
}

/** The segments hold stored text, and memory that an idle server should give back. */
const lifeMs = 5000;
const scopesMax = 64;
const piecesMax = 16;

export class FreshSegments {
  readonly #parts: FreshParts;
  readonly #building = new KeyedSerialQueue();
  /** By scope, the one used last at the end. */
  readonly #kept = new Map<string, { readonly set: FreshSet; readonly cancelExpiry: () => void }>();

  constructor(parts: FreshParts) {
    this.#parts = parts;
  }

  /** Rejects with StoreError, with the errors of the engine, or with the reason of `signal`. */
  async lease(request: FreshRequest, signal: AbortSignal): Promise<FreshLease> {
    if (request.ranges.length === 0) return { segments: [], isCut: false, [Symbol.dispose]() {} };
    return await this.#building.run(request.scope, async () => {
      const set = await this.#setFor(request, signal);
      if (request.generation !== undefined) this.#keep(request.scope, set);
      const segments = set.pieces.map(({ segment }) => segment);
      return { segments, isCut: set.isCut, [Symbol.dispose]: () => this.#release(set) };
    });
  }

  /** Forgets all segments, as is needed when the engine has lost them. */
  clear(): void {
    for (const scope of this.#kept.keys()) this.#evict(scope);
  }

  /** Forgets the scope that has a segment which the engine does not know. */
  discard(segmentId: number): void {
    for (const [scope, { set }] of this.#kept)
      if (set.pieces.some(({ segment }) => segment.id === segmentId)) this.#evict(scope);
  }

  /** The caller releases the result. */
  async #setFor({ scope, generation, seed, ranges }: FreshRequest, signal: AbortSignal): Promise<FreshSet> {
    const kept = this.#kept.get(scope)?.set;
    const added = kept !== undefined && kept.generation === generation ? addedTo(kept, ranges) : undefined;
    if (kept !== undefined && added !== undefined) {
      this.#use(kept);
      if (added.length === 0) return kept;
      try {
        const extended = await this.#extend(kept, seed, added, signal);
        if (!extended.isCut) return { ...extended, ranges };
        this.#release(extended);
      } catch (error) {
        this.#release(kept);
        throw error;
      }
    }
    const expiresMs = this.#parts.clock.monotonicMs() + lifeMs;
    return await this.#extend(
      { generation, ranges, pieces: [], bytes: 0, isCut: false, expiresMs },
      seed,
      ranges,
      signal,
    );
  }

  async #extend(
    set: FreshSet,
    seed: number,
    added: readonly SequenceRange[],
    signal: AbortSignal,
  ): Promise<FreshSet> {
    const { entries, bytes, isWhole } = await readEntries(
      this.#parts,
      added,
      limits.searchFreshBytesMax - set.bytes,
      { signal },
    );
    const segment = entries.length === 0 ? undefined : await this.#parts.engine.buildUnstored(seed, entries);
    const pieces = segment === undefined ? set.pieces : [...set.pieces, { segment, users: 1 }];
    return { ...set, pieces, bytes: set.bytes + bytes, isCut: !isWhole };
  }

  #keep(scope: string, set: FreshSet): void {
    const { clock } = this.#parts;
    this.#use(set);
    this.#evict(scope);
    const cancelExpiry = clock.after(set.expiresMs - clock.monotonicMs(), () => this.#evict(scope));
    this.#kept.set(scope, { set, cancelExpiry });
    let bytes = this.#kept.values().reduce((sum, kept) => sum + kept.set.bytes, 0);
    for (const [oldest, kept] of this.#kept) {
      if (this.#kept.size <= scopesMax && bytes <= shares.freshSegmentsBytes) break;
      bytes -= kept.set.bytes;
      this.#evict(oldest);
    }
  }

  #evict(scope: string): void {
    const kept = this.#kept.get(scope);
    if (kept === undefined) return;
    this.#kept.delete(scope);
    kept.cancelExpiry();
    this.#release(kept.set);
  }

  #use({ pieces }: FreshSet): void {
    for (const piece of pieces) piece.users += 1;
  }

  #release({ pieces }: FreshSet): void {
    for (const piece of pieces) piece.users -= 1;
    const unused = pieces.filter(({ users }) => users === 0).map(({ segment }) => segment.id);
    // An engine that has failed has no memory to free.
    if (unused.length > 0) this.#parts.engine.release(unused).catch(() => {});
  }
}

/** Returns the part of `ranges` that a set lacks; undefined if the set has other entries too, or cannot grow. */
function addedTo(set: FreshSet, ranges: readonly SequenceRange[]): SequenceRange[] | undefined {
  const known = new Map(set.ranges.map((range) => [range.contextId, range]));
  const added: SequenceRange[] = [];
  for (const { contextId, from, through } of ranges) {
    const old = known.get(contextId) ?? { from, through: from - 1 };
    if (old.from !== from || old.through > through) return undefined;
    if (old.through < through) added.push({ contextId, from: old.through + 1, through });
    known.delete(contextId);
  }
  const canGrow = !set.isCut && set.pieces.length < piecesMax;
  return known.size === 0 && (canGrow || added.length === 0) ? added : undefined;
}
