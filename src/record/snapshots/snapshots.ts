import { entryOf, isTombstone } from "../../core/erasure.ts";
import { joinBytes } from "../../core/join-bytes.ts";
import { refused } from "../../core/reasons.ts";
import { limits } from "../../core/limits.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { ContextState } from "../ledger/context-state.ts";
import { entryDamaged } from "../ledger/data-loss.ts";
import { fromStoreError, historyReplaced } from "../ledger/store-failure.ts";
import type { StoredEntry } from "../ledger/store-port.ts";
import { OpenErasures } from "./format/open-erasures.ts";
import type { SnapshotSummary } from "./format/snapshot-format.ts";
import { SnapshotWriter } from "./format/snapshot-writer.ts";
import type { LoaderParts } from "./loader.ts";
import { SnapshotRoom } from "./snapshot-room.ts";

/** What clients are told of a snapshot. */
export type SnapshotFacts = Pick<
  SnapshotSummary,
  "createdAtNs" | "count" | "latestSequence" | "root" | "seedRoot"
>;

/** Bytes of a snapshot in order, then once what they hold. */
export type SnapshotPart<Summary extends SnapshotFacts = SnapshotFacts> =
  | { readonly kind: "chunk"; readonly bytes: Uint8Array }
  | { readonly kind: "summary"; readonly summary: Summary; readonly bytes: number };

type SnapshotsParts = Pick<LoaderParts, "contexts" | "reader" | "clock" | "hasher" | "zstd">;

/** Copies contexts of any size in bounded memory, with a turn of the caller for every page. */
export class Snapshots {
  readonly #parts: SnapshotsParts;
  readonly #room = new SnapshotRoom();

  constructor(parts: SnapshotsParts) {
    this.#parts = parts;
  }

  /**
   * Copies the entries that are committed now; later ones only if it needs the record of an erasure among them. Throws LedgerError: DATA_LOSS if an
   * entry is not what was appended.
   */
  async *snapshot(contextId: string, holder?: Holder): AsyncGenerator<SnapshotPart<SnapshotSummary>, void> {
    const { contexts } = this.#parts;
    try {
      const state = await contexts.load(contextId);
      using _ = state.pin();
      yield* this.#copy(state, holder);
    } catch (error) {
      throw fromStoreError(error);
    }
  }

  async *#copy(state: ContextState, holder?: Holder): AsyncGenerator<SnapshotPart<SnapshotSummary>, void> {
    const { clock, hasher, zstd } = this.#parts;
    const createdAtNs = clock.nowNs();
    const writer = new SnapshotWriter({ contextId: state.id, createdAtNs, hasher, damaged: entryDamaged });
    const chunker = new Chunker();
    /** Blocks that are being compressed while the next one is read. */
    const waiting: { readonly frame: Promise<Uint8Array>; readonly plainBytes: number }[] = [];

    function compress(blocks: readonly Uint8Array[]): void {
      for (const block of blocks) {
        const frame = zstd.compress(block);
        // Whoever takes it learns of a failure; if the snapshot ends before, nobody need.
        frame.catch(() => {});
        waiting.push({ frame, plainBytes: block.length });
      }
    }

    async function takeUntil(left: number): Promise<void> {
      for (const { frame, plainBytes } of waiting.splice(0, waiting.length - left))
        chunker.add(writer.compressed(await frame, plainBytes));
    }

    using share = this.#room.open(holder);
    chunker.add(writer.begin());
    for await (const page of this.#pages(state, holder)) {
      share.count(page);
      compress(writer.add(page));
      await takeUntil(limits.snapshotBlocksCompressedMax - 1);
      for (const bytes of chunker.take(limits.snapshotChunkBytes)) yield { kind: "chunk", bytes };
    }
    compress(writer.rest());
    await takeUntil(0);
    const { chunks, summary } = writer.finish();
    chunker.add(chunks);
    for (const bytes of chunker.take(1)) yield { kind: "chunk", bytes };
    yield { kind: "summary", summary, bytes: chunker.taken };
  }

  async *#pages(state: ContextState, holder?: Holder): AsyncGenerator<readonly StoredEntry[], void> {
    let through = state.head?.latest ?? 0;
    const erasures = new OpenErasures(this.#parts.hasher);
    const { cuts } = state;
    const bounds = { entriesMax: limits.snapshotTurnEntries, bytesMax: limits.readPageBytes };
    for (let after = 0; after < through;) {
      await this.#parts.reader.turns.next(holder);
      const page = await this.#parts.reader.page(state, { after, through, ...bounds });
      // Other entries may have taken the places of lost ones already.
      if (state.cuts !== cuts && this.#parts.contexts.hasOtherWriters) throw historyReplaced(0);
      yield page;
      after += page.length;
      for (const row of page)
        if (isTombstone(row) || erasures.first !== undefined) erasures.add(entryOf(row));
      if (after < through || erasures.first === undefined) continue;
      through = (await this.#parts.contexts.refresh(state)).head?.latest ?? 0;
      if (after >= through)
        throw refused(
          "ERASURE_UNFINISHED",
          `entry ${erasures.first} is erased, and this copy does not have the record of that yet`,
        );
    }
  }
}

/** Joins small pieces and cuts large ones, so that every chunk is at most `snapshotChunkBytes`. */
class Chunker {
  #pieces: Uint8Array[] = [];
  #bytes = 0;
  taken = 0;

  add(pieces: readonly Uint8Array[]): void {
    for (const piece of pieces) {
      this.#pieces.push(piece);
      this.#bytes += piece.length;
    }
  }

  /** Returns chunks if at least `bytesMin` bytes wait, else none. */
  take(bytesMin: number): Uint8Array[] {
    if (this.#bytes < bytesMin) return [];
    const all = joinBytes(this.#pieces);
    this.#pieces = [];
    this.#bytes = 0;
    this.taken += all.length;
    const chunks: Uint8Array[] = [];
    for (let start = 0; start < all.length; start += limits.snapshotChunkBytes) {
      chunks.push(all.subarray(start, start + limits.snapshotChunkBytes));
    }
    return chunks;
  }
}
